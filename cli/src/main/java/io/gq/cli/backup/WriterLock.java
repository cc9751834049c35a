package io.gq.cli.backup;

import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.support.Parallel;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps a second process from writing to a backup. The holder rewrites an object under {@code locks/} with a rising counter. A lock is
 * stale if its process has exited on this machine, or if the counter stands still for a whole lease, so no clocks are compared.
 *
 * <pre>
 *   machine id, pid, counter; separated by spaces
 * </pre>
 */
public final class WriterLock implements AutoCloseable {

    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final int RENEWALS_PER_LEASE = 6;
    private static final String UNKNOWN = "unknown";

    private final ObjectStore store;
    private final Duration lease;
    private final String machine;
    private final String name = BackupLayout.lock(UUID.randomUUID());
    private final ScheduledExecutorService renewals =
            Executors.newSingleThreadScheduledExecutor(Parallel.daemons("gq-backup"));
    private long counter;
    private boolean closed;

    private WriterLock(ObjectStore store, Duration lease, String machine) {
        this.store = store;
        this.lease = lease;
        this.machine = machine;
    }

    /**
     * @param notices receives a message if this has to wait for the lock of a process that may have crashed
     * @throws IOException if another process holds the lock
     */
    public static WriterLock acquire(ObjectStore store, Consumer<String> notices) throws IOException {
        return acquire(store, notices, LEASE, thisMachine());
    }

    static WriterLock acquire(ObjectStore store, Consumer<String> notices, Duration lease, String machine)
            throws IOException {
        WriterLock lock = new WriterLock(store, lease, machine);
        try {
            // Writing before listing lets at least one of two simultaneous processes see the other.
            lock.renew();
            long periodMs = lease.toMillis() / RENEWALS_PER_LEASE;
            var unused =
                    lock.renewals.scheduleWithFixedDelay(lock::renewQuietly, periodMs, periodMs, TimeUnit.MILLISECONDS);
            List<String> names = new ArrayList<>();
            store.list(BackupLayout.LOCKS, entry -> names.add(entry.name()));
            names.removeIf(other -> other.equals(lock.name) || !BackupLayout.isLock(other));
            lock.removeStale(names, notices);
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private void removeStale(List<String> names, Consumer<String> notices) throws IOException {
        Map<String, String> doubtful = new HashMap<>();
        for (String other : names) {
            Optional<String> content = read(other);
            String[] fields = content.orElse("").split(" ", -1);
            if (fields.length == 3 && fields[0].equals(machine) && !machine.equals(UNKNOWN)) {
                if (isRunning(fields[1])) {
                    doubtful.put(other, content.orElseThrow()); // the pid may have been reused
                }
            } else {
                content.ifPresent(found -> doubtful.put(other, found));
            }
        }
        if (!doubtful.isEmpty()) {
            notices.accept("Another process has locked " + store.locationOf("") + "; waiting up to " + lease.toSeconds()
                    + " s to see whether it is still running.");
        }
        for (long startNs = System.nanoTime(); !doubtful.isEmpty() && System.nanoTime() - startNs < lease.toNanos(); ) {
            sleep(lease.dividedBy(30));
            for (String other : List.copyOf(doubtful.keySet())) {
                Optional<String> now = read(other);
                if (now.isEmpty()) {
                    doubtful.remove(other);
                } else if (!now.get().equals(doubtful.get(other))) {
                    throw new IOException("Another process is writing to this backup, and holds "
                            + store.locationOf(other) + ". Stop it, or choose another location.");
                }
            }
        }
        for (String other : names) {
            store.delete(other);
        }
    }

    private Optional<String> read(String object) throws IOException {
        try {
            return store.get(object).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
        } catch (ArchivedObjectException e) {
            return Optional.empty(); // a running holder would have replaced it
        }
    }

    private static boolean isRunning(String pid) {
        return !pid.matches("[0-9]{1,18}")
                || ProcessHandle.of(Long.parseLong(pid)).isPresent();
    }

    /** Identifies the running kernel and the pid namespace, within which a pid names one process. */
    private static String thisMachine() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip() + "/"
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        } catch (IOException | UnsupportedOperationException e) {
            return UNKNOWN;
        }
    }

    private synchronized void renew() throws IOException {
        if (!closed) {
            String content = machine + " " + ProcessHandle.current().pid() + " " + ++counter;
            store.put(name, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private void renewQuietly() {
        try {
            renew();
        } catch (IOException e) {
            // The backup's own writes report a store that is unavailable.
        }
    }

    private static void sleep(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The wait for the backup's lock was interrupted.");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        renewals.shutdown();
        try {
            store.delete(name);
        } catch (IOException e) {
            // The next writer finds the lock stale.
        }
    }
}
