package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectWorkflows.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepValue;
import io.gq.core.record.Debounce;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Random operations on workflows keep their rows consistent, and leave none behind. */
class WorkflowRowsTest {

    private static final List<QueuePolicy> POLICIES = List.of(
            DirectJobs.JOBS,
            DirectJobs.JOBS.withOrder(true, true),
            DirectJobs.JOBS.withLimits(new QueueLimits(0, Rate.NONE, 1, Rate.of("5/s"))));

    private static final List<Settlement.Kind> ENDS = List.of(
            Settlement.Kind.ACKNOWLEDGE,
            Settlement.Kind.RELEASE,
            Settlement.Kind.RELEASE,
            Settlement.Kind.RELEASE,
            Settlement.Kind.RETRY,
            Settlement.Kind.REJECT);

    @Test
    void shouldKeepTheRowsConsistent() {
        Seeds.check(30, seeds -> {
            DirectWorkflows flows = new DirectWorkflows();
            List<Leased> held = new ArrayList<>();
            for (int turn = 0; turn < 300; turn++) {
                act(flows, held, seeds, turn);
                if (seeds.oneIn(60)) {
                    flows.restored();
                }
            }
            flows.restored();

            flows.jobs.pass(Duration.ofHours(1));
            flows.direct.queue.purge().join();
            flows.jobs.copyLetters();
            flows.direct
                    .queue
                    .letters()
                    .discard(flows.direct.queue.letters().list(null, 1_000))
                    .join();
            flows.jobs.pass(DirectJobs.WINDOW.plusHours(1));
            assertThat(flows.rows()).isEmpty();
            assertThat(flows.direct.queue.depth().parked()).isZero();
            assertThat(flows.direct.group.machine.queues().workflowBytes()).isZero();
        });
    }

    private static void act(DirectWorkflows flows, List<Leased> held, Seeds seeds, int turn) {
        DirectQueue direct = flows.direct;
        String name = "n" + seeds.between(0, 3);
        Leased job = held.isEmpty() ? null : seeds.pick(held);
        int action = seeds.between(0, 20);
        if (action < 2) {
            flows.jobs.enqueue(job("j" + turn), job("d" + turn, name, Debounce.WAIT, seeds.pick(List.of(0, 5_000))));
        } else if (action < 6) {
            direct.lease("worker", 1).forEach(leased -> {
                assertThat(leased.batches().hasRemaining()).isTrue();
                held.add(leased);
            });
        } else if (action < 11 && job != null) {
            Kind kind = seeds.pick(List.of(Kind.values()));
            var saved = flows.send(DirectWorkflows.request(
                    job,
                    kind,
                    name,
                    kind == Kind.STEP || kind == Kind.CHECKPOINT ? text("v" + turn) : StepValue.NONE,
                    Duration.ofSeconds(seeds.between(0, 60)),
                    kind == Kind.CHILDREN && !seeds.oneIn(3)));
            if (saved.isCompletedExceptionally()) {
                assertFails(saved, ErrorCode.LEASE_LOST);
            }
        } else if (action < 14 && job != null) {
            direct.settle(seeds.pick(ENDS), job, job.from(), job.to());
            held.remove(job);
        } else if (action < 17) {
            flows.jobs.pass(Duration.ofSeconds(seeds.between(1, 15)));
            flows.trim();
        } else {
            operate(flows, seeds, name);
        }
    }

    private static void operate(DirectWorkflows flows, Seeds seeds, String name) {
        DirectQueue direct = flows.direct;
        long offset = seeds.between(0, (int) direct.group.machine.highWatermark());
        switch (seeds.between(0, 6)) {
            case 0 ->
                direct.queue
                        .steps()
                        .signal(offset, new JobSignal(0, "", "", name, text("signal")))
                        .join();
            case 1 ->
                direct.queue
                        .settle(List.of(DirectQueue.settlement(
                                seeds.oneIn(2) ? Settlement.Kind.CANCEL : Settlement.Kind.RUN_NOW,
                                OffsetRange.of(offset),
                                0,
                                "")))
                        .join();
            case 2 ->
                direct.queue
                        .steps()
                        .endChildren(direct.queue.steps().awaitedBatches("", 2).stream()
                                .map(batch -> new BatchResult(batch, 1, 0, 0))
                                .toList())
                        .join();
            case 3 -> direct.serve(seeds.pick(POLICIES));
            default -> {
                flows.jobs.copyLetters();
                for (Job dead : direct.queue.jobs().list(Job.State.DEAD, 0, 2)) {
                    direct.queue
                            .letters()
                            .redrive(DirectJobs.redriven(dead.offset(), dead.id()))
                            .join();
                }
            }
        }
    }
}
