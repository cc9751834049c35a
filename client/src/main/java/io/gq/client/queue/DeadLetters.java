package io.gq.client.queue;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.NamedObject;
import io.gq.client.internal.Pages;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.DeadLetterFailure;
import io.gq.proto.v1.DeadLetterId;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListDeadLettersResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists, redrives and discards the dead letters of one queue. The broker resolves each letter at most once, so calls may
 * run concurrently and may be repeated after a failure. Thread-safe; calls block.
 *
 * <p>A letter that cannot be read or redriven stays dead and does not stop the others. By default a call throws the
 * first such failure after it has processed the rest; see {@link #onFailure}.
 */
public final class DeadLetters {

    private static final int PAGE = 1_000;
    private static final int PACED_CALLS_PER_SECOND = 10;

    private final ClientRuntime runtime;
    private final QueueDescription queue;
    private final Duration timeout;
    private final LeaderCalls leaders;
    private final @Nullable BiConsumer<DeadLetter.Id, GqException> listener;

    DeadLetters(
            ClientRuntime runtime,
            QueueDescription queue,
            Duration timeout,
            @Nullable BiConsumer<DeadLetter.Id, GqException> listener) {
        this.runtime = runtime;
        this.queue = queue;
        this.timeout = timeout;
        this.leaders = new LeaderCalls(runtime, queue.topic(), timeout);
        this.listener = listener;
    }

    /** Returns a view that reports the failures of individual letters to a listener instead of throwing. */
    public DeadLetters onFailure(BiConsumer<DeadLetter.Id, GqException> failures) {
        return new DeadLetters(runtime, queue, timeout, failures);
    }

    /** Returns the matching letters with their payloads, ordered by id. For many letters, use {@link #forEach}. */
    public List<DeadLetter> list(DeadLetterFilter filter) {
        List<DeadLetter> letters = new ArrayList<>();
        forEach(filter, true, letters::add);
        return letters;
    }

    /**
     * Visits the matching letters in the order of their ids, holding one page per partition in memory.
     *
     * @param payloads whether to fetch values and headers
     */
    public void forEach(DeadLetterFilter filter, boolean payloads, Consumer<DeadLetter> visitor) {
        record Head(DeadLetter letter, Iterator<DeadLetter> rest) {}
        Failures failures = new Failures();
        PriorityQueue<Head> heads = new PriorityQueue<>(
                Comparator.comparing((Head head) -> head.letter().id()));
        Consumer<Iterator<DeadLetter>> advance = rest -> {
            if (rest.hasNext()) {
                heads.add(new Head(rest.next(), rest));
            }
        };
        for (int partition = 0; partition < queue.partitions(); partition++) {
            advance.accept(letters(scan(filter, partition), payloads, failures));
        }
        for (long left = filter.max(); left > 0 && !heads.isEmpty(); left--) {
            Head head = heads.remove();
            visitor.accept(head.letter());
            if (left > 1) {
                advance.accept(head.rest());
            }
        }
        failures.throwFirst();
    }

    private Iterator<DeadLetter> letters(DeadLetterScan.Builder scan, boolean payloads, Failures failures) {
        return new Pages<DeadLetter, ByteString>(ByteString.EMPTY, cursor -> {
            ListDeadLettersRequest request = ListDeadLettersRequest.newBuilder()
                    .setScan(scan.setCursor(cursor))
                    .setPayloads(payloads)
                    .build();
            ListDeadLettersResponse page =
                    leaders.slow(scan.getPartition(), QueuesGrpc.getListDeadLettersMethod(), request);
            page.getFailuresList().forEach(failures::add);
            return new Pages.Page<>(
                    page.getLettersList().stream().map(QueueMessages::letter).toList(),
                    page.getCursor().isEmpty() ? null : page.getCursor());
        });
    }

    /** Returns the number of matching letters. */
    public long count(DeadLetterFilter filter) {
        return resolve(QueuesGrpc.getRedriveMethod(), filter, true, 0);
    }

    /** Returns the matching letters to this queue with their attempts reset, and reports how many this call redrove. */
    public long redrive(DeadLetterFilter filter) {
        return redrive(filter, 0);
    }

    /** Redrives at most {@code perSecond} letters per second, or without a limit if that is 0. */
    public long redrive(DeadLetterFilter filter, long perSecond) {
        if (perSecond < 0) {
            throw new IllegalArgumentException("rate: " + perSecond + " (expected: >= 0)");
        }
        return resolve(bound(QueuesGrpc.getRedriveMethod()), filter, false, perSecond);
    }

    /** Removes the matching letters, which cancels their jobs, and reports how many this call removed. */
    public long discard(DeadLetterFilter filter) {
        return resolve(bound(QueuesGrpc.getDiscardMethod()), filter, false, 0);
    }

    private <Q, R> MethodDescriptor<Q, R> bound(MethodDescriptor<Q, R> method) {
        return runtime.identities().current(method, NamedObject.queue(queue.name()), timeout);
    }

    private long resolve(
            MethodDescriptor<ResolveDeadLettersRequest, ResolveDeadLettersResponse> method,
            DeadLetterFilter filter,
            boolean dryRun,
            long perSecond) {
        long step = perSecond == 0 ? PAGE : Math.min(PAGE, Math.max(1, perSecond / PACED_CALLS_PER_SECOND));
        Failures failures = new Failures();
        long total = 0;
        long nextCallAt = runtime.outside().nanoTime().getAsLong();
        for (int partition = 0; partition < queue.partitions() && total < filter.max(); partition++) {
            DeadLetterScan.Builder scan = scan(filter, partition);
            do {
                nextCallAt = waitUntil(nextCallAt);
                scan.setMax((int) Math.min(step, filter.max() - total));
                ResolveDeadLettersRequest request = ResolveDeadLettersRequest.newBuilder()
                        .setScan(scan)
                        .setDryRun(dryRun)
                        .build();
                ResolveDeadLettersResponse response = leaders.slow(partition, method, request);
                response.getFailuresList().forEach(failures::add);
                total += dryRun ? response.getMatched() : response.getResolved();
                nextCallAt += perSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(response.getResolved()) / perSecond;
                scan.setCursor(response.getCursor());
            } while (!scan.getCursor().isEmpty() && total < filter.max());
        }
        failures.throwFirst();
        return total;
    }

    /** Returns the given time or the current one, whichever is later. */
    private long waitUntil(long nanos) {
        long now = runtime.outside().nanoTime().getAsLong();
        if (nanos - now <= 0) {
            return now;
        }
        try {
            runtime.outside().pause().forNanos(nanos - now);
            return nanos;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "The redrive was interrupted; repeat it to continue.", e);
        }
    }

    private DeadLetterScan.Builder scan(DeadLetterFilter filter, int partition) {
        DeadLetterScan.Builder scan = DeadLetterScan.newBuilder()
                .setQueue(queue.name())
                .setPartition(partition)
                .setMax((int) Math.min(PAGE, filter.max()));
        Optional.ofNullable(filter.id())
                .ifPresent(id -> scan.addIds(
                        DeadLetterId.newBuilder().setPartition(id.partition()).setOffset(id.offset())));
        Optional.ofNullable(filter.jobId()).ifPresent(scan::addJobIds);
        Optional.ofNullable(filter.key()).map(ByteString::copyFromUtf8).ifPresent(scan::setKey);
        Optional.ofNullable(filter.cause()).ifPresent(scan::setCause);
        return scan;
    }

    /** The letters that failed during one call. */
    private final class Failures {
        private @Nullable GqException first;

        void add(DeadLetterFailure failure) {
            DeadLetter.Id id = QueueMessages.id(failure.getId());
            GqException reason = Errors.fromWire(failure.getError());
            if (listener != null) {
                listener.accept(id, reason);
            } else if (first == null) {
                first = new GqException(
                        reason.code(), "Dead letter " + id + " was skipped: " + reason.getMessage(), reason);
            }
        }

        void throwFirst() {
            if (first != null) {
                throw first;
            }
        }
    }
}
