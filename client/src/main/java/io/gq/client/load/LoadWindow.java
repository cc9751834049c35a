package io.gq.client.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.gq.client.GqException;
import io.gq.client.internal.LoadCalls;
import io.gq.client.internal.LoadStream;
import io.gq.core.ErrorCode;
import io.gq.core.record.LoadedBatches;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadingPartition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a partition that are not yet acknowledged. After any failure it asks the leader where the log ends, and resends the
 * rest. Not thread-safe.
 */
final class LoadWindow {

    private static final int IN_FLIGHT_MAX = 4;

    private record Chunk(ByteBuffer batches, long endOffset) {}

    private final LoadCalls calls;
    private final LoadingPartition target;
    private final Deque<Chunk> chunks = new ArrayDeque<>();

    private @Nullable LoadStream stream;
    private long committedEnd;
    private long sentEnd;
    private boolean inDoubt;

    LoadWindow(LoadCalls calls, LoadingPartition target, long committedEnd) {
        this.calls = calls;
        this.target = target;
        this.committedEnd = committedEnd;
    }

    long committedEnd() {
        return committedEnd;
    }

    /** Sends batches that continue the earlier ones, and waits until there is room for more. */
    void add(ByteBuffer batches, long endOffset) {
        chunks.add(new Chunk(batches, endOffset));
        shrinkTo(IN_FLIGHT_MAX - 1);
    }

    void drain() {
        shrinkTo(0);
        LoadStream finished = stream;
        stream = null;
        if (finished != null) {
            finished.finish();
        }
    }

    void close() {
        LoadStream failed = stream;
        stream = null;
        if (failed != null) {
            inDoubt = true;
            failed.cancel();
        }
    }

    private void shrinkTo(int size) {
        boolean more = true;
        while (more) {
            // One acknowledgement per attempt, so that the timeout limits the time without progress.
            more = calls.retry(() -> {
                try {
                    return step(size);
                } catch (GqException e) {
                    close();
                    throw e;
                }
            });
        }
    }

    /** Returns whether more than {@code size} chunks remain. */
    private boolean step(int size) {
        if (inDoubt) {
            committed(calls.progress(target).getEndOffset());
            inDoubt = false;
        }
        committed(committedEnd); // another loader may have passed the new chunks
        if (chunks.isEmpty()) {
            return false;
        }
        if (stream == null) {
            stream = calls.stream(target);
            sentEnd = committedEnd;
        }
        for (Chunk chunk : chunks) {
            if (chunk.endOffset() > sentEnd) {
                stream.send(LoadRecordsRequest.newBuilder()
                        .setPartition(target)
                        .setExpectedEnd(sentEnd)
                        .setBatches(from(chunk.batches(), sentEnd))
                        .setEndOffset(chunk.endOffset())
                        .build());
                sentEnd = chunk.endOffset();
            }
        }
        if (chunks.size() > size) {
            committed(stream.awaitResponse(calls.attemptTimeout()));
        }
        return chunks.size() > size;
    }

    private void committed(long endOffset) {
        if (endOffset < committedEnd) {
            // Continuing would turn the lost records into a gap.
            throw new GqException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    LoadCalls.name(target) + " ends at offset " + endOffset + ", although offsets below " + committedEnd
                            + " were acknowledged. Start the load again to resume from there.");
        }
        committedEnd = endOffset;
        chunks.removeIf(chunk -> chunk.endOffset() <= endOffset);
    }

    private static ByteString from(ByteBuffer batches, long offset) {
        ByteBuffer rest = batches.duplicate();
        ByteString cut = ByteString.EMPTY;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            if (batch.baseOffset() >= offset) {
                break;
            }
            rest.position(rest.position() + batch.sizeInBytes());
            if (batch.nextOffset() > offset) {
                cut = UnsafeByteOperations.unsafeWrap(LoadedBatches.from(batch, offset));
            }
        }
        return cut.concat(UnsafeByteOperations.unsafeWrap(rest));
    }
}
