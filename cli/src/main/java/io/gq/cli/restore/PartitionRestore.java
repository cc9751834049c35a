package io.gq.cli.restore;

import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.support.Parallel;
import io.gq.client.load.PartitionLoader;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Loads a partition's records and then its tables, from where an earlier run stopped. It reads one object ahead, so it holds two at most.
 *
 * @param topicIds the new id for each id in the backup
 * @param progress receives the size of each object that is done
 */
record PartitionRestore(
        BackupReader reader, ExecutorService readAhead, Map<UUID, UUID> topicIds, LongConsumer progress) {

    void load(RestorePlan.Partition partition, PartitionLoader loader) throws IOException {
        if (loader.complete()) {
            progress.accept(partition.bytes());
            return;
        }
        long resumeAt = loader.endOffset();
        List<BackupExtent> missing = reader.splitAt(partition.records(), resumeAt).stream()
                .filter(records -> Math.min(records.endOffset(), partition.endOffset()) > resumeAt)
                .toList();
        progress.accept(BackupExtent.dataBytes(partition.records()) - BackupExtent.dataBytes(missing));
        try {
            long startOffset = partition.saved().startOffset();
            for (Iterator<ByteBuffer> objects = new Prefetcher(missing, UnaryOperator.identity());
                    objects.hasNext(); ) {
                append(objects.next(), startOffset, partition.endOffset(), loader::append);
            }
            loader.skipTo(partition.endOffset());
            loader.advanceStart(startOffset);
            if (partition.withTables()) {
                UnaryOperator<ByteBuffer> filter = partition.renamed() ? RouteRows::without : UnaryOperator.identity();
                loader.loadTables(new Prefetcher(partition.rows(), filter), topicIds);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Passes on the batches with offsets in the range, and cuts the last at its end. The first may begin before it. */
    static void append(ByteBuffer batches, long startOffset, long endOffset, Consumer<ByteBuffer> loader) {
        for (RecordBatch batch : RecordBatches.in(batches)) {
            if (batch.nextOffset() > startOffset && batch.baseOffset() < endOffset) {
                ByteBuffer bytes =
                        batch.nextOffset() <= endOffset ? batch.bytes() : BatchThinning.below(batch, endOffset);
                if (bytes != null) {
                    loader.accept(bytes);
                }
            }
        }
    }

    private final class Prefetcher implements Iterator<ByteBuffer> {
        private final BackupExtentCursor extents;
        private final UnaryOperator<ByteBuffer> filter;
        private @Nullable Future<ByteBuffer> next;

        Prefetcher(List<BackupExtent> extents, UnaryOperator<ByteBuffer> filter) throws IOException {
            this.extents = new BackupExtentCursor(reader, extents);
            this.filter = filter;
            this.next = start();
        }

        private @Nullable Future<ByteBuffer> start() throws IOException {
            BackupExtent extent = extents.nextData();
            return extent == null ? null : readAhead.submit(() -> ByteBuffer.wrap(reader.read(extent.object())));
        }

        @Override
        public boolean hasNext() {
            return next != null;
        }

        @Override
        public ByteBuffer next() {
            if (next == null) {
                throw new NoSuchElementException();
            }
            try {
                ByteBuffer content = Parallel.result(next);
                next = start();
                progress.accept(content.remaining());
                return filter.apply(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
