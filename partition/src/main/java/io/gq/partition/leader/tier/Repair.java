package io.gq.partition.leader.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.TieredLog;
import io.gq.partition.tier.Extent;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads the local records of {@linkplain TieredLog#suspect damaged objects} again, for one term. Its steps must not overlap. */
record Repair(PartitionStateMachine machine, Uploader uploader, Executor executor) {

    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);

    /** Returns null if there is nothing to repair. */
    @Nullable
    CompletableFuture<?> step() {
        return uploader.hasUnfinishedUpload()
                ? uploader.finish()
                : machine.tiers().firstSuspect().map(this::repair).orElse(null);
    }

    private CompletableFuture<?> repair(Extent extent) {
        return CompletableFuture.supplyAsync(() -> damage(extent), executor)
                .thenCompose(damage -> damage.map(sentence -> replace(extent, sentence))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .thenRun(() -> machine.tiers().clearSuspect(extent));
    }

    /** The object may have been restored, replaced or passed by retention since it was reported. */
    private Optional<String> damage(Extent extent) {
        TieredLog log = machine.tiers();
        return extent.endOffset() > machine.localStartOffset()
                        && log.catalogue().from(extent.firstOffset(), 1).contains(extent)
                ? log.objects().damageAnywhere(extent)
                : Optional.empty();
    }

    private CompletableFuture<Void> replace(Extent extent, String damage) {
        if (!machine.features().has(Feature.MARKER_RENEWAL)) {
            throw new BrokerException(
                    ErrorCode.STORAGE_ERROR,
                    damage + " Its records stay on the disks. Restore the object, or run gq-admin finalize-upgrade"
                            + " so that they are uploaded again.");
        }
        LOG.warn(
                "uploading the local records of a damaged object again group={} cause=\"{}\"", machine.group(), damage);
        return uploader.replace(extent);
    }
}
