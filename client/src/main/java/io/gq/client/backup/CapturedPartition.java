package io.gq.client.backup;

import com.google.protobuf.ByteString;
import io.gq.client.internal.BackupSession;
import io.gq.proto.v1.BackupRows;
import io.gq.proto.v1.CapturedPartitionInfo;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One partition of a {@link RestorePoint}. This class is thread-safe. */
public final class CapturedPartition {

    /**
     * The partition's position and offsets at the restore point.
     *
     * @param group its Raft group, whose id is never reused
     * @param term and {@code index}: the last applied entry
     * @param timestampMs the time of that entry
     * @param stableOffset the last stable offset
     * @param endOffset the high watermark
     * @param cleanTo batches below it may have been compacted
     * @param tombstonesRemovedTo a copy that ends below it may hold values whose tombstones the partition no longer has
     * @param storedBytes the size of its log on the broker
     */
    public record State(
            String group,
            long term,
            long index,
            long timestampMs,
            long startOffset,
            long stableOffset,
            long endOffset,
            long cleanTo,
            long tombstonesRemovedTo,
            long storedBytes) {}

    private final BackupSession session;
    private final State state;

    CapturedPartition(BackupSession session, CapturedPartitionInfo info) {
        this.session = session;
        this.state = new State(
                info.getGroupId(),
                info.getTerm(),
                info.getIndex(),
                info.getTimestampMs(),
                info.getStartOffset(),
                info.getStableOffset(),
                info.getEndOffset(),
                info.getCleanTo(),
                info.getTombstonesRemovedTo(),
                info.getStoredBytes());
    }

    public State state() {
        return state;
    }

    /**
     * Reads up to about 2 MB of whole batches, starting with the one that contains {@code from}. Batches of aborted and open transactions
     * are empty.
     *
     * @param to exclusive, and above {@code from}
     */
    public ByteBuffer readRecords(long from, long to) {
        return session.records(state.group(), from, to).getContent().asReadOnlyByteBuffer();
    }

    /** Reads the state of queues, jobs, delays, half messages and routes, in pieces of whole rows. */
    public void readRows(RestorePoint.Sink<ByteBuffer> sink) throws IOException {
        ByteString from = ByteString.EMPTY;
        do {
            BackupRows page = session.rows(state.group(), from);
            sink.accept(page.getRows().asReadOnlyByteBuffer());
            from = page.getNextKey();
        } while (!from.isEmpty());
    }

    /** Lets the broker delete the partition's expired files again. Does not wait. */
    public void release() {
        // If this call is lost, closing the restore point releases the partition.
        var unused = session.release(state.group());
    }
}
