package io.gq.broker.half;

import io.gq.broker.host.HostedPartition;
import io.gq.core.service.HalfMessageService.Undecided;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.half.HalfMessageLeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** One long poll for the checks of a producer group. It serves the partition whose check is the most overdue. */
final class CheckPoll {

    /** A check may be sent this much later than it is due. */
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Supplier<List<HostedPartition>> led;
    private final String group;
    private final Scheduler scheduler;
    private final Executor reads;
    private final CompletableFuture<List<Undecided>> done = new CompletableFuture<>();

    /** @param led the topic's partitions that this broker currently leads; may throw to end the poll */
    CheckPoll(Supplier<List<HostedPartition>> led, String group, Scheduler scheduler, Executor reads) {
        this.led = led;
        this.group = group;
        this.scheduler = scheduler;
        this.reads = reads;
    }

    CompletableFuture<List<Undecided>> start(Duration waitMax) {
        attempt(waitMax);
        return done;
    }

    private void attempt(Duration remaining) {
        if (done.isDone()) {
            return;
        }
        var unused = CompletableFuture.completedFuture(led)
                .thenComposeAsync(partitions -> offer(partitions.get()), reads)
                .whenComplete((checks, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (!checks.isEmpty() || remaining.isZero()) {
                        done.complete(checks);
                    } else {
                        Duration pause = remaining.compareTo(INTERVAL) < 0 ? remaining : INTERVAL;
                        scheduler.after(pause, () -> attempt(remaining.minus(pause)));
                    }
                });
    }

    private CompletableFuture<List<Undecided>> offer(List<HostedPartition> partitions) {
        HostedPartition mostOverdue = null;
        long earliestMs = Long.MAX_VALUE;
        for (HostedPartition replica : partitions) {
            long dueMs = replica.halfMessages().dueSinceMs(group).orElse(Long.MAX_VALUE);
            if (dueMs < earliestMs) {
                earliestMs = dueMs;
                mostOverdue = replica;
            }
        }
        if (mostOverdue == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        HalfMessageLeader leader = mostOverdue.halfMessages();
        int partition = mostOverdue.name().partition();
        return leader.offer(group)
                .thenApplyAsync(
                        rows -> rows.stream()
                                .map(row -> leader.undecided().read(partition, row))
                                .toList(),
                        reads);
    }
}
