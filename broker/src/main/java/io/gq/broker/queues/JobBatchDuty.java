package io.gq.broker.queues;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.Feature;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.BatchTally;
import io.gq.partition.leader.delay.CompletionJobs;
import io.gq.partition.leader.queue.JobBatchLedger;
import io.gq.partition.leader.queue.QueueLeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers a partition's completion jobs once their batches have ended, and forgets the counts of batches that are no longer needed. */
final class JobBatchDuty implements LeaderDuty {

    private static final Logger LOG = LoggerFactory.getLogger(JobBatchDuty.class);
    private static final int PAGE = 500;
    private static final long POLL_MS_MIN = 50;
    private static final long POLL_MS_MAX = 1_000;

    /** Polling slows down so that it adds at most this fraction to the time since a batch was last sealed or ended. */
    private static final int POLLS_PER_WAIT = 10;

    private static final long SWEEP_MS = 10_000;

    private final LedQueues queues;
    private final JobBatchCensus census;
    private final QueueLeader.Outside outside;
    private final HostedPartition replica;
    private final CompletionJobs completions;

    private @Nullable PlacedQueue queue;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private long changedMs;
    private long pollMs;
    private long fromOffset;
    private long newestOffset = -1;
    private long sweepMs;
    private String sweptTo = "";
    private volatile long version = -1;
    private volatile boolean idle;
    private volatile boolean delivered;

    JobBatchDuty(LedQueues queues, JobBatchCensus census, QueueLeader.Outside outside, HostedPartition replica) {
        this.queues = queues;
        this.census = census;
        this.outside = outside;
        this.replica = replica;
        this.completions = replica.deliveries().completions();
    }

    @Override
    public void onImage(ClusterImage image) {
        queue = jobQueue(image, replica, Feature.JOB_BATCHES);
    }

    /** Returns the job queue of a replica's topic, if it has one and the cluster has the feature. */
    static @Nullable PlacedQueue jobQueue(ClusterImage image, HostedPartition replica, Feature feature) {
        return image.group(replica.id())
                .map(ClusterImage.GroupImage::topic)
                .filter(topic -> !topic.loading() && image.featureLevel() >= feature.level())
                .flatMap(topic -> topic.queues().stream()
                        .filter(one -> one.policy().jobs())
                        .findFirst()
                        .map(one -> new PlacedQueue(topic, one)))
                .orElse(null);
    }

    @Override
    public long run(long nowMs) {
        PlacedQueue placed = queue;
        idle = false;
        if (placed == null) {
            return NEVER;
        }
        if (version != completions.version()) {
            version = completions.version();
            // Delayed records and schedules change the version too.
            NavigableMap<Long, String> sealed =
                    completions.waiting(newestOffset + 1, PAGE).batches();
            newestOffset = sealed.isEmpty() ? newestOffset : sealed.lastKey();
            if (delivered || !sealed.isEmpty()) {
                delivered = false;
                changedMs = nowMs;
            }
            pollMs = changedMs == nowMs || pollMs == NEVER ? Math.min(pollMs, nowMs + POLL_MS_MIN) : pollMs;
        }
        if (!running.isDone()) {
            return nowMs + POLL_MS_MIN;
        }
        if (nowMs >= sweepMs) {
            sweepMs = nowMs + SWEEP_MS;
            start(() -> sweep(placed, nowMs));
        } else if (nowMs >= pollMs) {
            CompletionJobs.Page page = completions.waiting(fromOffset, PAGE);
            boolean none =
                    fromOffset == 0 && page.nextOffset() == 0 && page.batches().isEmpty();
            fromOffset = page.nextOffset();
            long pauseMs = Math.max(POLL_MS_MIN, Math.min(POLL_MS_MAX, (nowMs - changedMs) / POLLS_PER_WAIT));
            pollMs = none ? NEVER : nowMs + pauseMs;
            start(() -> complete(placed, page.batches()));
        }
        long nextMs = Math.max(Math.min(pollMs, sweepMs), nowMs + POLL_MS_MIN);
        idle = nextMs > nowMs + POLL_MS_MIN;
        return wakesOnCommit() ? nowMs + POLL_MS_MIN : nextMs;
    }

    @Override
    public boolean wakesOnCommit() {
        return idle && version != completions.version();
    }

    /** A later poll or sweep repeats what fails. */
    private void start(Supplier<CompletableFuture<Void>> work) {
        running = work.get().exceptionally(failure -> {
            LOG.debug("batches not checked group={} cause={}", replica.id(), failure.toString());
            return null;
        });
    }

    private CompletableFuture<Void> complete(PlacedQueue placed, NavigableMap<Long, String> waiting) {
        return census.ended(placed, waiting.values().stream().distinct().toList())
                .thenCompose(ended -> deliver(waiting, ended));
    }

    private CompletableFuture<Void> deliver(NavigableMap<Long, String> waiting, Map<String, BatchTally> ended) {
        NavigableMap<Long, BatchResult> results = new TreeMap<>();
        // During a backup's pause, the counts may be newer than what it has captured of the other partitions.
        if (!outside.pauseGate().isPaused()) {
            waiting.forEach((offset, batch) -> {
                BatchTally tally = ended.get(batch);
                if (tally != null) {
                    results.put(offset, tally.result(batch));
                }
            });
        }
        if (!results.isEmpty()) {
            delivered = true;
        }
        return completions.deliver(results);
    }

    /** Forgets batches that have had no open job in any partition for the deduplication window, unless a completion job waits for them. */
    private CompletableFuture<Void> sweep(PlacedQueue placed, long nowMs) {
        JobBatchLedger ledger = queues.serving(placed.queue().id(), replica)
                .map(led -> led.leader().batches())
                .orElse(null);
        if (ledger == null) {
            return CompletableFuture.completedFuture(null);
        }
        Map<String, BatchTally> expired = new LinkedHashMap<>(ledger.list(sweptTo, PAGE));
        sweptTo = expired.size() < PAGE ? "" : List.copyOf(expired.keySet()).get(PAGE - 1);
        long beforeMs =
                outside.agreedMs().get().orElse(0) - replica.view().config().deduplicationMs();
        expired.values().removeIf(tally -> !isExpired(tally, beforeMs));
        if (!sweptTo.isEmpty()) {
            sweepMs = nowMs + (expired.isEmpty() ? POLL_MS_MAX : 2 * POLL_MS_MIN);
        }
        List<String> batches = List.copyOf(expired.keySet());
        return census.exact(placed, batches).thenCompose(tallies -> {
            JobBatchCensus.byName(batches, tallies).forEach((batch, everywhere) -> {
                if (!isExpired(everywhere, beforeMs)) {
                    expired.remove(batch);
                }
            });
            return ledger.forget(expired);
        });
    }

    private static boolean isExpired(BatchTally tally, long beforeMs) {
        return tally.open() == 0 && tally.waiting() == 0 && tally.endedMs() < beforeMs;
    }
}
