package io.gq.client.jobs;

import static java.util.stream.Collectors.groupingBy;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.LeaderCalls;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.KnownJob;
import io.gq.proto.v1.OtherTypesRequest;
import io.gq.proto.v1.QueuesGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
    /** Keys and types can be long. With one more job, a request stays within a broker's limit. */
    private static final int BATCH_BYTES_MAX = 256 << 10;
    /** How long a denied lookup is not repeated, because each denial is an entry in the audit log. */
    private static final Duration DENIAL = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;
    private final String queue;
    private final LeaderCalls leaders;
    private final Executor executor;

    // Guarded by this.
    private final Deque<Check> waiting = new ArrayDeque<>();
    private boolean busy;
    private long deniedUntil;

    private volatile @Nullable Thread checker;

    private record Check(int partition, KnownJob job, CompletableFuture<EnqueueResult> result) {}

    KnownTypes(ClientRuntime runtime, String queue, Duration timeout) {
        this.nanoTime = runtime.outside().nanoTime();
        this.queue = queue;
        this.leaders = new LeaderCalls(runtime, queue, timeout);
        this.deniedUntil = nanoTime.getAsLong();
        this.executor = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                runtime.outside().threads().named("gq-jobs-known"));
    }

    /** Returns a future that completes with KNOWN, or fails with {@link JobTypeConflictException} or the failure of the lookup. */
    synchronized CompletableFuture<EnqueueResult> check(NewJob job, int partition) {
        if (deniedUntil - nanoTime.getAsLong() > 0) {
            return CompletableFuture.completedFuture(EnqueueResult.KNOWN);
        }
        KnownJob known = KnownJob.newBuilder()
                .setId(job.id())
                .setKey(job.key() == null ? job.id() : job.key())
                .setType(job.type())
                .build();
        Check check = new Check(partition, known, new CompletableFuture<>());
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
        int bytes = 0;
        while (batch.size() < BATCH_MAX && bytes < BATCH_BYTES_MAX && !waiting.isEmpty()) {
            Check check = waiting.remove();
            bytes += check.job().getSerializedSize();
            batch.add(check);
        }
        if (batch.isEmpty()) {
            busy = false;
            notifyAll();
        }
        return batch;
    }

    private void checkPartition(int partition, List<Check> checks) {
        Map<Integer, String> others = otherTypes(partition, checks);
        for (int i = 0; i < checks.size(); i++) {
            Check check = checks.get(i);
            String other = others.get(i);
            if (other == null) {
                check.result().complete(EnqueueResult.KNOWN);
            } else {
                check.result()
                        .completeExceptionally(new JobTypeConflictException(
                                check.job().getId(), check.job().getType(), other));
            }
        }
    }

    /** A leader before 0.5.0 reports none. */
    private Map<Integer, String> otherTypes(int partition, List<Check> checks) {
        OtherTypesRequest.Builder request =
                OtherTypesRequest.newBuilder().setQueue(queue).setPartition(partition);
        checks.forEach(check -> request.addJobs(check.job()));
        try {
            return leaders.repeatable(partition, QueuesGrpc.getOtherTypesMethod(), request.build())
                    .getTypesMap();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return Map.of();
        }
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
