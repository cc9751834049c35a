package io.gq.partition.leader.append;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.RecordIds;
import java.util.ArrayList;
import java.util.List;

/** Describes the identities and skipped offsets of an entry's batches, in the form of either feature level. */
final class EntryIds {

    private EntryIds() {}

    static IdChanges changes(List<WaitingBatch> batches) {
        List<IdChanges.Placed> placed = new ArrayList<>();
        List<IdChanges.Skipped> skipped = new ArrayList<>();
        int offset = 0;
        for (WaitingBatch batch : batches) {
            if (batch.content() != null) {
                placed.add(new IdChanges.Placed(
                        offset,
                        batch.isDeadLetter() ? IdChanges.Kind.DEAD_LETTER : IdChanges.Kind.WINDOWED,
                        batch.content()));
            }
            for (RecordIds.Id id : batch.ids()) {
                boolean replaces = id.mode() == RecordIds.Mode.REPLACE || id.mode() == RecordIds.Mode.REDRIVE;
                placed.add(new IdChanges.Placed(
                        offset + (int) id.offset(),
                        replaces ? IdChanges.Kind.REPLACING : IdChanges.Kind.WINDOWED,
                        id.content()));
            }
            if (batch.isEmptied() || batch.redrive() != null || batch.isSkippedByQueues()) {
                skipped.add(
                        new IdChanges.Skipped(offset, offset + batch.offsets(), batch.isEmptied(), batch.redrive()));
            } else {
                addSkipped(batch, offset, skipped);
            }
            offset += batch.offsets();
        }
        return new IdChanges(placed, skipped);
    }

    /** Adds the duplicates and, between them, the offsets of control batches. */
    private static void addSkipped(WaitingBatch batch, int baseOffset, List<IdChanges.Skipped> skipped) {
        List<Long> duplicates = batch.repeats();
        int seen = 0;
        int from = baseOffset;
        for (RecordBatch part : RecordBatches.in(batch.bytes())) {
            int end = from + part.lastOffsetDelta() + 1;
            while (seen < duplicates.size() && baseOffset + duplicates.get(seen) < end) {
                int duplicate = baseOffset + duplicates.get(seen++).intValue();
                if (part.control()) {
                    add(from, duplicate, false, skipped);
                }
                from = duplicate + 1;
                add(duplicate, from, true, skipped);
            }
            if (part.control()) {
                add(from, end, false, skipped);
            }
            from = end;
        }
    }

    private static void add(int from, int to, boolean duplicate, List<IdChanges.Skipped> skipped) {
        IdChanges.Skipped last = skipped.isEmpty() ? null : skipped.get(skipped.size() - 1);
        if (last != null && last.to() == from && last.duplicate() == duplicate && last.redrive() == null) {
            skipped.set(skipped.size() - 1, new IdChanges.Skipped(last.from(), to, duplicate, null));
        } else if (from < to) {
            skipped.add(new IdChanges.Skipped(from, to, duplicate, null));
        }
    }

    static List<Contents.Placed> level2Contents(List<WaitingBatch> batches) {
        List<Contents.Placed> contents = new ArrayList<>();
        for (WaitingBatch batch : batches) {
            long offset = batch.placedAt();
            if (batch.content() != null) {
                contents.add(new Contents.Placed(offset, batch.content()));
            }
            batch.ids().forEach(id -> contents.add(new Contents.Placed(offset + id.offset(), id.level2Content())));
            if (!batch.isEmptied()) {
                batch.repeats()
                        .forEach(repeated -> contents.add(new Contents.Placed(offset + repeated, Content.REPEATED)));
            }
        }
        return contents;
    }
}
