package io.gq.partition.log;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads what is committed, while the log is written, rolled, trimmed and compacted. Safe for use by many threads. */
public final class LogReader {

    private final SegmentedLog log;

    LogReader(SegmentedLog log) {
        this.log = log;
    }

    /**
     * Whole batches from the one that contains the offset on, up to the high watermark; at least one if there is one.
     *
     * @param bytesMax beyond the first batch
     * @throws BrokerException OFFSET_OUT_OF_RANGE below the log start or above the log end; STORAGE_ERROR, REPLICA_DAMAGED
     */
    public Slice read(long offset, int bytesMax) {
        return read(offset, bytesMax, ByteBuffer::allocate, 0);
    }

    /** @param inPlaceEnd only batches below this offset may stay in their file */
    public Slice read(long offset, int bytesMax, ReadSpace space, long inPlaceEnd) {
        long highWatermark = log.highWatermark(); // before the segments: they are at least as new then
        try {
            checkRange(offset);
            Slice slice = offset >= highWatermark
                    ? null
                    : stable(() -> readCommitted(offset, bytesMax, highWatermark, space, inPlaceEnd));
            checkRange(offset);
            return slice == null ? new Slice(ByteBuffer.allocate(0), offset, highWatermark, log.startOffset()) : slice;
        } catch (IOException e) {
            throw failed(offset, e);
        }
    }

    /** Whether {@link #read} is quick and needs no disk. */
    public boolean readsFromMemory(long offset) {
        if (offset >= log.highWatermark()) {
            return true;
        }
        List<LogSegment> segments = log.segments();
        return !segments.isEmpty() && segments.get(segments.size() - 1).isRecent(offset);
    }

    private interface Read<T extends @Nullable Object> {
        T run() throws IOException;
    }

    /** Repeats a read during which segments were replaced or removed, so that readers need no lock and no reference count. */
    private <T extends @Nullable Object> T stable(Read<T> read) throws IOException {
        while (true) {
            int rewrites = log.rewrites();
            try {
                T result = read.run();
                if (rewrites == log.rewrites()) {
                    return result;
                }
            } catch (IOException e) {
                if (rewrites == log.rewrites()) {
                    throw e;
                }
            }
        }
    }

    /** The bytes of the entries that end at or below the offset. */
    public long bytesBelow(long offset) {
        try {
            return stable(() -> {
                long bytes = 0;
                for (LogSegment segment : log.segments()) {
                    int rows = segment.rows();
                    int number = rows == 0 ? 0 : segment.index().firstEndingAfter(offset, rows);
                    if (number < rows) {
                        return bytes + segment.index().row(number).position();
                    }
                    bytes += segment.bytes();
                }
                return bytes;
            });
        } catch (IOException e) {
            throw failed(log.startOffset(), e);
        }
    }

    /** Reads and checks a batch that starts {@code position} bytes into the committed batch at the offset. */
    public RecordBatch readNested(long offset, int position, int length) {
        if (offset >= log.highWatermark()) {
            throw new BrokerException(ErrorCode.NOT_READY, "Offset " + offset + " is not readable yet.");
        }
        checkRange(offset);
        try {
            return stable(() -> {
                List<LogSegment> segments = log.segments();
                checkRange(offset);
                LogSegment segment = segments.get(floor(segments, offset));
                long at = positionOf(segment, offset) + position;
                ByteBuffer bytes = ByteBuffer.allocate(length);
                segment.file().read(bytes, at);
                RecordBatch batch = RecordBatch.at(bytes.flip(), 0);
                if (bytes.limit() < length || batch.sizeInBytes() != length || batch.computeCrc() != batch.crc()) {
                    throw BatchCursor.damaged(segment, at, "checksum is wrong");
                }
                return batch;
            });
        } catch (IOException e) {
            throw failed(offset, e);
        }
    }

    private static long positionOf(LogSegment segment, long offset) throws IOException {
        EntryRow row = segment.index().row(segment.index().firstEndingAfter(offset, segment.rows()));
        if (row.baseOffset() == offset) {
            return row.position();
        }
        BatchCursor cursor = new BatchCursor(segment, row, segment.bytes());
        cursor.seek(offset);
        return cursor.position();
    }

    private @Nullable Slice readCommitted(
            long offset, int bytesMax, long highWatermark, ReadSpace space, long inPlaceEnd) throws IOException {
        List<LogSegment> segments = log.segments();
        for (int i = floor(segments, offset); i < segments.size(); i++) {
            LogSegment segment = segments.get(i);
            int rows = segment.rows();
            long end = segment.bytes();
            int number = rows == 0 ? 0 : segment.index().firstEndingAfter(offset, rows);
            if (number == rows) {
                continue;
            }
            EntryRow row = segment.index().row(number);
            if (row.baseOffset() >= highWatermark) {
                return null;
            }
            BatchCursor cursor = new BatchCursor(segment, row, end);
            cursor.seek(offset);
            return readFrom(segment, cursor, bytesMax, highWatermark, space, inPlaceEnd);
        }
        return null;
    }

    private Slice readFrom(
            LogSegment segment, BatchCursor cursor, int bytesMax, long highWatermark, ReadSpace space, long inPlaceEnd)
            throws IOException {
        long position = cursor.position();
        // Recent batches are usually read on an event loop, and partly from memory.
        ReadSpace.OpenFiles files =
                cursor.offset() >= inPlaceEnd || segment.isRecent(cursor.offset()) ? null : space.files();
        InPlaceRead inPlace = files == null
                ? null
                : InPlaceRead.of(
                        segment, position, Math.min(highWatermark, inPlaceEnd), bytesMax, log.checked(), files);
        if (inPlace != null) {
            return new Slice(
                    ByteBuffer.allocate(0), inPlace.nextOffset(), highWatermark, log.startOffset(), inPlace.range());
        }
        long startMs = files == null ? 0 : files.nowMs();
        boolean checkCrc = log.config().checkCrcOnRead();
        ByteBuffer batches = cursor.read(highWatermark, bytesMax, checkCrc, space::buffer);
        if (files != null && checkCrc && batches.remaining() >= CheckedRanges.BYTES_MIN) {
            log.checked().add(segment, position, batches, startMs);
        }
        return new Slice(batches, cursor.offset(), highWatermark, log.startOffset());
    }

    /** The first committed record at or after the log start whose timestamp is at least {@code timestampMs}. */
    public Optional<TimestampOffset> find(long timestampMs) {
        long highWatermark = log.highWatermark();
        try {
            return stable(() -> find(timestampMs, highWatermark));
        } catch (IOException e) {
            throw failed(log.startOffset(), e);
        }
    }

    private Optional<TimestampOffset> find(long timestampMs, long highWatermark) throws IOException {
        for (LogSegment segment : fromStart()) {
            int rows = segment.rows();
            int number = rows == 0
                    ? 0
                    : Math.max(
                            segment.index().firstFromTimestamp(timestampMs, rows),
                            segment.index().firstEndingAfter(log.startOffset(), rows));
            if (number < rows) {
                BatchCursor cursor = new BatchCursor(segment, segment.index().row(number), segment.bytes());
                for (; !cursor.atEnd() && cursor.offset() < highWatermark; cursor.advance()) {
                    if (cursor.header().maxTimestamp() >= timestampMs) {
                        RecordBatch batch = RecordBatch.at(cursor.bytes(), 0);
                        Optional<TimestampOffset> found =
                                TimestampOffset.firstIn(batch, timestampMs, log.startOffset());
                        if (found.isPresent()) {
                            return found;
                        }
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Calls back with every committed batch that begins at or after the log start, whole, in order, its CRC checked.
     *
     * @throws BrokerException OFFSET_OUT_OF_RANGE if retention has deleted batches meanwhile
     */
    public void visit(Consumer<ByteBuffer> visitor) {
        LogCompaction.Pin pin = log.compaction().pin();
        long startOffset = log.startOffset();
        try (pin) {
            visitFrom(startOffset, log.highWatermark(), visitor);
        } catch (IOException e) {
            throw failed(startOffset, e);
        }
    }

    private void visitFrom(long startOffset, long highWatermark, Consumer<ByteBuffer> visitor) throws IOException {
        for (LogSegment segment : fromStart()) {
            int rows = segment.rows();
            int number = rows == 0 ? 0 : segment.index().firstEndingAfter(startOffset, rows);
            if (number < rows) {
                BatchCursor cursor = new BatchCursor(segment, segment.index().row(number), segment.bytes());
                for (; !cursor.atEnd() && cursor.offset() < highWatermark; cursor.advance()) {
                    if (cursor.offset() >= startOffset) {
                        visitor.accept(cursor.bytes());
                    }
                }
            }
        }
    }

    /** The payload of an entry that is written, checked against its checksum. */
    ByteBuffer payload(long term, long index) throws IOException {
        return stable(() -> findPayload(term, index));
    }

    private ByteBuffer findPayload(long term, long index) throws IOException {
        List<LogSegment> all = log.segments();
        for (int i = all.size() - 1; i >= 0; i--) {
            LogSegment segment = all.get(i);
            int rows = segment.rows();
            if (rows > 0 && segment.index().firstIndex() <= index) {
                int number = segment.index().firstFromIndex(index, rows);
                EntryRow row = number == rows ? null : segment.index().row(number);
                if (row != null && row.index() == index && row.term() == term) {
                    return payload(segment, row);
                }
                break;
            }
        }
        throw new IOException("no payload stored for (t:" + term + ", i:" + index + ")");
    }

    /** Reads and checks; a failed check is reported. */
    ByteBuffer payload(LogSegment segment, EntryRow row) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(row.length());
        segment.file().read(bytes, row.position());
        bytes.flip();
        if (bytes.limit() != row.length() || Crc.of(bytes) != row.payloadCrc()) {
            String what = "segment " + segment + ": payload of entry " + row.index() + " at " + row.position()
                    + ": checksum is wrong";
            log.damaged(what);
            throw new DamagedLogException(what);
        }
        return bytes;
    }

    /** Leaves out the segments below the start, whose files may be deleted at any moment. */
    private List<LogSegment> fromStart() {
        List<LogSegment> segments = log.segments();
        return segments.subList(floor(segments, log.startOffset()), segments.size());
    }

    private void checkRange(long offset) {
        long start = log.startOffset();
        long end = log.endOffset();
        if (offset < start || offset > end) {
            throw new BrokerException(
                    ErrorCode.OFFSET_OUT_OF_RANGE, "offset: " + offset + " (expected: " + start + " to " + end + ")");
        }
    }

    private BrokerException failed(long offset, IOException e) {
        checkRange(offset); // the segment may have been deleted underneath
        if (e instanceof DamagedLogException) {
            log.damaged(String.valueOf(e.getMessage()));
            return new BrokerException(ErrorCode.REPLICA_DAMAGED, String.valueOf(e.getMessage()), e);
        }
        return new BrokerException(ErrorCode.STORAGE_ERROR, "read at offset " + offset + ": " + e.getMessage(), e);
    }

    /** The last segment that begins at or below the offset; the first where none does. */
    static int floor(List<LogSegment> segments, long offset) {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).name().baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
