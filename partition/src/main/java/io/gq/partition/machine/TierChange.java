package io.gq.partition.machine;

import io.gq.core.ErrorCode;
import io.gq.core.replication.Outcome;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.state.tier.ExtentTable;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;

/** Applies one {@link PartitionCommand.Tier}. The caller holds the monitor of the rows. */
record TierChange(PartitionTables tables, SegmentedLog log, long committedOffset) {

    /** @param term of the entry */
    Outcome apply(TierCommand command, long term) {
        ExtentTable catalogue = tables.extents();
        long logStart = catalogue.logStart(log.startOffset());
        if (command instanceof TierCommand.Uploaded uploaded) {
            return add(uploaded.extent(), term, logStart);
        }
        if (command instanceof TierCommand.Replaced replaced) {
            return replace(replaced, term, logStart);
        }
        if (command instanceof TierCommand.Evict evict) {
            long limit = Math.min(catalogue.uploadedEnd(), tables.evictionHold(log.startOffset(), true));
            long localStart = Math.min(evict.offset(), limit);
            if (localStart > log.startOffset()) {
                catalogue.beforeEviction(logStart);
                log.trim(localStart);
            }
        } else {
            catalogue.drop(Math.min(((TierCommand.Deleted) command).offset(), logStart));
        }
        return Outcome.DONE;
    }

    private Outcome replace(TierCommand.Replaced command, long term, long logStart) {
        ExtentTable catalogue = tables.extents();
        ExtentName name = command.extent().name();
        return catalogue.contains(name)
                        || (name.term() == term && catalogue.replace(command.damaged(), command.extent(), logStart))
                ? Outcome.DONE
                : Outcome.rejected(
                        ErrorCode.NOT_READY,
                        "Extent " + name + " does not replace " + command.damaged() + " in this term.");
    }

    private Outcome add(Extent extent, long term, long logStart) {
        ExtentTable catalogue = tables.extents();
        if (catalogue.contains(extent.name())) {
            return Outcome.DONE;
        }
        // A later leader may delete what an earlier term has uploaded and not catalogued.
        if (extent.name().term() != term
                || extent.endOffset() > committedOffset
                || !catalogue.isContinuedBy(extent, logStart)) {
            return Outcome.rejected(
                    ErrorCode.NOT_READY, "Extent " + extent.name() + " does not continue the catalogue in this term.");
        }
        catalogue.add(extent);
        return Outcome.DONE;
    }
}
