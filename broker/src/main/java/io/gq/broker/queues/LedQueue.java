package io.gq.broker.queues;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.limits.SharedLimits;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.service.DryRun;
import io.gq.partition.leader.delay.CompletionJobs;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.leader.queue.QueueReader;
import io.gq.proto.v1.QueueProgress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A queue in a partition that this broker leads, for one term. */
final class LedQueue {

    private static final Logger LOG = LoggerFactory.getLogger(LedQueue.class);

    /** A {@linkplain #readOnly view} has none. */
    private record Writers(QueueLeader leader, DeadLetters letters, SharedLimits limits) {}

    private final HostedPartition replica;
    private final long term;
    private final QueueReader reader;
    private final Function<LetterScan, CompletableFuture<LetterScan.Page>> scans;
    private final @Nullable Writers writers;
    private final AtomicBoolean opening = new AtomicBoolean();
    private volatile PlacedQueue placed;
    private volatile boolean slow;
    private volatile boolean warned;
    private boolean announced;

    LedQueue(
            PlacedQueue placed,
            HostedPartition replica,
            long term,
            QueueLeader leader,
            DeadLetters letters,
            SharedLimits limits) {
        this.placed = placed;
        this.replica = replica;
        this.term = term;
        this.reader = leader;
        this.scans = letters::scan;
        this.writers = new Writers(leader, letters, limits);
    }

    private LedQueue(LedQueue real) {
        placed = real.placed;
        replica = real.replica.readOnly();
        term = real.term;
        reader = real.reader;
        scans = real.letters()::preview;
        writers = null;
    }

    /** Returns a view for one dry run, in which every way to change the queue throws DRY_RUN_PASSED. */
    LedQueue readOnly() {
        return new LedQueue(this);
    }

    private Writers writers() {
        if (writers == null) {
            throw DryRun.passed();
        }
        return writers;
    }

    QueueReader reader() {
        return reader;
    }

    CompletableFuture<LetterScan.Page> scan(LetterScan scan) {
        return scans.apply(scan);
    }

    QueueImage queue() {
        return placed.queue();
    }

    TopicImage topic() {
        return placed.topic();
    }

    HostedPartition replica() {
        return replica;
    }

    QueueLeader leader() {
        return writers().leader();
    }

    DeadLetters letters() {
        return writers().letters();
    }

    SharedLimits limits() {
        return writers().limits();
    }

    int partition() {
        return replica.name().partition();
    }

    boolean leads() {
        return replica.leaderTerm() == term;
    }

    boolean serving() {
        return leads() && leader().opened();
    }

    /** Applies new metadata. */
    void configure(PlacedQueue current, ClusterImage image) {
        limits().configure(current);
        leader().readUncommitted(
                        image.groupSettings(current.queue().shareGroup()).readsUncommitted());
        int partitions = current.topic().partitions().size();
        if (!current.queue().equals(queue())
                || partitions != topic().partitions().size()) {
            leader().policy(current.queue().policy(), partitions);
        }
        placed = current;
    }

    /** Opens the queue if necessary. Returns true the first time that it is open. */
    boolean open(ClusterImage image) {
        if (leader().opened()) {
            boolean first = !announced;
            announced = true;
            return first;
        }
        if (opening.compareAndSet(false, true)) {
            CompletableFuture<Void> opened = queue().policy().range().any() ? openRange(image) : openAtOffset(image);
            CompletableFuture<?> unused = opened.whenComplete((done, failure) -> opening.set(false));
        }
        return false;
    }

    private CompletableFuture<Void> openAtOffset(ClusterImage image) {
        long start = queue().startOffset(partition(), replica.view().logStartOffset(), leader().endOffset());
        // A queue that skips the topic's jobs must not complete their batches, for which it would count nothing.
        CompletableFuture<Long> cancelled = queue().policy().jobs() && !queue().fromStart()
                ? CompletableFuture.completedFuture(replica.deliveries().completions())
                        .thenCompose(CompletionJobs::cancelAll)
                : CompletableFuture.completedFuture(0L);
        return cancelled.thenCompose(count -> leader().open(start, image.version()));
    }

    private CompletableFuture<Void> openRange(ClusterImage image) {
        return leader().openRange(partition() >= queue().firstPartitions(), image.version())
                .whenComplete((done, failure) -> {
                    if (failure != null && leads() && !warned) {
                        warned = true;
                        LOG.warn(
                                "queue could not resolve its time range and keeps trying queue={} group={} cause={}",
                                queue().name(),
                                replica.id(),
                                ErrorMapping.toBrokerException(failure).getMessage());
                    }
                });
    }

    /** May read the disk. */
    QueueProgress progress() {
        QueueDepth depth = leader().depth();
        return QueueProgress.newBuilder()
                .setPartition(partition())
                .setFirstUnsettled(leader().firstUnsettled())
                .setUnsettledRecords(depth.ready() + depth.leased() + depth.waiting())
                .build();
    }

    /** Whether only a new entry can give the queue work. That includes the entry that opens it. */
    boolean quiet() {
        return leader().isIdle();
    }

    boolean idle() {
        return leader().opened() && quiet();
    }

    /** Whether the next tick comes soon enough to commit a deferred acknowledgement. */
    boolean ticksOften() {
        return !slow;
    }

    void tick(boolean idle) {
        slow = idle;
        if (serving()) {
            leader().tick();
            limits().tick();
            letters().tick();
        }
    }

    void close() {
        limits().close();
        letters().close();
        leader().close();
    }
}
