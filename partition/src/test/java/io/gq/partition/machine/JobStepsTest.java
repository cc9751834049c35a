package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectWorkflows.WEEK;
import static io.gq.partition.machine.DirectWorkflows.summary;
import static io.gq.partition.machine.DirectWorkflows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepLimits;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import io.gq.partition.leader.queue.Credit;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The steps, waits and signals of jobs in one partition. */
class JobStepsTest {

    private final DirectWorkflows flows = new DirectWorkflows();
    private final DirectJobs jobs = flows.jobs;
    private final DirectQueue direct = flows.direct;

    @Test
    void shouldKeepTheFirstValueOfAStepAndTheLastOfACheckpoint() throws IOException {
        Leased job = flows.start("a");
        flows.step(job, "z", "first");
        flows.save(job, Kind.CHECKPOINT, "z", "1").join();

        assertThat(flows.step(job, "z", "second").value()).isEqualTo(text("first"));
        flows.save(job, Kind.CHECKPOINT, "z", "2").join();
        flows.step(job, "b", "x");
        flows.release(job);
        direct.restart();

        assertThat(summary(flows.next().steps())).containsExactly("z=first", "z=2", "b=x");
    }

    @Test
    void shouldLeaseEachJobWithItsOwnSteps() {
        jobs.enqueue(job("plain"), job("a"), job("b"), job("other"), job("another"));
        flows.signal("a", "s", "for a");
        flows.signal("b", "s", "for b");

        assertThat(direct.lease("worker", 5))
                .extracting(leased -> leased.to() - leased.from() + " " + summary(leased.steps()))
                .containsExactly("1 []", "1 [s=for a]", "1 [s=for b]", "2 []");
    }

    @Test
    void shouldRejectAStepOfAnAttemptThatLostItsLease() {
        Leased first = flows.start("a");
        jobs.pass(Duration.ofMinutes(1));
        jobs.pass(Duration.ofMinutes(1));
        assertFails(flows.save(first, Kind.STEP, "s", "late"), ErrorCode.LEASE_LOST);
        Leased second = flows.next();

        assertFails(flows.save(first, Kind.STEP, "s", "late"), ErrorCode.LEASE_LOST);
        assertThat(flows.step(second, "s", "current").value()).isEqualTo(text("current"));
    }

    @Test
    void shouldResetTheAttemptsOnlyOnceIfTheResponseToASaveIsLost() throws IOException {
        jobs.settle(Settlement.Kind.RETRY, flows.start("a"), "broken");
        jobs.pass(Duration.ofSeconds(5));
        Leased job = flows.next();
        direct.group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        assertFails(flows.save(job, Kind.STEP, "s", "v"), ErrorCode.OUTCOME_UNKNOWN);
        direct.group.applyNext();
        direct.restart();

        assertThat(flows.save(job, Kind.STEP, "s", "v").join().attempts()).isZero();
        jobs.settle(Settlement.Kind.RETRY, job, "broken");
        jobs.pass(Duration.ofSeconds(5));
        assertThat(flows.save(flows.next(), Kind.STEP, "s", "v").join().attempts())
                .isEqualTo(1);
    }

    @Test
    void shouldLetAJobDieThatOnlyOverwritesItsCheckpoint() {
        jobs.enqueue(job("a"));
        for (int attempt = 0; attempt < DirectJobs.JOBS.attemptsMax(); attempt++) {
            Leased job = flows.next();
            flows.save(job, Kind.CHECKPOINT, "c", "at " + attempt).join();
            jobs.settle(Settlement.Kind.RETRY, job, "broken");
            jobs.pass(Duration.ofMinutes(2));
        }

        assertThat(jobs.states("a")).containsExactly(Job.State.DEAD);
    }

    @Test
    void shouldSleepWithoutALeaseOrAnAttempt() throws IOException {
        flows.park(flows.start("a"), Kind.SLEEP, "nap", Duration.ofHours(1));
        long untilMs = direct.clock.millis() + Duration.ofHours(1).toMillis();
        jobs.pass(Duration.ofMinutes(59));
        direct.restart();

        assertThat(direct.lease("worker", 1)).isEmpty();
        assertThat(direct.queue.depth())
                .extracting(QueueDepth::parked, QueueDepth::pending)
                .containsExactly(1L, 0L);
        assertThat(jobs.status("a").workflow().awaited())
                .extracting(JobStep::name, JobStep::untilMs)
                .containsExactly("nap", untilMs);
        direct.clock.advance(Duration.ofMinutes(1));
        Leased resumed = flows.next();
        assertThat(resumed.attempts()).isZero();
        assertThat(summary(resumed.steps())).containsExactly("nap=");
    }

    @Test
    void shouldKeepTheDeadlineOfAWaitWhoseWorkerFailedBeforeItParked() {
        Leased job = flows.start("a");
        long untilMs =
                flows.beginWait(job, Kind.SIGNAL, "s", Duration.ofHours(1)).untilMs();
        jobs.settle(Settlement.Kind.RETRY, job, "crashed");
        jobs.pass(Duration.ofMinutes(10));
        Leased prefetched = flows.next();
        flows.release(prefetched); // it did not wait under this lease

        assertThat(flows.beginWait(flows.next(), Kind.SIGNAL, "s", Duration.ofHours(1))
                        .untilMs())
                .isEqualTo(untilMs);
    }

    @Test
    void shouldStayReadyIfTheSignalArrivesJustBeforeTheJobParks() {
        Leased job = flows.start("a");
        flows.beginWait(job, Kind.SIGNAL, "s", WEEK);

        assertThat(flows.signal("a", "s", "yes")).isTrue();
        flows.release(job);

        assertThat(summary(flows.next().steps())).containsExactly("s=yes");
    }

    @Test
    void shouldReturnASignalThatArrivedAfterTheStepsWereRead() {
        Leased job = flows.start("a");
        flows.signal("a", "s", "yes");

        assertThat(flows.beginWait(job, Kind.SIGNAL, "s", WEEK).value()).isEqualTo(text("yes"));
    }

    @Test
    void shouldRejectASignalThatIsLoggedAfterTheTimeout() {
        flows.park(flows.start("a"), Kind.SIGNAL, "s", Duration.ofSeconds(5));
        JobSignal signal = new JobSignal(0, "a", "a", "s", text("late"));
        long offset = direct.queue.jobs().signalTarget(signal).orElseThrow();
        direct.clock.advance(Duration.ofSeconds(5));

        assertThat(direct.queue.steps().signal(offset, signal).join()).isFalse();

        assertThatThrownBy(() -> flows.signal("a", "s", "late")).hasMessageContaining("has timed out");
        assertThat(summary(flows.next().steps())).containsExactly("s TIMED_OUT");
    }

    @Test
    void shouldKeepASignalThatIsLoggedJustBeforeTheTimeout() {
        flows.park(flows.start("a"), Kind.SIGNAL, "s", Duration.ofSeconds(5));
        direct.clock.advance(Duration.ofMillis(4_999));
        flows.signal("a", "s", "yes");
        jobs.pass(Duration.ofSeconds(5));

        assertThat(summary(flows.next().steps())).containsExactly("s=yes");
    }

    @Test
    void shouldAcceptARepeatedSignalEvenAfterTheJobHasEnded() {
        jobs.enqueue(job("a"), job("later", "later", BrokerHeaders.DELIVER_AFTER, 60_000));
        assertThat(flows.signal("a", "s", "yes")).isTrue();
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");

        assertThat(flows.signal("a", "s", "yes")).isFalse();
        assertThatThrownBy(() -> flows.signal("a", "s", "no")).hasMessageContaining("with another value");
        assertThatThrownBy(() -> flows.signal("a", "other", "no")).hasMessage("Job 'a' is completed.");
        assertThatThrownBy(() -> flows.signal("later", "s", "no")).hasMessageContaining("is still delayed");
        assertThatThrownBy(() -> flows.signal("b", "s", "no")).hasMessage("Job 'b' does not exist.");
    }

    @Test
    void shouldLeaseAJobInTheEntryThatSignalsIt() {
        flows.park(flows.start("a"), Kind.SIGNAL, "s", WEEK);
        List<Leased> received = new ArrayList<>();
        var unused = direct.queue.onAvailable(() -> {}, new Credit() {
            @Override
            public LeaseRequest reserve() {
                return new LeaseRequest("worker", 1, 1, 1 << 20, Set.of(), Set.of(), false);
            }

            @Override
            public void drafted(long records) {}

            @Override
            public void completed(List<Leased> leased, @Nullable Throwable failure) {
                received.addAll(leased);
            }
        });
        int entries = direct.group.log.size();

        flows.signal("a", "s", "yes");

        assertThat(direct.group.log).hasSize(entries + 1);
        assertThat(received).extracting(leased -> summary(leased.steps())).containsExactly(List.of("s=yes"));
    }

    @Test
    void shouldSettleOtherJobsInTheEntryOfAStep() {
        Leased ending = flows.start("ending");
        Leased renewed = flows.start("renewed");
        Leased stepping = flows.start("stepping");
        int entries = direct.group.log.size();

        var settled = direct.queue.settleInNextEntry(List.of(
                DirectQueue.settlement(Settlement.Kind.ACKNOWLEDGE, DirectQueue.range(ending), ending.token(), ""),
                DirectQueue.settlement(Settlement.Kind.EXTEND, DirectQueue.range(renewed), renewed.token(), "")));
        flows.step(stepping, "s", "value");
        direct.queue.flush();

        assertThat(settled).isCompletedWithValue(List.of(List.of(), List.of()));
        assertThat(direct.group.log).hasSize(entries + 1);
    }

    @Test
    void shouldEndOnlyASleepWhenAJobIsRunNow() {
        flows.park(flows.start("approval"), Kind.SIGNAL, "s", WEEK);
        Leased parent = flows.start("parent");
        flows.fanOut(parent, "c");
        flows.release(parent);
        flows.park(flows.start("sleeper"), Kind.SLEEP, "nap", WEEK);

        assertThat(direct.queue
                        .settle(List.of(DirectQueue.settlement(Settlement.Kind.RUN_NOW, new OffsetRange(0, 3), 0, "")))
                        .join())
                .containsExactly(List.of(new OffsetRange(0, 2)));

        assertThat(direct.lease("worker", 3))
                .extracting(leased -> summary(leased.steps()))
                .containsExactly(List.of("nap="));
    }

    @Test
    void shouldResumeARedrivenJobWithItsSteps() throws IOException {
        Leased job = flows.start("a");
        flows.step(job, "s", "v");
        jobs.settle(Settlement.Kind.REJECT, job, "broken");
        jobs.copyLetters();
        direct.queue.letters().redrive(DirectJobs.redriven(0, "a")).join();
        flows.restored();

        assertThat(flows.stepsOf("a")).containsExactly("s=v");
        direct.restart();
        Leased resumed = flows.next();
        assertThat(resumed.from()).isEqualTo(1);
        assertThat(summary(resumed.steps())).containsExactly("s=v");
        flows.park(resumed, Kind.SIGNAL, "w", WEEK);
        flows.signal("a", "w", "yes");
        assertThat(summary(flows.next().steps())).containsExactly("s=v", "w=yes");
    }

    @Test
    void shouldStartTheReplacementOfACancelledJobWithoutSteps() {
        Leased job = flows.start("a");
        flows.fanOut(job, "c");
        flows.release(job);
        jobs.cancel(0);

        jobs.enqueue(job("a", "a", BrokerHeaders.REPLACE, true));

        assertThat(flows.next().steps()).isEmpty();
        assertThat(flows.rows()).isEmpty();
    }

    @Test
    void shouldGiveTheCountsOfItsChildrenToAParentEvenWhileItIsDead() {
        Leased parent = flows.start("a");
        String batch = flows.fanOut(parent, "c");
        jobs.settle(Settlement.Kind.REJECT, parent, "broken");
        jobs.copyLetters();
        assertThat(direct.queue.steps().awaitedBatches("", 10)).containsExactly(batch);
        assertThat(direct.queue.batches().tally(batch).waiting())
                .as("keeps the counts from expiring")
                .isEqualTo(1);

        direct.queue
                .steps()
                .endChildren(List.of(new BatchResult(batch, 1, 2, 3), new BatchResult(batch, 4, 5, 6)))
                .join();
        direct.queue.letters().redrive(DirectJobs.redriven(0, "a")).join();

        assertThat(flows.next().steps()).extracting(JobStep::children).containsExactly(new BatchResult(batch, 1, 2, 3));
        assertThat(direct.queue.batches().tally(batch).waiting()).isZero();
    }

    @Test
    void shouldRunChildrenThatHaveTheKeyOrSeriesOfTheirParent() {
        for (boolean byKey : List.of(true, false)) {
            DirectWorkflows other = new DirectWorkflows();
            other.direct.serve(DirectJobs.JOBS.withOrder(byKey, false));
            other.jobs.enqueue(job("parent", "k", Debounce.WAIT, 0));
            Leased parent = other.next();
            String batch = other.fanOut(parent, "c");
            other.jobs.enqueue(
                    job("later", "k", Debounce.WAIT, 0),
                    job("child", "k", BatchHeaders.MEMBER, batch, Debounce.WAIT, 0));
            other.release(parent);

            assertThat(DirectQueue.offsets(other.direct.lease("worker", 3))).containsExactly(2L);
            assertThat(other.jobs.states("later")).containsExactly(Job.State.PENDING);
        }
    }

    @Test
    void shouldKeepTheStepsOfADeadJobWhileItsLetterCanBeRestored() {
        Leased job = flows.start("a");
        flows.step(job, "s", "v");
        jobs.settle(Settlement.Kind.REJECT, job, "broken");
        jobs.copyLetters();
        direct.queue.letters().detach(List.of(DirectQueue.letter(0))).join();
        jobs.pass(Duration.ofDays(29));

        direct.queue
                .letters()
                .attach(List.of(DirectQueue.letter(0)), DirectQueue.letter(0).topic())
                .join();
        direct.queue.letters().redrive(DirectJobs.redriven(0, "a")).join();

        assertThat(summary(flows.next().steps())).containsExactly("s=v");
    }

    @Test
    void shouldNotResumeAParentDuringTheCaptureOfABackup() {
        Leased parent = flows.start("a");
        String batch = flows.fanOut(parent, "c");
        flows.release(parent);
        var unused = direct.pauseGate.pause();

        CompletableFuture<Void> ended = direct.queue.steps().endChildren(List.of(new BatchResult(batch, 1, 0, 0)));

        assertThat(flows.stepsOf("a")).containsExactly("c WAITING");
        direct.pauseGate.resume();
        ended.join();
        assertThat(summary(flows.next().steps())).containsExactly("c=");
    }

    @Test
    void shouldRejectStepsAndSignalsBeyondTheLimitsOfAJob() {
        Leased many = flows.start("many");
        IntStream.range(0, StepLimits.STEPS_MAX - 1).forEach(i -> flows.step(many, "s" + i, ""));
        flows.beginWait(many, Kind.SIGNAL, "last", WEEK);
        Leased large = flows.start("large");
        String value = "v".repeat(StepLimits.VALUE_BYTES_MAX);
        IntStream.range(0, 16)
                .forEach(i -> flows.save(large, Kind.CHECKPOINT, "s" + i, value).join());

        assertFails(flows.save(many, Kind.STEP, "more", ""), ErrorCode.STEP_LIMIT_EXCEEDED);
        assertFails(flows.save(large, Kind.STEP, "more", "v"), ErrorCode.STEP_LIMIT_EXCEEDED);
        assertThatThrownBy(() -> flows.signal("many", "more", "")).hasMessageContaining("at most 1000 steps");
        assertThat(flows.signal("many", "last", "fits")).isTrue();
        flows.save(large, Kind.CHECKPOINT, "s0", "smaller").join();
        flows.step(large, "more", "v");
    }

    @Test
    void shouldSplitLargeStepsOverEntriesAndLeases() {
        jobs.enqueue(20, i -> job("j" + i));
        String value = "\u20ac".repeat(StepLimits.VALUE_BYTES_MAX / 3);
        List<Leased> leased = IntStream.range(0, 20).mapToObj(i -> flows.next()).toList();

        direct.queue
                .steps()
                .save(leased.stream()
                        .map(job -> DirectWorkflows.request(job, Kind.STEP, "s", text(value), Duration.ZERO, false))
                        .toList())
                .forEach(CompletableFuture::join);
        leased.forEach(flows::release);

        assertThat(direct.group.log).allMatch(entry -> entry.command().remaining() <= DirectQueue.RAFT_TAKES);
        assertThat(direct.lease("worker", 20)).as("jobs in a response of 1 MB").hasSize(16);
    }

    @Test
    void shouldDeleteStepsWithTheirJobsInBoundedSweeps() {
        jobs.enqueue(10, i -> job("j" + i));
        Leased all = direct.lease("worker", 10).get(0);
        for (long offset = 0; offset < 10; offset++) {
            Leased one = new Leased(0, offset, offset + 1, all.token(), 0, Leased.Isolation.NONE, all.batches());
            direct.queue
                    .steps()
                    .save(IntStream.range(0, StepLimits.STEPS_MAX)
                            .mapToObj(i ->
                                    DirectWorkflows.request(one, Kind.STEP, "s" + i, text(""), Duration.ZERO, false))
                            .toList())
                    .forEach(CompletableFuture::join);
        }
        direct.acknowledge(List.of(all));
        assertThat(flows.stepsOf("j9")).hasSize(StepLimits.STEPS_MAX);
        direct.group.proposed.clear();

        jobs.pass(DirectJobs.WINDOW.plusHours(1));

        assertThat(flows.rows()).isEmpty();
        assertThat(stepKinds()).filteredOn(QueueStep.Kind.SWEEP::equals).hasSize(5);
    }

    @Test
    void shouldNotChargeTheRateOfAKeyForAStep() {
        direct.serve(DirectJobs.JOBS.withLimits(new QueueLimits(0, Rate.NONE, 0, Rate.of("1/m"))));
        jobs.enqueue(job("a", "k"), job("b", "k"));
        flows.step(flows.next(), "s", "v");
        direct.clock.advance(Duration.ofMinutes(1));

        assertThat(DirectQueue.offsets(direct.lease("worker", 1))).containsExactly(1L);
    }

    @Test
    void shouldWriteNoFurtherRowOrStepForJobsWithoutSteps() {
        DirectJobs before = new DirectJobs(4);
        for (DirectJobs queue : List.of(before, jobs)) {
            queue.enqueue(job("done"), job("failed"), job("waiting"));
            queue.runNext(Settlement.Kind.ACKNOWLEDGE, "");
            queue.runNext(Settlement.Kind.RETRY, "broken");
            queue.pass(Duration.ofMinutes(1));
        }

        assertThat(direct.group.log).hasSameSizeAs(before.direct.group.log);
        assertThat(sizesOfRows(jobs)).isEqualTo(sizesOfRows(before));
    }

    /** Leaves out the journal of settlements, which level 4 lacks. */
    private static List<Integer> sizesOfRows(DirectJobs queue) {
        return LoadedPartition.rowsOf(queue.direct.group).stream()
                .filter(row -> row.key()[0] != 'q' || row.key()[5] != 's')
                .map(row -> row.key().length + row.value().length)
                .toList();
    }

    @Test
    void shouldRejectStepsOfAnythingButAJobInAJobQueue() {
        direct.append(1, 1);
        assertFails(flows.save(flows.next(), Kind.STEP, "s", "v"), ErrorCode.INVALID_REQUEST);
        direct.serve(DirectQueue.POLICY);
        assertFails(flows.save(flows.start("a"), Kind.STEP, "s", "v"), ErrorCode.INVALID_REQUEST);
    }

    @Test
    void shouldLogNoStepBelowItsFeatureLevel() {
        Leased job = flows.start("a");
        direct.level = 4;

        assertFails(flows.save(job, Kind.STEP, "s", "v"), ErrorCode.NOT_READY);
        assertThat(stepKinds()).doesNotContain(QueueStep.Kind.SAVE);
    }

    private List<QueueStep.Kind> stepKinds() {
        return direct.group.proposed.stream()
                .filter(PartitionCommand.Queue.class::isInstance)
                .flatMap(command -> ((PartitionCommand.Queue) command).command().steps().stream())
                .map(QueueStep::kind)
                .toList();
    }
}
