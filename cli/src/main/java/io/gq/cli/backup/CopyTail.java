package io.gq.cli.backup;

import io.gq.cli.store.format.BackupExtent;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Compares the end of a partition's stored copy with the broker's log. After a return to copied disks, terms and offsets repeat with other
 * records, so only the content shows whether the copy can be continued.
 */
final class CopyTail {

    /** Reads whole batches from the broker, starting with the one that contains {@code from}. */
    interface Log {
        ByteBuffer read(long from, long to);
    }

    private enum Match {
        DIFFERENT,
        /** Transaction markers and emptied batches can be equal in every history. */
        WITHOUT_RECORDS,
        WITH_RECORDS
    }

    private CopyTail() {}

    /**
     * Returns whether the broker has exactly the bytes of the last object that holds a record, and of those after it. An object that
     * retention or compaction has changed proves nothing, and counts as different.
     */
    static boolean matches(List<BackupExtent> copy, long logStart, Log log) {
        for (int i = copy.size() - 1; i >= 0; i--) {
            BackupExtent extent = copy.get(i);
            Match match =
                    extent.holdsPage() || extent.firstOffset() < logStart ? Match.DIFFERENT : compare(extent, log);
            if (match != Match.WITHOUT_RECORDS) {
                return match == Match.WITH_RECORDS;
            }
        }
        return true;
    }

    private static Match compare(BackupExtent object, Log log) {
        CRC32C crc = new CRC32C();
        long bytes = 0;
        boolean hasRecords = false;
        for (long next = object.firstOffset(); next < object.endOffset(); ) {
            long from = next;
            for (RecordBatch batch : RecordBatches.in(log.read(from, object.endOffset()))) {
                crc.update(batch.bytes());
                bytes += batch.sizeInBytes();
                hasRecords |= batch.recordsCount() > 0;
                next = batch.nextOffset();
            }
            if (next <= from || bytes > object.dataBytes()) {
                return Match.DIFFERENT;
            }
        }
        if (bytes != object.dataBytes() || crc.getValue() != object.object().crc32c()) {
            return Match.DIFFERENT;
        }
        return hasRecords ? Match.WITH_RECORDS : Match.WITHOUT_RECORDS;
    }
}
