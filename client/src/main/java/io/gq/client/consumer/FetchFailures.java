package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.PartitionView;
import io.gq.core.ErrorCode;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.FetchService.At;
import io.gq.proto.v1.FetchedPartition;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of a partition that could not be read: it is tried again later or elsewhere, sought anew, or fails until a seek. Guarded by the
 * {@link Fetcher}'s monitor.
 */
final class FetchFailures {

    private static final Logger LOG = LoggerFactory.getLogger(FetchFailures.class);
    private static final int CORRUPTIONS_MAX = 3;

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final Runnable pump;
    private final Runnable failed;
    private final StoreWaitLog storeWaits = new StoreWaitLog();

    /**
     * @param pump sends what can be sent by then; called without the monitor
     * @param failed wakes the consumer; called with the monitor
     */
    FetchFailures(ClientRuntime runtime, ConsumerConfig config, Runnable pump, Runnable failed) {
        this.runtime = runtime;
        this.config = config;
        this.pump = pump;
        this.failed = failed;
    }

    /** The node answered with an error. */
    void refused(PartitionFetch partition, int node, FetchedPartition answer) {
        GqException reason = Errors.fromWire(answer.getError());
        if (answer.getError().hasLeader()) {
            runtime.metadata().hint(partition.topicPartition, answer.getError().getLeader());
        }
        if (partition.isProbing() && isUnprovable(partition.continuity.probeOffset(), reason, answer)) {
            partition.continuity.endProbe();
        } else if (reason.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            outOfRange(partition, node, reason, answer.getLogStartOffset());
        } else if (isStoreFailure(partition.fetchOffset, reason, answer)) {
            if (reason.code() == ErrorCode.STORAGE_ERROR && ++partition.corruptions >= CORRUPTIONS_MAX) {
                partition.unreadable = reason; // the object is missing or corrupt, and all replicas share it
            }
            storeWaits.waits(partition, reason, now());
            trouble(partition, reason);
        } else if (reason.retriable()
                || reason.outcomeUnknown()
                || reason.code().kind() == ErrorCode.Kind.NOT_FOUND) {
            trouble(partition, reason);
        } else {
            fail(partition, reason);
        }
    }

    /**
     * Only the leader is believed: a follower may lag. What to do about records that retention has passed was decided by whoever made the
     * consumer; an offset beyond the end is a mistake, or records are gone, and to read on elsewhere would hide that.
     */
    private void outOfRange(PartitionFetch partition, int node, GqException reason, long logStartOffset) {
        int leader = runtime.metadata()
                .view()
                .partition(partition.topicPartition)
                .map(PartitionView::leader)
                .orElse(0);
        boolean rangeUnknown = logStartOffset < 0; // records were trimmed while they were read
        if (rangeUnknown || (node != leader && leader != 0)) {
            trouble(partition, reason);
        } else if (partition.bufferedBytes > 0) {
            partition.notBeforeNanos = now() + partition.backoff.nextNanos(); // what is here is read first
            wakeLater(partition);
        } else if (partition.fetchOffset >= logStartOffset && partition.continuity.hasRead()) {
            fail(partition, lostRecords(partition));
        } else if (config.reset() == OffsetReset.FAIL || partition.fetchOffset >= logStartOffset) {
            fail(partition, reason);
        } else {
            LOG.warn(
                    "offset out of range partition={} offset={} resetTo={}",
                    partition.topicPartition,
                    partition.fetchOffset,
                    config.reset());
            partition.seek(-1, config.reset() == OffsetReset.EARLIEST ? new At.Earliest() : new At.Latest());
        }
    }

    /** Fails the partition if the response to a probe shows that the position belongs to records that the cluster has lost. */
    void probed(PartitionFetch partition, FetchedPartition answer) {
        if (answer.getBatches().isEmpty()) {
            if (answer.getNextOffset() > partition.continuity.probeOffset()) {
                partition.continuity.endProbe();
            }
            return;
        }
        try {
            if (!partition.continuity.probed(
                    RecordBatch.at(answer.getBatches().asReadOnlyByteBuffer().slice(), 0))) {
                fail(partition, lostRecords(partition));
            }
        } catch (CorruptBatchException e) {
            partition.continuity.endProbe();
        }
    }

    /** Whether the probed batch was deleted, or is in an object store that fails, which must not keep a consumer from local records. */
    private static boolean isUnprovable(long offset, GqException reason, FetchedPartition answer) {
        return reason.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                ? offset < answer.getLogStartOffset()
                : isStoreFailure(offset, reason, answer);
    }

    /** With STORAGE_ERROR or NOT_READY, a response has the partition's offsets only if it was the object store that failed. */
    private static boolean isStoreFailure(long offset, GqException reason, FetchedPartition answer) {
        return (reason.code() == ErrorCode.STORAGE_ERROR || reason.code() == ErrorCode.NOT_READY)
                && offset < answer.getHighWatermark();
    }

    private static GqException lostRecords(PartitionFetch partition) {
        return new GqException(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "The cluster has lost records of " + partition.topicPartition + " before offset "
                        + partition.fetchOffset
                        + ", and new records reuse their offsets. Seek to an earlier offset or time, not to the end."
                        + " In a group, restart the consumer to continue from the committed offsets.");
    }

    /** Whether another cluster has responded and no broker of this one does. One wrong address is no reason to stop reading. */
    boolean isClusterReplaced(GqException reason) {
        return reason.code() == ErrorCode.CLUSTER_MISMATCH
                && runtime.metadata().view().brokers().values().stream().noneMatch(runtime.connections()::promising);
    }

    /** What was read is damaged: all from where the consumer is comes again, from another replica where there is one. */
    void damaged(PartitionFetch partition, GqException reason) {
        int corruptions = partition.corruptions + 1;
        LOG.warn(
                "damaged batch partition={} offset={} tries={} reason={}",
                partition.topicPartition,
                partition.position,
                corruptions,
                reason.getMessage());
        partition.seek(partition.position, null);
        partition.bufferedBytes = 0;
        partition.corruptions = corruptions;
        if (corruptions >= CORRUPTIONS_MAX) {
            fail(partition, reason);
        } else {
            trouble(partition, reason);
        }
    }

    /** The consumer is told at each poll, until a seek. */
    void fail(PartitionFetch partition, GqException reason) {
        partition.failure = reason.code() == ErrorCode.UNAUTHORIZED ? withAdviceToSeek(reason) : reason;
        failed.run();
    }

    private static GqException withAdviceToSeek(GqException denial) {
        return new GqException(
                denial.code(),
                denial.getMessage() + " (once that is allowed, seek or restart the consumer to continue)",
                denial.retriable(),
                denial.outcomeUnknown(),
                denial.hint(),
                denial.retryAfter(),
                denial);
    }

    /** May pass: another replica is asked, after a while. */
    void trouble(PartitionFetch partition, GqException reason) {
        LOG.debug(
                "fetch trouble partition={} code={} reason={}",
                partition.topicPartition,
                reason.code(),
                reason.getMessage());
        if (reason.code() == ErrorCode.THROTTLED && !reason.retryAfter().isZero()) {
            // The replica is healthy, and has said when to return.
            partition.notBeforeNanos = now() + reason.retryAfter().toNanos();
            wakeLater(partition);
            return;
        }
        partition.turnAway(now());
        long wait = Math.max(partition.backoff.nextNanos(), reason.retryAfter().toNanos());
        partition.notBeforeNanos = now() + wait;
        runtime.metadata().requestRefresh();
        wakeLater(partition);
    }

    private void wakeLater(PartitionFetch partition) {
        long wait = Math.max(1_000_000, partition.notBeforeNanos - now());
        runtime.loop().after(Duration.ofNanos(wait), pump);
    }

    private long now() {
        return runtime.outside().nanoTime().getAsLong();
    }
}
