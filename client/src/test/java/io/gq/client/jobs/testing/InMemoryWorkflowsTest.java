package io.gq.client.jobs.testing;

import static io.gq.client.jobs.JobEvent.Kind.COMPLETED;
import static io.gq.client.jobs.JobEvent.Kind.FAILED;
import static io.gq.client.jobs.JobEvent.Kind.WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.gq.client.GqException;
import io.gq.client.jobs.AttemptEndedError;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.Children;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.schedule.Schedules.Overlap;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobStep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class InMemoryWorkflowsTest {

    private static final Duration DAY = Duration.ofDays(1);

    private final InMemoryJobQueue queue = new InMemoryJobQueue("orders");
    private final List<String> ran = new ArrayList<>();

    private static NewJob job(String id) {
        return NewJob.ofText(id, id);
    }

    private void submit(JobHandler handler) {
        queue.handlers(JobHandlers.NONE.handle(handler).handle("child", RunningJob::payloadText));
        queue.submit(job("a")).join();
    }

    private JobStatus status(String id) {
        return queue.status(id, null).orElseThrow();
    }

    private JobStatus ended(String id) {
        return queue.await(id, null, Duration.ZERO).orElseThrow();
    }

    private static void assertFails(ErrorCode code, Runnable call) {
        assertThatExceptionOfType(GqException.class).isThrownBy(call::run).matches(e -> e.code() == code);
    }

    @Test
    void shouldSkipSleepsButWaitForASignalUntilTheTestEndsTheWait() {
        submit(job -> {
            job.sleep("pause", DAY);
            return job.waitFor("first", DAY).orElse("none") + " "
                    + job.waitFor("second", DAY).orElse("none");
        });
        assertThatIllegalStateException().isThrownBy(() -> queue.timeOut("a", null));
        queue.submit(job("late").type("child").delay(DAY.multipliedBy(9))).join();

        assertThat(queue.runAll()).extracting(JobEvent::kind).containsExactly(WAITING, WAITING, COMPLETED);
        assertThat(status("a").state()).isEqualTo(JobState.SCHEDULED);
        assertThat(status("a").waitingFor().map(JobStep::describe)).contains("signal 'first'");
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(() -> ended("a"))
                .withMessageContaining("signal 'first'");

        queue.timeOut("a", null);
        assertFails(ErrorCode.CONFLICT, () -> queue.signal("a", "first"));
        queue.signal("a", "second");
        queue.signal("a", "second");
        assertFails(ErrorCode.CONFLICT, () -> queue.signal("a", null, "second", "other"));
        assertThat(ended("a").result()).isEqualTo("none true");
        assertThat(ended("a").attempts()).isOne();
    }

    @Test
    void shouldRejectASignalThatNoJobCanReceive() {
        queue.submitAll(List.of(job("delayed").delay(DAY), job("cancelled")));
        queue.cancel("cancelled", null);

        assertFails(ErrorCode.UNKNOWN_RESOURCE, () -> queue.signal("unknown", "go"));
        assertFails(ErrorCode.CONFLICT, () -> queue.signal("delayed", "go"));
        assertFails(ErrorCode.CONFLICT, () -> queue.signal("cancelled", "go"));
        assertFails(ErrorCode.STEP_LIMIT_EXCEEDED, () -> queue.signal("delayed", null, "go", "x".repeat(65_537)));
        assertThatIllegalArgumentException().isThrownBy(() -> queue.signal("delayed", ""));
    }

    @Test
    void shouldContinueWithoutWaitingIfThereIsNoTime() {
        submit(job -> {
            job.sleep("pause", Duration.ZERO);
            return job.waitFor("go", Duration.ZERO).orElse("none");
        });

        assertThat(queue.runAll()).extracting(JobEvent::kind).containsExactly(COMPLETED);
        assertThat(status("a").result()).isEqualTo("none");
    }

    @Test
    void shouldShowMiddlewareAWaitThatTheHandlerHasWrapped() {
        queue.handlers(JobHandlers.NONE
                .use((job, next) -> {
                    try {
                        return next.handle(job);
                    } catch (Exception e) {
                        ran.add("reported " + e);
                        throw e;
                    } finally {
                        ran.add("waiting: " + job.waiting());
                    }
                })
                .handle(job -> {
                    CompletableFuture.runAsync(() -> job.sleep("pause", DAY)).join();
                    return "done";
                }));
        queue.submit(job("a")).join();

        assertThat(queue.runAll()).extracting(JobEvent::kind).containsExactly(WAITING, COMPLETED);
        assertThat(ran).containsExactly("waiting: true", "waiting: false");
    }

    @Test
    void shouldReplayStepsIfMiddlewareCallsTheHandlerAgain() {
        queue.handlers(JobHandlers.NONE
                .use((job, next) -> next.handle(job) + next.handle(job))
                .handle(job -> job.step("charge", () -> ran.add("charge") ? "7" : "")));
        queue.submit(job("a")).join();

        assertThat(ended("a").result()).isEqualTo("77");
        assertThat(ran).containsExactly("charge");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFinishTheStepsOfOtherThreadsBeforeTheJobWaitsOrFails(boolean waits) {
        submit(job -> {
            Thread handler = Thread.currentThread();
            CountDownLatch charging = new CountDownLatch(1);
            AtomicBoolean unwound = new AtomicBoolean();
            var unused = CompletableFuture.runAsync(() -> job.step("charge", () -> {
                charging.countDown();
                while (!unwound.get() || handler.getState() == Thread.State.RUNNABLE) {
                    Thread.onSpinWait();
                }
            }));
            charging.await();
            try {
                if (waits) {
                    job.sleep("pause", DAY);
                }
                throw new IOException("out of stock");
            } finally {
                unwound.set(true);
            }
        });

        assertThat(queue.runNext().map(JobEvent::kind)).contains(waits ? WAITING : FAILED);
        assertThat(status("a").steps()).extracting(JobStep::name).contains("charge");
    }

    @Test
    void shouldStoreNothingIfAFunctionThrows() {
        submit(job -> {
            job.step("print", () -> {
                throw new IOException("no printer");
            });
            return "";
        });

        assertThat(queue.runAll()).extracting(JobEvent::kind).hasSize(5).containsOnly(FAILED);
        assertThat(status("a").steps()).isEmpty();
    }

    @Test
    void shouldRunMoreChildrenThanTheLimitOfAttemptsAndAlsoNone() {
        submit(job -> {
            Children none = job.children("none", List.of());
            Children many = job.children(
                    "many",
                    Collections.nCopies(10_000, job("same").type("child").key("k")));
            NewJob last = many.jobs().get(9_999);
            assertThat(last.id()).isEqualTo(many.counts().batch() + "-9999");
            return none.counts().total() + " " + many.counts().completed() + " "
                    + queue.status(last.id(), last.key()).orElseThrow().result();
        });

        assertThat(ended("a").result()).isEqualTo("0 10000 same");
    }

    private static Arguments mistake(String cause, Consumer<RunningJob> handler) {
        return Arguments.of(cause, handler);
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                mistake("invalid name", job -> job.step("", () -> {})),
                mistake("sleep 'a' is invalid", job -> job.sleep("a", Duration.ofDays(367))),
                mistake("signal 'a' is invalid", job -> job.waitFor("a", Duration.ofMillis(-1))),
                mistake("surrogate", job -> job.setCheckpoint("a", "\ud800")),
                mistake("65538 bytes", job -> job.setCheckpoint("a", "é".repeat(32_769))),
                mistake("batch of its own", job -> job.children("a", List.of(job("b").batch("mine")))),
                mistake(
                        "step 's1000'",
                        job -> IntStream.rangeClosed(0, 1_000).forEach(i -> job.step("s" + i, () -> {}))),
                mistake(
                        "checkpoint 'c16'",
                        job -> IntStream.rangeClosed(0, 33)
                                .forEach(i -> job.setCheckpoint("c" + i / 2, "x".repeat(65_536)))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void shouldFailAJobPermanentlyThatBreaksARule(String cause, Consumer<RunningJob> handler) {
        submit(job -> {
            handler.accept(job);
            return "";
        });

        assertThat(queue.runAll())
                .singleElement()
                .extracting(JobEvent::cause)
                .asString()
                .contains(cause);
        assertThat(status("a").state()).isEqualTo(JobState.DEAD);
    }

    @Test
    void shouldRunOnlyTheLastJobOfEachSeries() {
        queue.handlers(JobHandlers.NONE.handle(RunningJob::id));
        Stream.of(
                        job("1").key("k"),
                        job("2").key("k"),
                        job("key").key("other"),
                        job("type").key("k").type("t"),
                        job("3").key("k"))
                .forEach(job -> queue.submit(job.debounce(DAY)).join());

        assertThat(status("1").state()).isEqualTo(JobState.CANCELLED);
        assertThat(status("1").supersededBy()).isEqualTo("2");
        assertThat(status("3").state()).isEqualTo(JobState.SCHEDULED);
        assertThat(queue.runAll()).extracting(event -> event.job().id()).containsExactly("key", "type", "3");
        assertThat(ended("1").result()).isEqualTo("3");
    }

    @Test
    void shouldEndDebouncingAtTheMaximumOfTheSeries() {
        queue.handlers(JobHandlers.NONE.handle(RunningJob::id));
        queue.submitAll(List.of(
                job("1").key("k").debounce(Duration.ofHours(10), Duration.ofHours(12)),
                job("at 9").delay(Duration.ofHours(9)),
                job("at 13").delay(Duration.ofHours(13))));
        queue.runNext();

        queue.submit(job("2").key("k").debounce(Duration.ofHours(10), Duration.ofHours(12)))
                .join();

        assertThat(queue.runAll()).extracting(event -> event.job().id()).containsExactly("2", "at 13");
    }

    @Test
    void shouldStartASuccessorOnlyAfterTheStartedJobHasEnded() {
        queue.handlers(JobHandlers.NONE.handle(
                job -> job.id().equals("1") ? job.waitFor("go", DAY).orElseThrow() : ""));
        queue.submit(job("1").key("k").debounce(Duration.ZERO)).join();
        queue.runAll();
        Stream.of("2", "3")
                .forEach(id ->
                        queue.submit(job(id).key("k").debounce(Duration.ZERO)).join());
        assertThat(queue.runAll()).isEmpty();

        queue.signal("1", "go");

        assertThat(queue.runAll()).extracting(event -> event.job().id()).containsExactly("1", "3");
    }

    @Test
    void shouldRejectDebouncingThatWouldBeIgnored() {
        NewJob debounced = job("a").key("k").debounce(DAY);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> job("a").debounce(DAY))
                .withMessageContaining("key");
        assertThatIllegalArgumentException().isThrownBy(() -> debounced.delay(DAY));
        assertThatIllegalArgumentException().isThrownBy(() -> debounced.debounce(DAY, Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> queue.schedule("s", debounced, DAY, Overlap.SKIP));
    }

    @Test
    void shouldRunAHandlerDirectlyWithPresetSteps() throws Exception {
        JobHandler handler = job -> {
            String payment = job.step("charge", () -> "new");
            job.sleep("pause", DAY);
            long dead = job.children("parts", List.of(job("part"))).counts().dead();
            return String.join(
                    " ",
                    payment,
                    job.checkpoint("cursor").orElseThrow(),
                    Long.toString(dead),
                    job.waitFor("yes", DAY).orElse("none"),
                    job.waitFor("no", DAY).orElse("none"));
        };
        TestJob test = TestJob.of(job("a")).step("charge", "old").slept("pause");

        assertThatExceptionOfType(AttemptEndedError.class)
                .isThrownBy(() -> handler.handle(test.build()))
                .withMessageContaining("children 'parts'");
        assertThat(test.enqueued()).extracting(NewJob::id).containsExactly("children-1-0");
        assertThat(test.steps()).extracting(JobStep::name).containsExactly("charge", "pause", "parts");

        test.children("parts", new BatchCounts("children-1", 0, 0, 1, 0))
                .checkpoint("cursor", "7")
                .signal("yes", "ok")
                .timedOut("no");
        assertThat(handler.handle(test.build())).isEqualTo("old 7 1 ok none");
    }
}
