package io.gq.raft.wal;

import io.gq.core.replication.FileWrite;
import io.gq.core.time.Scheduler;
import io.gq.raft.disk.RaftLogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the writes of one group's Raft log in order. Entries that are queued together form a batch, which takes one write and one sync.
 * A batch that only the write-ahead log has to store is handled in short steps; whatever waits for the disk runs in a shared pool. The
 * writer holds no thread while the write-ahead log syncs a batch. After a failure, every task fails. Thread-safe.
 */
public final class LogWriter {

    /** The group. Its methods are called by one thread at a time. */
    public interface Listener {
        /** Completes when the payloads of the entries up to the index are stored. */
        CompletableFuture<?> flushPayloads(long index);

        /** As {@link io.gq.core.replication.PayloadStore#journal}. */
        @Nullable
        List<FileWrite> journalPayloads(int bytesMax);

        /**
         * The flush index has changed. Must not block.
         *
         * @param complete completes the futures of the flushed entries; the listener must run it
         */
        void flushed(Runnable complete);

        /** Called before any future fails. Must not block. */
        void failed(IOException cause);
    }

    /**
     * @param rounds runs steps that do not wait
     * @param callersRounds returns an executor that continues such a step on the calling thread's event loop
     * @param pool runs steps that wait
     */
    public record Threads(Executor rounds, Supplier<Executor> callersRounds, Executor pool, Scheduler scheduler) {}

    /** Work other than an append. It starts when all earlier entries are flushed. */
    public interface Operation {
        void run() throws IOException;
    }

    private enum Progress {
        DONE,
        AWAITS_VOTE,
        AWAITS_LOG,
        NEEDS_POOL
    }

    private sealed interface Task {
        CompletableFuture<Long> done();
    }

    private record Append(LogEntryProto entry, @Nullable CompletableFuture<?> payload, CompletableFuture<Long> done)
            implements Task {}

    private record Other(Operation operation, @Nullable Operation behind, long result, CompletableFuture<Long> done)
            implements Task {}

    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);
    private static final int BATCH_ENTRIES_MAX = 1024;

    private static final CompletableFuture<Boolean> FLUSHED = CompletableFuture.completedFuture(true);
    private static final Duration BACKGROUND_SYNC_DELAY = Duration.ofMillis(200);

    private final GroupLogFiles files;
    private final boolean synced;
    private final Listener listener;
    private final Threads threads;

    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong flushIndex = new AtomicLong();
    private final AtomicBoolean backgroundSyncDue = new AtomicBoolean();
    private volatile boolean closed;

    /** Set while a step is scheduled, running or waiting for the write-ahead log. It guards the fields below. */
    private final AtomicBoolean busy = new AtomicBoolean();

    private final List<Append> batch = new ArrayList<>();
    private final List<FileWrite> journaled = new ArrayList<>();
    private final JournalLimit journalLimit;

    /** Null until the batch is written. */
    private @Nullable CompletableFuture<Boolean> logged;

    private @Nullable IOException failure;

    /** @param synced whether an entry counts as flushed when it is durable, rather than when it is written */
    public LogWriter(GroupLogFiles files, boolean synced, Listener listener, Threads threads) {
        this.files = files;
        this.synced = synced;
        this.listener = listener;
        this.threads = threads;
        this.journalLimit = files.newJournalLimit();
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
        return add(new Other(operation, null, result, new CompletableFuture<>()));
    }

    /**
     * As {@link #submit}, for an operation that only queues a change of the files.
     *
     * @param behind makes the change, while later entries are appended
     */
    public CompletableFuture<Long> submitBehind(long result, Operation operation, Operation behind) {
        return add(new Other(operation, behind, result, new CompletableFuture<>()));
    }

    private CompletableFuture<Long> add(Task task) {
        tasks.add(task);
        wake();
        return task.done();
    }

    private void wake() {
        if (busy.compareAndSet(false, true)) {
            if (isJournaling()) {
                threads.rounds().execute(this::shortStep);
            } else {
                threads.pool().execute(this::fullStep);
            }
        }
    }

    private boolean isJournaling() {
        return synced && files.isJournaling();
    }

    private void shortStep() {
        step(false);
    }

    private void fullStep() {
        step(true);
    }

    private void step(boolean mayWait) {
        if (closed) {
            return;
        }
        try {
            Progress progress = failure == null ? advance(mayWait) : Progress.DONE;
            if (progress == Progress.AWAITS_VOTE) {
                CompletableFuture<?> unused =
                        files.voteStored().whenCompleteAsync((stored, failed) -> shortStep(), threads.rounds());
                return;
            }
            if (progress == Progress.AWAITS_LOG) {
                CompletableFuture<?> unused = Objects.requireNonNull(logged)
                        .thenRunAsync(this::shortStep, threads.callersRounds().get());
                return;
            }
            if (progress == Progress.NEEDS_POOL) {
                threads.pool().execute(this::fullStep);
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

    /** Finishes the batch in flight, or starts the next one. */
    private Progress advance(boolean mayWait) throws IOException {
        if (batch.isEmpty()) {
            if (!runOperations(mayWait)) {
                return Progress.NEEDS_POOL;
            }
            takeBatch();
            if (batch.isEmpty()) {
                return Progress.DONE;
            }
        }
        if (logged == null) {
            // After a crash, entries without their term could be replaced by an earlier leader.
            CompletableFuture<Void> vote = files.voteStored();
            if (!vote.isDone()) {
                return Progress.AWAITS_VOTE;
            }
            vote.join();
            if (!storePayloads(mayWait)) {
                return Progress.NEEDS_POOL;
            }
            logged = writeBatch();
        }
        if (!logged.isDone()) {
            return Progress.AWAITS_LOG;
        }
        if (!logged.join()) {
            if (!mayWait) {
                return Progress.NEEDS_POOL;
            }
            files.syncUnlogged();
        }
        raiseFlushIndex(lastIndex());
        listener.flushed(() ->
                batch.forEach(append -> append.done().complete(append.entry().getIndex())));
        batch.clear();
        logged = null;
        return Progress.DONE;
    }

    /** Returns false if the next operation has to wait for the disk, and may not. */
    private boolean runOperations(boolean mayWait) throws IOException {
        while (tasks.peek() instanceof Other other) {
            Operation behind = other.behind();
            if (behind == null && !mayWait) {
                return false;
            }
            other.operation().run();
            tasks.remove();
            if (behind != null) {
                threads.pool().execute(() -> finish(other, behind));
            } else {
                other.done().complete(other.result());
            }
        }
        return true;
    }

    private static void finish(Other other, Operation behind) {
        try {
            behind.run();
            other.done().complete(other.result());
        } catch (IOException e) { // the files have reported it, or are closed
            other.done().completeExceptionally(e);
        }
    }

    private void takeBatch() {
        while (batch.size() < BATCH_ENTRIES_MAX && tasks.peek() instanceof Append append) {
            tasks.remove();
            batch.add(append);
        }
    }

    /** Returns false if that has to wait for the disk, and may not. */
    private boolean storePayloads(boolean mayWait) throws IOException {
        List<FileWrite> writes = isJournaling() ? listener.journalPayloads(journalLimit.bytesMax()) : null;
        if (writes != null) {
            long bytes = 0;
            for (FileWrite write : writes) {
                bytes += write.bytes().remaining();
            }
            journalLimit.record(bytes);
            journaled.addAll(writes);
        } else if (mayWait) {
            journalLimit.record(Long.MAX_VALUE);
            await(listener.flushPayloads(lastIndex()));
        } else {
            return false;
        }
        for (Append append : batch) {
            if (append.payload() != null) {
                if (!mayWait && !append.payload().isDone()) {
                    return false;
                }
                await(append.payload());
            }
        }
        return true;
    }

    private CompletableFuture<Boolean> writeBatch() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>(batch.size());
        batch.forEach(append -> entries.add(append.entry()));
        ByteBuffer bytes = RaftLogFiles.encode(entries);
        if (synced) {
            CompletableFuture<Boolean> appended = files.append(bytes, lastIndex(), journaled);
            journaled.clear();
            return appended;
        }
        files.write(bytes, lastIndex());
        if (backgroundSyncDue.compareAndSet(false, true)) {
            threads.scheduler()
                    .after(BACKGROUND_SYNC_DELAY, () -> threads.pool().execute(this::syncInBackground));
        }
        return FLUSHED;
    }

    private void syncInBackground() {
        backgroundSyncDue.set(false);
        try {
            files.sync();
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
