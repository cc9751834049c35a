package io.gq.cli.backup;

import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.ObjectRef;
import io.gq.client.backup.RestorePoint;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the data objects of one restore point. Thread-safe. */
final class ObjectWriter {

    private final ObjectStore store;
    private final ExecutorService uploads;
    private final long sequence;
    private final String id;
    private final PointWriter.Settings settings;
    private final AtomicLong named = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    /** @param id random, in hexadecimal */
    ObjectWriter(ObjectStore store, ExecutorService uploads, long sequence, String id, PointWriter.Settings settings) {
        this.store = store;
        this.uploads = uploads;
        this.sequence = sequence;
        this.id = id;
        this.settings = settings;
    }

    /** Returns the size of the objects that are stored. */
    long bytesWritten() {
        return bytes.get();
    }

    int objectBytes() {
        return settings.objectBytes();
    }

    Series series(String kind) {
        return new Series(kind);
    }

    /** Continues a list of extents, whose pages become objects of this restore point. */
    BackupExtentWriter extend(List<BackupExtent> extents) {
        return new BackupExtentWriter(content -> put("page", content), settings.extents(), extents);
    }

    private ObjectRef put(String kind, ByteBuffer content) throws IOException {
        ObjectRef object = ObjectRef.of(BackupLayout.data(sequence, id, named.incrementAndGet(), kind), content);
        store.put(object.name(), content);
        bytes.addAndGet(object.bytes());
        return object;
    }

    interface Pieces {
        void writeTo(RestorePoint.Sink<ByteBuffer> sink) throws IOException;
    }

    /** Stores pieces that must each stay in one object, and returns once all objects are durable and reported in order. */
    void write(String kind, Pieces pieces, IoConsumer<ObjectRef> onStored) throws IOException {
        Series series = series(kind);
        pieces.writeTo(piece -> {
            if (series.fill(piece)) {
                series.cut(onStored);
            }
        });
        series.cut(onStored);
        series.awaitUploads();
    }

    /** Consecutive objects of one kind. One is uploaded while the next is filled, which bounds the memory. Not thread-safe. */
    final class Series {

        private final String kind;
        private final List<ByteBuffer> pieces = new ArrayList<>();
        private int filled;
        private Future<?> upload = CompletableFuture.completedFuture(null);

        private Series(String kind) {
            this.kind = kind;
        }

        /** Adds a piece that must stay in one object, and returns whether that object is now full. */
        boolean fill(ByteBuffer piece) {
            pieces.add(piece);
            filled += piece.remaining();
            return filled >= objectBytes();
        }

        /** Starts to upload what was filled, if anything. The listener runs once the object is durable, in the order of the objects. */
        void cut(IoConsumer<ObjectRef> onStored) throws IOException {
            if (filled == 0) {
                return;
            }
            ByteBuffer content = ByteBuffer.allocate(filled);
            pieces.forEach(content::put);
            pieces.clear();
            filled = 0;
            await(upload);
            upload = uploads.submit(() -> {
                onStored.accept(put(kind, content.flip()));
                return null;
            });
        }

        void awaitUploads() throws IOException {
            await(upload);
        }
    }

    /** Waits for a task, and throws what it threw. */
    static <T> T await(Future<T> task) throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The backup was interrupted.");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
