package io.gq.cli.backup;

import io.gq.cli.backup.format.BackupLayout;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.store.ObjectStore;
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
import java.util.function.Consumer;

/** Writes the data objects of one restore point. Thread-safe. */
final class ObjectWriter {

    private final ObjectStore store;
    private final ExecutorService uploads;
    private final long sequence;
    private final String id;
    private final int objectBytes;
    private final AtomicLong named = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    /**
     * @param id random, in hexadecimal
     * @param objectBytes the size at which an object is closed
     */
    ObjectWriter(ObjectStore store, ExecutorService uploads, long sequence, String id, int objectBytes) {
        this.store = store;
        this.uploads = uploads;
        this.sequence = sequence;
        this.id = id;
        this.objectBytes = objectBytes;
    }

    /** Returns the size of the objects that are stored. */
    long bytesWritten() {
        return bytes.get();
    }

    int objectBytes() {
        return objectBytes;
    }

    Series series(String kind) {
        return new Series(kind);
    }

    /** Consecutive objects of one kind. One is uploaded while the next is filled, which bounds the memory. Not thread-safe. */
    final class Series {

        private final String kind;
        private final List<ByteBuffer> pieces = new ArrayList<>();
        private final List<ObjectRef> stored = new ArrayList<>();
        private int filled;
        private Future<?> upload = CompletableFuture.completedFuture(null);

        private Series(String kind) {
            this.kind = kind;
        }

        /** Adds a piece that must stay in one object, and returns whether that object is now full. */
        boolean fill(ByteBuffer piece) {
            pieces.add(piece);
            filled += piece.remaining();
            return filled >= objectBytes;
        }

        void add(ByteBuffer piece) throws IOException {
            if (fill(piece)) {
                cut(object -> {});
            }
        }

        /** Starts to upload what was filled, if anything. The listener runs once the object is durable, in the order of the objects. */
        void cut(Consumer<ObjectRef> onStored) throws IOException {
            if (filled == 0) {
                return;
            }
            ByteBuffer content = ByteBuffer.allocate(filled);
            pieces.forEach(content::put);
            pieces.clear();
            filled = 0;
            await(upload);
            upload = uploads.submit(() -> {
                ObjectRef object =
                        ObjectRef.of(BackupLayout.data(sequence, id, named.incrementAndGet(), kind), content.flip());
                store.put(object.name(), content);
                bytes.addAndGet(object.bytes());
                stored.add(object);
                onStored.accept(object);
                return null;
            });
        }

        /** Returns all objects once they are durable. */
        List<ObjectRef> finish() throws IOException {
            cut(object -> {});
            await(upload);
            return List.copyOf(stored);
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
