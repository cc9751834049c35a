package io.gq.client.consumer;

import io.gq.client.GqException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a consumer keeps waiting for evicted records, which its polls cannot tell from an idle topic. Not thread-safe. */
final class StoreWaitLog {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWaitLog.class);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private boolean warned;
    private long warnedNs;

    void waits(PartitionFetch partition, GqException reason, long nowNs) {
        if (partition.awaitedOffset != partition.fetchOffset) {
            partition.awaitedOffset = partition.fetchOffset;
            partition.awaitedSinceNanos = nowNs;
        }
        if (nowNs - partition.awaitedSinceNanos >= PATIENCE_NS && (!warned || nowNs - warnedNs >= INTERVAL_NS)) {
            warned = true;
            warnedNs = nowNs;
            LOG.warn(
                    "waiting for the object store partition={} offset={} cause={}",
                    partition.topicPartition,
                    partition.fetchOffset,
                    reason.getMessage());
        }
    }
}
