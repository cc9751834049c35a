package io.gq.broker.queues;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.Feature;
import io.gq.partition.leader.queue.StepLedger;
import io.gq.partition.state.queue.ChildBatches;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes a partition's jobs once their children have ended. Each poll counts the recent batches, which are the most likely to have ended.
 * The others take turns, a page per second, and faster while pages contain ended ones.
 */
final class ChildrenDuty implements LeaderDuty {

    private static final Logger LOG = LoggerFactory.getLogger(ChildrenDuty.class);
    private static final int PAGE = 500;
    private static final long RECENT_MS = 10_000;
    private static final long POLL_MS_MIN = 25;
    private static final long POLL_MS_MAX = 1_000;

    /** Polling slows down so that it adds at most this fraction to the time since a job last began or ceased to wait. */
    private static final int POLLS_PER_WAIT = 10;

    private final LedQueues queues;
    private final JobBatchCensus census;
    private final InstantSource clock;
    private final HostedPartition replica;

    private @Nullable PlacedQueue queue;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private long changedMs;
    private long pollMs;
    private long pageMs;
    private String pagedTo = "";
    private volatile long version = -1;
    private volatile boolean idle;
    private volatile boolean resumed;
    private volatile boolean pageResumed;

    ChildrenDuty(LedQueues queues, JobBatchCensus census, InstantSource clock, HostedPartition replica) {
        this.queues = queues;
        this.census = census;
        this.clock = clock;
        this.replica = replica;
    }

    @Override
    public void onImage(ClusterImage image) {
        queue = JobBatchDuty.jobQueue(image, replica, Feature.WORKFLOWS);
    }

    @Override
    public long run(long nowMs) {
        PlacedQueue placed = queue;
        idle = false;
        if (placed == null) {
            return NEVER;
        }
        if (!running.isDone()) {
            return nowMs + POLL_MS_MIN;
        }
        if (resumed || version != currentVersion()) {
            version = currentVersion();
            resumed = false;
            changedMs = nowMs;
            pollMs = Math.min(pollMs, nowMs + POLL_MS_MIN);
        }
        if (nowMs >= pollMs) {
            pollMs = poll(placed, nowMs);
        }
        if (!running.isDone()) {
            return nowMs + POLL_MS_MIN;
        }
        idle = true;
        return resumed || wakesOnCommit() ? nowMs + POLL_MS_MIN : pollMs;
    }

    @Override
    public boolean wakesOnCommit() {
        return idle && version != currentVersion();
    }

    private long currentVersion() {
        return replica.fanOutVersion();
    }

    /** Returns the time of the next poll, which also repeats what fails. */
    private long poll(PlacedQueue placed, long nowMs) {
        long nextMs = nowMs + Math.max(POLL_MS_MIN, Math.min(POLL_MS_MAX, (nowMs - changedMs) / POLLS_PER_WAIT));
        StepLedger ledger = queues.serving(placed.queue().id(), replica)
                .map(led -> led.leader().steps())
                .orElse(null);
        if (ledger == null) {
            return nextMs;
        }
        if (ledger.awaitedBatches("", 1).isEmpty()) {
            return NEVER;
        }
        List<String> page = pageResumed || nowMs >= pageMs ? nextPage(ledger, nowMs) : List.of();
        Set<String> batches = new LinkedHashSet<>(page);
        batches.addAll(ledger.awaitedBatches(ChildBatches.name(clock.millis() - RECENT_MS, 0), PAGE));
        running = census.ended(placed, List.copyOf(batches))
                .thenCompose(ended -> {
                    pageResumed = page.stream().anyMatch(ended::containsKey);
                    resumed = !ended.isEmpty();
                    return ledger.endChildren(ended.entrySet().stream()
                            .map(batch -> batch.getValue().result(batch.getKey()))
                            .toList());
                })
                .exceptionally(failure -> {
                    LOG.debug("children not counted group={} cause={}", replica.id(), failure.toString());
                    return null;
                });
        return nextMs;
    }

    private List<String> nextPage(StepLedger ledger, long nowMs) {
        List<String> page = ledger.awaitedBatches(pagedTo, PAGE);
        pagedTo = page.size() < PAGE ? "" : page.get(PAGE - 1);
        pageMs = nowMs + POLL_MS_MAX;
        pageResumed = false;
        return page;
    }
}
