package io.gq.broker.service;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.NodeId;
import io.gq.core.TopicName;
import io.gq.core.backup.PauseGate;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordKeys;
import io.gq.core.record.Repeat;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.state.delay.TimedBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Appends to the partitions led here. */
public final class PartitionProduceService implements ProduceService {

    private final Router router;
    private final TenantStorage tenants;
    private final DiskRoom room;
    private final BooleanSupplier stopping;
    private final Delaying delaying;
    private final Scheduler scheduler;

    /**
     * What records need that are to wait.
     *
     *
     * @param time by which they wait
     */
    public record Delaying(
            Features features, Supplier<OptionalLong> time, Repeat.Calendar calendar, PauseGate pauseGate) {

        Optional<TimedBatch> look(ByteBuffer batch) {
            if (!RecordBatch.at(batch, batch.position()).asks()) {
                return Optional.empty();
            }
            if (!features.has(Feature.DELAYS)) {
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "broker headers, such as a delay, need a higher feature level; run"
                                + " gq-admin finalize-upgrade once every broker is upgraded");
            }
            Optional<TimedBatch> timed = TimedBatch.of(batch, time.get(), calendar);
            if (timed.isPresent() && timed.get().seals()) {
                checkSealing();
            }
            return timed;
        }

        private void checkSealing() {
            if (!features.has(Feature.JOB_BATCHES)) {
                throw new BrokerException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "Batches of jobs need feature level 4; run gq-admin finalize-upgrade once every broker is upgraded.");
            }
            if (pauseGate.isPaused()) {
                // The restore point could otherwise hold the completion job without all jobs of its batch.
                throw new BrokerException(ErrorCode.NOT_READY, "A backup is capturing a restore point; try again.");
            }
        }
    }

    /** See {@link PartitionAppender#appendInTransaction}. */
    public record Transaction(String id, Supplier<CompletableFuture<Long>> confirm) {}

    public PartitionProduceService(
            Router router,
            TenantStorage tenants,
            DiskRoom room,
            BooleanSupplier stopping,
            Delaying delaying,
            Scheduler scheduler) {
        this.router = router;
        this.tenants = tenants;
        this.room = room;
        this.stopping = stopping;
        this.delaying = delaying;
        this.scheduler = scheduler;
    }

    @Override
    public CompletableFuture<Produced> produce(
            Principal principal, TopicSpec topic, int partition, ByteBuffer batch, Duration timeout) {
        return produce(topic, partition, batch, timeout, null);
    }

    /** @param transaction null for a batch outside a transaction */
    public CompletableFuture<Produced> produce(
            TopicSpec topic, int partition, ByteBuffer batch, Duration timeout, @Nullable Transaction transaction) {
        HostedPartition replica;
        Optional<TimedBatch> timed;
        PartitionAppender appender;
        try {
            replica = router.leader(topic, partition);
            if (TopicName.isInternal(replica.name().topic())) {
                throw new BrokerException(
                        ErrorCode.INVALID_TOPIC,
                        "topic " + replica.name().topic() + " is internal; clients cannot produce to it");
            }
            Optional<String> noRoom = room.refusal(
                    replica.name(),
                    () -> Router.partition(router.topic(topic), partition).replicas());
            if (noRoom.isPresent()) {
                throw new BrokerException(ErrorCode.DISK_FULL, noRoom.get());
            }
            // The appender checks the size.
            if (transaction == null) {
                RecordBatches.checkProduced(batch, Integer.MAX_VALUE);
            } else {
                RecordBatches.checkTransactional(batch, Integer.MAX_VALUE);
            }
            boolean compacted = replica.view().config().compaction() != null;
            tenants.checkRoom(replica.name().topic(), compacted, RecordBatch.at(batch, batch.position()));
            if (compacted) {
                RecordKeys.require(
                        RecordBatch.at(batch, batch.position()), replica.name().topic());
            }
            timed = delaying.look(batch);
            if (transaction != null) {
                checkSupportedInTransaction(replica, timed.isPresent());
            }
            appender = replica.appender();
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(stopping.getAsBoolean() ? stoppingInstead(e) : e);
        }
        CompletableFuture<Produced> produced = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.after(
                timeout, () -> produced.completeExceptionally(late(replica, topic, partition, timeout)));
        int bytes = batch.remaining();
        CompletableFuture<Appended> appending = transaction != null
                ? appender.appendInTransaction(batch, transaction.id(), transaction.confirm())
                : timed.map(t -> appender.append(t, batch)).orElseGet(() -> appender.append(batch));
        CompletableFuture<?> unused = appending.whenComplete((appended, failure) -> {
            timer.cancel();
            if (failure != null) {
                produced.completeExceptionally(ErrorMapping.toBrokerException(failure));
            } else {
                replica.traffic().produced(bytes);
                produced.complete(new Produced(
                        appended.baseOffset(),
                        appended.term(),
                        appended.logAppendTimeMs(),
                        replica.view().logStartOffset(),
                        appended.duplicate(),
                        appended.known()));
            }
        });
        return produced;
    }

    private static void checkSupportedInTransaction(HostedPartition replica, boolean delayed) {
        if (delayed) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_IN_TRANSACTION,
                    "A transaction cannot include delayed or recurring records. Send them outside the transaction.");
        }
        if (replica.view().config().deduplicationMs() > 0) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_IN_TRANSACTION,
                    "Topic '" + replica.name().topic()
                            + "' deduplicates records, so an aborted record would suppress its retry."
                            + " Use a topic that has neither deduplication nor a job queue.");
        }
    }

    private BrokerException late(HostedPartition replica, TopicSpec topic, int partition, Duration timeout) {
        List<NodeId> missing = router.missing(Router.partition(router.topic(topic), partition));
        return new BrokerException(
                ErrorCode.TIMEOUT,
                "the write to " + replica.name() + " was not committed by a majority within " + timeout.toMillis()
                        + " ms; replicas missing: " + (missing.isEmpty() ? "none" : "nodes " + missing));
    }

    private static BrokerException stoppingInstead(BrokerException e) {
        return e.code().retriable() && e.code() != ErrorCode.NOT_LEADER
                ? new BrokerException(ErrorCode.SHUTTING_DOWN, e.getMessage(), e)
                : e;
    }
}
