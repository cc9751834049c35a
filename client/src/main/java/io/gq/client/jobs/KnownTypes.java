package io.gq.client.jobs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.gq.client.GqException;
import io.gq.client.internal.Causes;
import io.gq.client.internal.ClientRuntime;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the types of jobs that were submitted again with those in the queue, because an acknowledgement reports only that a job is
 * known. The jobs that arrive during a lookup share the next one. Thread-safe.
 */
final class KnownTypes {

    private static final int BATCH_MAX = 1_000;
    /** The length to which brokers shorten the key and the type in a job's status. */
    private static final int TEXT_MAX = 255;
    /** This many jobs of one key get a request of their own, which excludes the jobs of other keys with the same ids. */
    private static final int OWN_REQUEST_MIN = 16;
    /** How long a denied lookup is not repeated, because each denial is an entry in the audit log. */
    private static final Duration DENIAL = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;
    private final JobLookup lookup;
    private final Executor executor;

    // Guarded by this.
    private final Deque<Check> waiting = new ArrayDeque<>();
    private boolean busy;
    private long deniedUntil;

    private volatile @Nullable Thread checker;

    private record Identity(String key, String id) {}

    private record Check(int partition, String key, String id, String type, CompletableFuture<EnqueueResult> result) {}

    KnownTypes(ClientRuntime.Outside outside, JobLookup lookup) {
        this.nanoTime = outside.nanoTime();
        this.lookup = lookup;
        this.deniedUntil = nanoTime.getAsLong();
        this.executor = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                outside.threads().named("gq-jobs-known"));
    }

    /** Returns a future that completes with KNOWN, or fails with {@link JobTypeConflictException} or the failure of the lookup. */
    synchronized CompletableFuture<EnqueueResult> check(NewJob job, int partition) {
        if (deniedUntil - nanoTime.getAsLong() > 0) {
            return CompletableFuture.completedFuture(EnqueueResult.KNOWN);
        }
        String key = job.key() == null ? job.id() : job.key();
        Check check = new Check(partition, key, job.id(), job.type(), new CompletableFuture<>());
        waiting.add(check);
        if (!busy) {
            executor.execute(this::checkAll);
            busy = true;
        }
        return check.result();
    }

    private void checkAll() {
        checker = Thread.currentThread();
        for (List<Check> batch = take(); !batch.isEmpty(); batch = take()) {
            try {
                batch.stream().collect(groupingBy(Check::partition)).forEach(this::checkPartition);
            } catch (RuntimeException | Error e) {
                failed(batch, e);
            }
        }
    }

    private synchronized List<Check> take() {
        List<Check> batch = new ArrayList<>();
        while (batch.size() < BATCH_MAX && !waiting.isEmpty()) {
            batch.add(waiting.remove());
        }
        if (batch.isEmpty()) {
            busy = false;
            notifyAll();
        }
        return batch;
    }

    private void checkPartition(int partition, List<Check> checks) {
        Map<String, List<Check>> byKey = checks.stream().collect(groupingBy(Check::key));
        List<Check> mixed = new ArrayList<>();
        byKey.forEach((key, same) -> {
            if (byKey.size() == 1 || same.size() >= OWN_REQUEST_MIN || key.length() >= TEXT_MAX - 1) {
                checkKey(partition, key, same);
            } else {
                mixed.addAll(same);
            }
        });
        if (!mixed.isEmpty()) {
            // The jobs of other keys can crowd a job out of the response.
            compare(partition, null, mixed).stream()
                    .collect(groupingBy(Check::key))
                    .forEach((key, missing) -> checkKey(partition, key, missing));
        }
    }

    private void checkKey(int partition, String key, List<Check> checks) {
        compare(partition, key, checks).forEach(gone -> gone.result().complete(EnqueueResult.KNOWN));
    }

    /** Completes the checks whose jobs it finds, and returns the others. */
    private List<Check> compare(int partition, @Nullable String key, List<Check> checks) {
        Map<Identity, String> types = new HashMap<>();
        for (JobStatus job :
                lookup.inPartition(partition, checks.stream().map(Check::id).collect(toSet()), key)) {
            types.put(new Identity(key == null ? job.key() : key, job.id()), job.type());
        }
        List<Check> missing = new ArrayList<>();
        for (Check check : checks) {
            String known = types.get(new Identity(check.key(), check.id()));
            if (known == null) {
                missing.add(check);
            } else if (known.equals(Causes.truncate(check.type(), TEXT_MAX))) {
                check.result().complete(EnqueueResult.KNOWN);
            } else {
                check.result().completeExceptionally(new JobTypeConflictException(check.id(), check.type(), known));
            }
        }
        return missing;
    }

    /** Also ends the waiting checks, because each further batch would take as long to fail. */
    private void failed(List<Check> batch, Throwable failure) {
        ErrorCode code = failure instanceof GqException call ? call.code() : ErrorCode.INTERNAL;
        List<Check> all = new ArrayList<>(batch);
        synchronized (this) {
            all.addAll(waiting);
            waiting.clear();
            if (code == ErrorCode.UNAUTHORIZED) {
                deniedUntil = nanoTime.getAsLong() + DENIAL.toNanos();
            }
        }
        for (Check check : all) {
            if (code == ErrorCode.UNAUTHORIZED || code == ErrorCode.UNKNOWN_QUEUE) {
                check.result().complete(EnqueueResult.KNOWN);
            } else {
                check.result().completeExceptionally(failure);
            }
        }
    }

    /** Waits until all checks have ended, unless it is called from the callback of one. */
    synchronized void await() {
        try {
            while (busy && !Thread.currentThread().equals(checker)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
