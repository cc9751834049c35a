package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.FileWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one log has still to write, worked off in rounds: all that waits is written, then the distinct files it touched are synced once,
 * then each is told, in the order of submission. Whoever calls {@link #drain} runs the rounds, one thread at a time.
 * {@link Maintenance} runs in the background once the writes before it are done, so that it delays no later one.
 */
final class WriteQueue {

    /** Work for a round. */
    interface Write {

        /** Writes without syncing, and names what must be synced for the write to be durable. */
        void perform(Syncs syncs) throws IOException;

        /** Comes once, in order of submission: everything named is durable, or why it is not. */
        void done(@Nullable Exception failure);
    }

    /** What must be synced for a write to be durable. */
    static final class Syncs {
        private final Set<Target> targets = new LinkedHashSet<>();

        void file(StorageFile file) {
            targets.add(new FileTarget(file));
        }

        void directory(StorageFiles files, Path directory) {
            targets.add(new DirectoryTarget(files, directory));
        }

        /** Syncs everything named, in the calling thread. */
        void syncNow() throws IOException {
            for (Target target : targets) {
                target.sync();
            }
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(WriteQueue.class);

    private final Executor tasks;
    private final boolean syncing;
    private final ReentrantLock rounds = new ReentrantLock();
    private List<Write> waiting = new ArrayList<>();

    /** Its monitor is held while its work runs. */
    private final Queue<Maintenance> due = new ConcurrentLinkedQueue<>();

    /**
     * @param tasks runs {@link #drainSoon}
     * @param syncing false: writes are told when they are written
     */
    WriteQueue(Executor tasks, boolean syncing) {
        this.tasks = tasks;
        this.syncing = syncing;
    }

    /** Adds to the next round. Never blocks. */
    synchronized void add(Write write) {
        waiting.add(write);
    }

    private synchronized List<Write> take() {
        if (waiting.isEmpty()) {
            return List.of(); // not the list itself, to which others may add at any time
        }
        List<Write> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    /** When it returns, all that was added before the call has been written, synced and told. */
    void drain() {
        if (rounds.isHeldByCurrentThread()) {
            return; // a callback of a round: the round's loop comes to it
        }
        rounds.lock();
        try {
            for (List<Write> round = take(); !round.isEmpty(); round = take()) {
                run(round);
            }
        } finally {
            rounds.unlock();
            maintainSoon();
        }
    }

    /** As {@link #drain}, and also finishes all maintenance. */
    void finish() {
        drain();
        maintain();
    }

    private void maintainSoon() {
        if (!due.isEmpty()) {
            inBackground(this::maintain);
        }
    }

    private void maintain() {
        synchronized (due) {
            for (Maintenance next = due.poll(); next != null; next = due.poll()) {
                next.run();
            }
        }
    }

    /** As {@link io.gq.core.replication.PayloadStore#journal}. */
    @Nullable
    List<FileWrite> journal(int bytesMax) {
        if (!syncing || rounds.isHeldByCurrentThread() || !rounds.tryLock()) {
            return null;
        }
        try {
            List<Write> round = takeJournalable(bytesMax);
            return round == null ? null : journal(round);
        } finally {
            rounds.unlock();
            maintainSoon();
        }
    }

    private synchronized @Nullable List<Write> takeJournalable(int bytesMax) {
        long bytes = 0;
        for (Write write : waiting) {
            bytes += write instanceof PendingWrite payload ? payload.row().length() : 0;
        }
        return bytes <= bytesMax ? take() : null;
    }

    private List<FileWrite> journal(List<Write> round) {
        List<FileWrite> journaled = new ArrayList<>(round.size());
        for (Write write : round) {
            Exception failure = null;
            try {
                if (write instanceof PendingWrite payload) {
                    journaled.add(payload.journal());
                }
            } catch (IOException | RuntimeException | Error e) {
                failure = failure(e);
            }
            tell(write, failure);
        }
        return journaled;
    }

    /** Drains in another thread. */
    void drainSoon() {
        inBackground(this::drain);
    }

    private void inBackground(Runnable task) {
        try {
            tasks.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // the process is ending: nobody else will
        }
    }

    private void run(List<Write> round) {
        List<Performed> performed = new ArrayList<>(round.size());
        Map<Target, Outcome> outcomes = new LinkedHashMap<>();
        for (Write write : round) {
            Syncs needed = new Syncs();
            Exception failure = null;
            try {
                write.perform(needed);
            } catch (IOException | RuntimeException | Error e) {
                failure = failure(e);
            }
            if (!syncing) {
                needed = new Syncs();
            }
            needed.targets.forEach(t -> outcomes.computeIfAbsent(t, x -> new Outcome()));
            performed.add(new Performed(write, needed.targets, failure));
        }
        outcomes.forEach((target, outcome) -> {
            try {
                target.sync();
            } catch (IOException | RuntimeException | Error e) {
                outcome.failure = failure(e);
            }
        });
        for (Performed p : performed) {
            Exception failure = p.failure;
            for (Target target : p.targets) {
                Outcome outcome = outcomes.get(target);
                if (failure == null && outcome != null) {
                    failure = outcome.failure;
                }
            }
            tell(p.write, failure);
        }
    }

    private void tell(Write write, @Nullable Exception failure) {
        if (write instanceof Maintenance maintenance) {
            due.add(maintenance);
            return;
        }
        try {
            write.done(failure);
        } catch (RuntimeException | Error e) {
            LOG.error("write callback failed", e);
        }
    }

    /** An error, such as no memory outside the heap, fails what it meets: thrown on, it would leave all others of the round untold. */
    private static Exception failure(Throwable thrown) {
        return thrown instanceof Exception exception ? exception : new IOException(thrown.toString(), thrown);
    }

    private sealed interface Target {
        void sync() throws IOException;
    }

    private record FileTarget(StorageFile file) implements Target {
        @Override
        public void sync() throws IOException {
            file.force();
        }
    }

    private record DirectoryTarget(StorageFiles files, Path directory) implements Target {
        @Override
        public void sync() throws IOException {
            files.syncDirectory(directory);
        }
    }

    private record Performed(
            Write write, Set<Target> targets, @Nullable Exception failure) {}

    private static final class Outcome {
        private @Nullable Exception failure;
    }
}
