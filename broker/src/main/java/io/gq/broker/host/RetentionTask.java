package io.gq.broker.host;

import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of retention that runs on every replica. A replica that has trimmed takes a checkpoint, so that the Raft log releases the payload
 * and the files can be deleted. It also takes one after many records, so that a crash leaves few to apply again.
 *
 * <p>Each round confirms the metadata with the controller before it lets a leader's {@link CleanupDuty} delete records, because a limit may have
 * been lifted without this broker's knowledge.
 */
public final class RetentionTask {

    private static final Logger LOG = LoggerFactory.getLogger(RetentionTask.class);
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHECKPOINTS = Duration.ofSeconds(10);
    /** So much younger records may seem after a crash where nothing else makes the tables durable. */
    private static final Duration FLUSH_INTERVAL = Duration.ofHours(1);

    private final HostedPartitions hosted;
    private final Duties<CleanupDuty> cleanups;
    private final ClockAgreement agreed;
    private final LongFunction<CompletableFuture<?>> confirmMetadata;
    private final Predicate<HostedPartition> reconfigure;
    private final Runnable flushTables;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Duration interval;
    private final Waits waits;
    private volatile boolean suspended;
    private Scheduler.Cancellable ticking = () -> {};
    private Scheduler.Cancellable flushing = () -> {};
    private Scheduler.Cancellable checkpointing = () -> {};

    /**
     * @param agreed the time that ages are counted by
     * @param confirmMetadata see {@link LatestMetadata#confirm}
     * @param reconfigure see {@link PartitionHost#reconfigure(HostedPartition)}
     * @param flushTables makes durable what is known of ages
     * @param executor runs rounds, which may touch disks
     */
    public RetentionTask(
            HostedPartitions hosted,
            Duties<CleanupDuty> cleanups,
            ClockAgreement agreed,
            LongFunction<CompletableFuture<?>> confirmMetadata,
            Predicate<HostedPartition> reconfigure,
            Runnable flushTables,
            Scheduler scheduler,
            Executor executor,
            Duration interval,
            Waits waits) {
        this.hosted = hosted;
        this.cleanups = cleanups;
        this.agreed = agreed;
        this.confirmMetadata = confirmMetadata;
        this.reconfigure = reconfigure;
        this.flushTables = flushTables;
        this.scheduler = scheduler;
        this.executor = executor;
        this.interval = interval;
        this.waits = waits;
    }

    public void start() {
        ticking = every(interval, this::cleanUp);
        checkpointing = every(CHECKPOINTS, all -> all.forEach(this::checkpoint));
        flushing = scheduler.every(FLUSH_INTERVAL, () -> executor.execute(flushTables));
    }

    public void stop() {
        ticking.cancel();
        flushing.cancel();
        checkpointing.cancel();
        executor.execute(flushTables); // leaders are handed over meanwhile
    }

    /** Rounds over the partitions that serve; one that takes longer lets the next ones out. */
    private Scheduler.Cancellable every(Duration time, Consumer<Stream<HostedPartition>> task) {
        AtomicBoolean running = new AtomicBoolean();
        return scheduler.every(time, () -> {
            if (running.compareAndSet(false, true)) {
                executor.execute(() -> {
                    try {
                        task.accept(hosted.all().stream().filter(HostedPartition::serving));
                    } finally {
                        running.set(false);
                    }
                });
            }
        });
    }

    private void checkpoint(HostedPartition partition) {
        try {
            waits.join(partition.checkpointBehindMuch(CHECKPOINT_TIMEOUT));
            if (partition.view().config().localRetention() != null) { // its disk may be waiting for the space
                waits.join(partition.checkpointAfterTrim(CHECKPOINT_TIMEOUT));
            }
        } catch (RuntimeException e) {
            LOG.info(
                    "no checkpoint taken, the next round tries again partition={} cause={}",
                    partition.name(),
                    e.toString());
        }
    }

    private void cleanUp(Stream<HostedPartition> serving) {
        List<HostedPartition> partitions = serving.toList();
        boolean confirmed = !partitions.isEmpty() && confirm(partitions);
        partitions.stream().filter(HostedPartition::serving).forEach(partition -> keep(partition, confirmed));
    }

    private boolean confirm(List<HostedPartition> partitions) {
        try {
            long storedVersion = partitions.stream()
                    .mapToLong(HostedPartition::storedMetadataVersion)
                    .max()
                    .orElse(0);
            waits.join(confirmMetadata.apply(storedVersion));
            if (suspended) {
                LOG.info("retention and compaction resumed");
            }
            suspended = false;
        } catch (RuntimeException e) {
            if (!suspended) {
                LOG.warn("retention and compaction wait for the controller cause={}", e.toString());
            }
            suspended = true;
        }
        return !suspended;
    }

    private void keep(HostedPartition partition, boolean confirmed) {
        try {
            boolean current = confirmed && reconfigure.test(partition);
            partition.settingsConfirmed(current);
            partition.retention().noteTime(agreed);
            if (current) {
                cleanups.find(partition.id()).ifPresent(duty -> {
                    duty.confirm();
                    cleanups.wake(partition.id());
                });
            }
            waits.join(partition.checkpointAfterTrim(CHECKPOINT_TIMEOUT));
        } catch (RuntimeException e) {
            LOG.warn("retention failed partition={} cause={}", partition.name(), e.toString());
        }
    }
}
