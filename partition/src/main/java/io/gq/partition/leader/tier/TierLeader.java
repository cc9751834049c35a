package io.gq.partition.leader.tier;

import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.tier.ExtentName;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a partition's records to the object store and off the disks, and deletes the objects that retention has passed. Created for each
 * term, and used by one thread at a time, which may wait for the disk.
 */
public final class TierLeader {

    private static final long SWEEP_INTERVAL_MS = Duration.ofDays(1).toMillis();

    /** An operator may have removed the objects that stopped a sweep. */
    private static final long STALE_SWEEP_INTERVAL_MS = Duration.ofMinutes(10).toMillis();

    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);

    /** How much space the disks of the partition's replicas have left. */
    public enum Disks {
        ROOMY,
        /** Smaller extents are uploaded, and everything that is uploaded is evicted. */
        NEARLY_FULL,
        /** Writes are rejected, so the remaining records are uploaded too, however few they are. */
        FULL
    }

    /**
     * @param uploads shared by the whole broker; each of its tasks holds an extent in memory
     * @param checks confirms objects before an eviction, which must not wait behind a long transfer or listing
     * @param deletions runs the other tasks that wait for the store
     * @param deletionDelay how long an object outlives its records, for lagging replicas and running backups
     * @param commandBytes the size to which an eviction is padded, as {@link RetentionProposer} explains for a trim
     */
    public record Outside(
            StoreQueue uploads,
            Executor checks,
            Executor deletions,
            StoreClaim claim,
            RandomGenerator random,
            int extentBytes,
            Duration deletionDelay,
            int commandBytes) {}

    private final PartitionStateMachine machine;
    private final Outside outside;
    private final Sweep.Term term;
    private final Uploader uploader;
    private final Repair repair;
    private final Eviction eviction;
    private final ObjectCollector collector;
    private final RetriedStep uploading;
    private final RetriedStep repairing;
    private final RetriedStep evicting;
    private final RetriedStep deleting;

    /** The log start as it was at {@link #observedMs}, and one that is older than the deletion delay. */
    private long observedStart;

    private long expiredStart;
    private long observedMs = -1;
    private long firstRunMs = -1;
    private volatile long sweptMs = -1;
    private volatile long sweptAdoptionMs;

    /** The object at which the latest sweep stopped. */
    private volatile @Nullable ExtentName foreign;

    /**
     * @param relocate receives the offset up to which records could be evicted but for delayed ones
     * @param wake requests another {@link #run}
     */
    public TierLeader(LeaderContext leader, long term, Outside outside, LongConsumer relocate, Runnable wake) {
        this.machine = leader.machine();
        this.outside = outside;
        this.uploader = new Uploader(leader, term, outside);
        this.term = new Sweep.Term(term, machine.highWatermark());
        this.sweptAdoptionMs = outside.claim().adoptedMs();
        this.repair = new Repair(machine, new Uploader(leader, term, outside), outside.uploads());
        this.eviction = new Eviction(leader, outside, relocate);
        this.collector = new ObjectCollector(leader, outside.deletions());
        this.repairing = new RetriedStep("repair", machine.group(), wake);
        this.uploading = new RetriedStep("upload", machine.group(), wake);
        this.evicting = new RetriedStep("evict", machine.group(), wake);
        this.deleting = new RetriedStep("delete", machine.group(), wake);
    }

    /**
     * Starts the work that is due.
     *
     * @param nowMs a monotonic time that is never negative
     * @param agreedMs the wall time by which ages are counted; empty while the brokers' clocks disagree
     */
    public void run(long nowMs, OptionalLong agreedMs, Disks disks) {
        PartitionConfig config = machine.config();
        RetentionPolicy local = config.localRetention();
        long target = local == null ? 0 : eviction.target(local, agreedMs);
        if (uploading.isReady(nowMs)) {
            uploading.start(uploader.hasUnfinishedUpload() ? uploader.finish() : upload(config, target, disks));
        }
        if (repairing.isReady(nowMs)) {
            repairing.start(repair.step());
        }
        if (evicting.isReady(nowMs)) {
            // Loaded records are history already, and they do not age until the topic opens.
            boolean early = local != null && (disks != Disks.ROOMY || machine.loading());
            evicting.start(eviction.evict(early ? Long.MAX_VALUE : target));
        }
        observeStart(nowMs, outside.deletionDelay().toMillis());
        if (deleting.isReady(nowMs)) {
            deleting.start(delete(nowMs, outside.deletionDelay().toMillis()));
        }
    }

    /** Waits for a full extent, unless a record below {@code dueEnd} is not uploaded or the disks need the space. */
    private @Nullable CompletableFuture<?> upload(PartitionConfig config, long dueEnd, Disks disks) {
        long from = machine.tierStatus().uploadedEndOffset();
        long to = machine.lastStableOffset();
        if (config.localRetention() == null || hasCompactedPart() || from >= to) {
            return null;
        }
        // Retention by size deletes whole extents.
        int bytesMax = (int) config.retention().segmentBytesMax(outside.extentBytes());
        int bytesMin = switch (disks) {
            case ROOMY -> bytesMax;
            case NEARLY_FULL -> bytesMax / 16;
            case FULL -> 0;
        };
        return from < dueEnd || machine.tiers().estimateBytes(from, to) >= bytesMin ? uploader.upload(bytesMax) : null;
    }

    /** Replicas differ in such a part, and a copy that is made while it is cleaned could keep a value without its tombstone. */
    private boolean hasCompactedPart() {
        return machine.cleanTo() > machine.logStartOffset();
    }

    private void observeStart(long nowMs, long delayMs) {
        if (observedMs >= 0 && nowMs - observedMs >= delayMs) {
            expiredStart = observedStart;
            observedMs = -1;
        }
        long start = machine.logStartOffset();
        if (observedMs < 0 && start > expiredStart) {
            observedStart = start;
            observedMs = nowMs;
        }
    }

    private @Nullable CompletableFuture<?> delete(long nowMs, long delayMs) {
        firstRunMs = firstRunMs < 0 ? nowMs : firstRunMs;
        long intervalMs = foreign == null ? SWEEP_INTERVAL_MS : STALE_SWEEP_INTERVAL_MS;
        // The first sweep waits for the uploads that the previous leader had in flight.
        boolean due = sweptMs < 0 ? nowMs - firstRunMs >= delayMs : nowMs - sweptMs >= intervalMs;
        if (due || outside.claim().adoptedMs() != sweptAdoptionMs) {
            return CompletableFuture.runAsync(this::sweep, outside.deletions())
                    .thenRun(() -> sweptMs = due ? nowMs : sweptMs);
        }
        return foreign == null && collector.hasExtentsBelow(expiredStart)
                ? collector.deleteExpired(expiredStart)
                : null;
    }

    private void sweep() {
        long adoptedMs = outside.claim().adoptedMs();
        ExtentName found = new Sweep(machine, term, adoptedMs).run().orElse(null);
        if (found != null && foreign == null) {
            LOG.warn("tiering deletes nothing group={} cause=\"{}\"", machine.group(), describe(found));
        }
        foreign = found;
        sweptAdoptionMs = adoptedMs;
    }

    private String describe(ExtentName name) {
        return "The object " + machine.tiers().objects().locationOf(name) + " is from a later state of this partition,"
                + " so no object is deleted. If this cluster runs on a copy of the disks, stop it. If it is meant to"
                + " replace the original, or has lost records in a recovery, run gq-admin adopt-store.";
    }

    /** Why the partition uploads, evicts or deletes nothing; empty if it works. */
    public String failure() {
        if (machine.config().localRetention() != null && hasCompactedPart()) {
            return "Uploads start once retention has deleted the compacted records below offset " + machine.cleanTo()
                    + ".";
        }
        ExtentName name = foreign;
        return name != null
                ? describe(name)
                : Stream.of(uploading, repairing, evicting, deleting)
                        .map(RetriedStep::failure)
                        .filter(failure -> !failure.isEmpty())
                        .findFirst()
                        .orElse("");
    }
}
