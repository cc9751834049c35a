package io.gq.raft.wal;

import io.gq.core.time.Scheduler;
import io.gq.raft.disk.RaftLogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the writes of one group's Raft log in order, on a shared pool. Entries that are queued together form a batch, which takes one
 * write and one sync. The writer holds no thread while the write-ahead log syncs a batch. After a failure, every task fails. Thread-safe.
 */
public final class LogWriter {
    /** The group. Its methods are called on the pool, by one thread at a time. */
    public interface Listener {
        /** Completes when the payloads of the entries up to the index are stored. */
        CompletableFuture<?> flushPayloads(long index);

        /** The flush index has changed. Must not block. */
        void flushed();

        /** Called before any future fails. Must not block. */
        void failed(IOException cause);
    }

    /** Work other than an append. It starts when all earlier entries are flushed. */
    public interface Operation {
        void run() throws IOException;
    }

    private sealed interface Task {
        CompletableFuture<Long> done();
    }

    private record Append(LogEntryProto entry, @Nullable CompletableFuture<?> payload, CompletableFuture<Long> done)
            implements Task {}

    private record Other(Operation operation, long result, CompletableFuture<Long> done) implements Task {}

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);
    private static final int BATCH_ENTRIES_MAX = 1024;
    private static final CompletableFuture<Boolean> FLUSHED = CompletableFuture.completedFuture(true);
    private static final Duration BACKGROUND_SYNC_DELAY = Duration.ofMillis(200);

    private final GroupLogFiles files;
    private final boolean synced;
    private final Listener listener;
    private final Executor pool;
    private final Scheduler scheduler;

    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong flushIndex = new AtomicLong();
    private final AtomicBoolean backgroundSyncDue = new AtomicBoolean();
    private volatile boolean closed;

    /** Set while a step is scheduled, running or waiting for the write-ahead log. It guards the fields below. */
    private final AtomicBoolean busy = new AtomicBoolean();

    private final List<Append> batch = new ArrayList<>();
    private CompletableFuture<Boolean> logged = FLUSHED;
    private @Nullable IOException failure;

    /** @param synced whether an entry counts as flushed when it is durable, rather than when it is written */
    public LogWriter(GroupLogFiles files, boolean synced, Listener listener, Executor pool, Scheduler scheduler) {
        this.files = files;
        this.synced = synced;
        this.listener = listener;
        this.pool = pool;
        this.scheduler = scheduler;
    }

    public long flushIndex() {
        return flushIndex.get();
    }

    /** Whether any task is unfinished. */
    public boolean isBusy() {
        return busy.get();
    }

    /** For an {@link Operation}, or before the first task. */
    public void resetFlushIndex(long index) {
        flushIndex.set(index);
    }

    public void raiseFlushIndex(long index) {
        flushIndex.accumulateAndGet(index, Math::max);
    }

    /**
     * @param payload completes when the entry's payload is stored. The entry is not written before that
     * @return completes with the entry's index once it is flushed
     */
    public CompletableFuture<Long> append(LogEntryProto entry, @Nullable CompletableFuture<?> payload) {
        return add(new Append(entry, payload, new CompletableFuture<>()));
    }

    /** Returns a future that completes with {@code result} once the operation has run. */
    public CompletableFuture<Long> submit(long result, Operation operation) {
        return add(new Other(operation, result, new CompletableFuture<>()));
    }

    private CompletableFuture<Long> add(Task task) {
        tasks.add(task);
        wake();
        return task.done();
    }

    private void wake() {
        if (busy.compareAndSet(false, true)) {
            pool.execute(this::step);
        }
    }

    private void step() {
        if (closed) {
            return;
        }
        try {
            if (failure == null && !advance()) {
                CompletableFuture<?> unused = logged.thenRun(() -> pool.execute(this::step));
                return;
            }
        } catch (IOException | RuntimeException | Error e) {
            if (closed) {
                return;
            }
            failure = e instanceof IOException io ? io : new IOException(e);
            listener.failed(failure);
        }
        if (failure != null) {
            failAll(failure);
        }
        busy.set(false);
        if (!tasks.isEmpty()) {
            wake();
        }
    }

    /** Finishes the batch in flight, or starts the next one. Returns false while a batch waits for the write-ahead log. */
    private boolean advance() throws IOException {
        if (batch.isEmpty()) {
            while (tasks.peek() instanceof Other other) {
                other.operation().run();
                tasks.remove();
                other.done().complete(other.result());
            }
            takeBatch();
            if (batch.isEmpty()) {
                return true;
            }
            logged = writeBatch();
        }
        if (!logged.isDone()) {
            return false;
        }
        if (!logged.join()) {
            files.syncSegment();
        }
        raiseFlushIndex(lastIndex());
        listener.flushed();
        batch.forEach(append -> append.done().complete(append.entry().getIndex()));
        batch.clear();
        return true;
    }

    private void takeBatch() throws IOException {
        while (batch.size() < BATCH_ENTRIES_MAX && tasks.peek() instanceof Append append) {
            tasks.remove();
            batch.add(append);
            if (append.payload() != null) {
                await(append.payload());
            }
        }
    }

    private CompletableFuture<Boolean> writeBatch() throws IOException {
        await(listener.flushPayloads(lastIndex()));
        List<LogEntryProto> entries = new ArrayList<>(batch.size());
        batch.forEach(append -> entries.add(append.entry()));
        ByteBuffer bytes = RaftLogFiles.encode(entries);
        if (synced) {
            return files.append(bytes);
        }
        files.write(bytes);
        if (backgroundSyncDue.compareAndSet(false, true)) {
            scheduler.after(BACKGROUND_SYNC_DELAY, () -> pool.execute(this::syncInBackground));
        }
        return FLUSHED;
    }

    private void syncInBackground() {
        backgroundSyncDue.set(false);
        try {
            files.syncSegment();
        } catch (IOException e) {
            LOG.debug("background sync of the Raft log failed", e); // the files have reported it, or are closed
        }
    }

    private long lastIndex() {
        return batch.get(batch.size() - 1).entry().getIndex();
    }

    private static void await(CompletableFuture<?> payload) throws IOException {
        try {
            payload.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot store the payload of an entry", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while storing the payload of an entry", e);
        }
    }

    private void failAll(IOException cause) {
        batch.forEach(append -> append.done().completeExceptionally(cause));
        batch.clear();
        for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
            task.done().completeExceptionally(cause);
        }
    }

    /** Tasks that have not finished never complete. */
    public void close() {
        closed = true;
        files.close();
    }
}
