package io.gq.cli.restore;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.ObjectRef;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.nio.ByteBuffer;

/** Checks that the content of a data object is well-formed, and agrees with its extent. */
final class ObjectChecks {

    private ObjectChecks() {}

    static void checkRecords(BackupExtent records, ByteBuffer content) throws CorruptBackupException {
        String name = records.object().name();
        long next = records.firstOffset();
        int bytes = 0;
        try {
            for (RecordBatch batch : RecordBatches.in(content)) {
                batch.validate(ObjectRef.BYTES_MAX);
                if (batch.baseOffset() != next) {
                    throw new CorruptBackupException(
                            name, "has a batch at offset " + batch.baseOffset() + " instead of " + next);
                }
                next = batch.nextOffset();
                bytes += batch.sizeInBytes();
            }
        } catch (CorruptBatchException e) {
            throw new CorruptBackupException(name, "has an invalid batch at offset " + next);
        }
        if (next != records.endOffset() || bytes != records.object().bytes()) {
            throw new CorruptBackupException(name, "does not end at offset " + records.endOffset());
        }
    }

    /** Keys and values alternate, each after its length. */
    static void checkRows(BackupExtent rows, ByteBuffer content) throws CorruptBackupException {
        for (int field = 0; content.hasRemaining() || field % 2 == 1; field++) {
            int length = content.remaining() < Integer.BYTES ? -1 : content.getInt();
            if (length < 0 || length > content.remaining()) {
                throw new CorruptBackupException(rows.object().name(), "has an incomplete row");
            }
            content.position(content.position() + length);
        }
    }
}
