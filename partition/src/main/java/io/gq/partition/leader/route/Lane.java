package io.gq.partition.leader.route;

import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.route.RouteId;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.route.RouteMark;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The batches of one round for one target partition, in source order. Not thread-safe. */
final class Lane {
    private static final int BATCH_BYTES_MAX = 1 << 20;
    /** The id of every record may become part of the target's command, whose size is limited. */
    private static final int BATCH_RECORDS_MAX = RecordIds.MAX / 2;

    private final RouteId route;
    private final int sourcePartition;
    private final TopicPartition target;
    private final int batchBytesMax;
    private final long mark;
    private final List<Forward> forwards = new ArrayList<>();
    private int expectedBytes;
    private @Nullable RecordBatchBuilder builder;
    private long fromOffset;
    private long nextOffset;

    /** @param mark the partition is known to have its records below this source offset */
    Lane(RouteId route, int sourcePartition, TopicPartition target, int batchBytesMax, long mark, int expectedBytes) {
        this.route = route;
        this.sourcePartition = sourcePartition;
        this.target = target;
        this.batchBytesMax = Math.min(batchBytesMax, BATCH_BYTES_MAX);
        this.mark = mark;
        this.expectedBytes = expectedBytes;
    }

    /** Adds a record that still has its source offset, unless the partition has it. Returns the uncompressed bytes added. */
    int add(Record record, Compression codec) {
        if (record.offset() < Math.max(mark, nextOffset)) {
            return 0;
        }
        if (builder != null
                && (builder.recordsCount() == BATCH_RECORDS_MAX
                        || !builder.hasRoomFor(record.key(), record.value(), record.headers(), batchBytesMax))) {
            seal();
        }
        if (builder == null) {
            builder = new RecordBatchBuilder(codec, Math.min(expectedBytes, batchBytesMax));
            fromOffset = record.offset();
        }
        int before = builder.isEmpty() ? 0 : builder.sizeInBytes();
        builder.append(record.timestampMs(), record.key(), record.value(), record.headers());
        nextOffset = record.offset() + 1;
        int after = builder.sizeInBytes();
        if (after > batchBytesMax) {
            // A record that fits only when compressed can take 64 MB, in the lane of every target.
            seal();
        }
        return after - before;
    }

    List<Forward> finish() {
        seal();
        return forwards;
    }

    private void seal() {
        if (builder != null) {
            expectedBytes = builder.sizeInBytes();
            forwards.add(new Forward(
                    target, fromOffset, new RouteMark(route, sourcePartition, nextOffset), trimmed(builder.build())));
            builder = null;
        }
    }

    /** The array of a compressed batch is sized by its uncompressed records. */
    private static ByteBuffer trimmed(ByteBuffer batch) {
        return batch.array().length - batch.arrayOffset() <= 2 * batch.remaining()
                ? batch
                : ByteBuffer.allocate(batch.remaining()).put(batch).flip();
    }
}
