package io.gq.client.queue;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.Retry;
import io.gq.client.internal.StepMessages;
import io.gq.core.ErrorCode;
import io.gq.core.queue.StepRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.SavedStep;
import io.gq.proto.v1.StepToSave;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps of a worker's jobs to the partition leaders. One request is in flight to each broker, and steps that are submitted
 * meanwhile share the next one, which may {@linkplain StepLinger linger}. Transient failures are retried for the duration of the lease.
 * Thread-safe: all state belongs to the client's loop.
 */
final class StepSaves {

    private static final int STEPS_MAX = 1_000;
    /** With one more step and the settlements, a request stays within a broker's limit. */
    private static final int BYTES_MAX = 256 << 10;

    /** A handler that reached its step this quickly will probably reach the next one before a request could complete. */
    private static final long QUICK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final QueueSource source;
    private final Settlements settlements;
    private final StepLinger<QueueRecord> linger;
    private final Retry retry;
    private final List<Pending> waiting = new ArrayList<>();
    private final List<Pending> backingOff = new ArrayList<>();
    private final Set<BrokerAddress> busy = new HashSet<>();

    /** Whether a broker has responded. During an upgrade, requests are rejected as a whole, and must not carry settlements. */
    private boolean supported;

    private record Pending(
            QueueRecord record,
            StepToSave step,
            boolean quick,
            long deadline,
            CompletableFuture<StepRequest.Saved> saved) {}

    /** The steps of one request. */
    private static final class Batch {
        final List<Pending> steps = new ArrayList<>();
        int bytes;

        boolean add(Pending pending) {
            if (steps.size() == STEPS_MAX || bytes >= BYTES_MAX) {
                return false;
            }
            bytes += pending.step().getSerializedSize();
            return steps.add(pending);
        }
    }

    StepSaves(QueueSource source, Settlements settlements) {
        this.source = source;
        this.settlements = settlements;
        this.linger = new StepLinger<>(source.runtime().loop(), source::now, this::send);
        this.retry = new Retry(source.runtime().loop(), source.runtime().newBackoff(), () -> {
            waiting.addAll(0, backingOff);
            backingOff.clear();
            send();
        });
    }

    /** Waits for the response, and must not be called on the loop. */
    StepRequest.Saved save(QueueRecord record, StepRequest step) throws InterruptedException {
        Lease lease = record.lease();
        long now = source.now();
        Pending pending = new Pending(
                record,
                StepMessages.toSave(step),
                now - lease.continuedAt < QUICK_NS,
                now + lease.duration.toNanos(),
                new CompletableFuture<>());
        source.runtime().loop().execute(() -> {
            waiting.add(pending);
            linger.remove(record);
            send();
        });
        StepRequest.Saved saved = await(pending);
        lease.continuedAt = source.now();
        return saved;
    }

    /** The record's handler has ended, so no request need wait for its next step. */
    void finished(QueueRecord record) {
        if (linger.awaits(record)) {
            source.runtime().loop().execute(() -> {
                linger.remove(record);
                send();
            });
        }
    }

    boolean lingers() {
        return linger.isActive();
    }

    private StepRequest.Saved await(Pending pending) throws InterruptedException {
        while (true) {
            try {
                return pending.saved().get(1, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw Errors.fromCall("save steps", e);
            } catch (TimeoutException e) {
                if (source.runtime().loop().isClosed()) { // it has dropped the task that would complete the future
                    throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "The client was closed.", e);
                }
            }
        }
    }

    private void send() {
        if (linger.isActive()) {
            return;
        }
        Map<BrokerAddress, Batch> batches = new HashMap<>();
        List<Pending> all = List.copyOf(waiting);
        waiting.clear();
        for (Pending pending : all) {
            int partition = pending.step().getPartition();
            BrokerAddress leader = source.leader(partition).orElse(null);
            if (!pending.record().open()) {
                failed(pending, new GqException(ErrorCode.LEASE_LOST, "The worker no longer holds the job."));
            } else if (leader == null) {
                failed(
                        pending,
                        new GqException(
                                ErrorCode.LEADER_NOT_AVAILABLE,
                                source.topic() + "-" + partition + " has no known leader."));
            } else if (busy.contains(leader)
                    || !batches.computeIfAbsent(leader, address -> new Batch()).add(pending)) {
                waiting.add(pending);
            }
        }
        Map<BrokerAddress, Settlements.Carried> carried =
                settlements.sendWithSteps(supported ? batches.keySet() : Set.of());
        batches.forEach(
                (leader, batch) -> send(leader, batch.steps, carried.getOrDefault(leader, Settlements.Carried.NONE)));
    }

    private void send(BrokerAddress leader, List<Pending> steps, Settlements.Carried carried) {
        busy.add(leader);
        steps.stream().filter(Pending::quick).forEach(pending -> linger.add(pending.record()));
        SaveStepsRequest.Builder request =
                SaveStepsRequest.newBuilder().setQueue(source.queue()).addAllSettlements(carried.settlements());
        steps.forEach(pending -> request.addSteps(pending.step()));
        Futures.whenDone(
                LeaderCalls.at(
                        source.runtime(),
                        leader,
                        QueuesGrpc.getSaveStepsMethod(),
                        request.build(),
                        source.runtime().config().requestTimeout()),
                (response, failure) -> source.runtime().loop().execute(() -> {
                    carried.responded().accept(response == null ? null : response.getSettled(), failure);
                    responded(leader, steps, response, failure);
                }));
    }

    private void responded(
            BrokerAddress leader,
            List<Pending> steps,
            @Nullable SaveStepsResponse response,
            @Nullable Throwable failure) {
        busy.remove(leader);
        supported |= response != null;
        for (int i = 0; i < steps.size(); i++) {
            Pending pending = steps.get(i);
            SavedStep saved = response == null || i >= response.getStepsCount()
                    ? SavedStep.getDefaultInstance()
                    : response.getSteps(i);
            if (failure != null) {
                failed(pending, Errors.fromCall("save steps", failure));
            } else if (!saved.getError().getName().isEmpty()) {
                failed(pending, Errors.fromWire(saved.getError()));
            } else if (StepMessages.isKnown(saved.getStep())) {
                pending.saved()
                        .complete(new StepRequest.Saved(StepMessages.step(saved.getStep()), saved.getAttempts()));
            } else {
                failed(pending, new GqException(ErrorCode.INTERNAL, "The response of " + leader + " lacks the step."));
            }
        }
        if (backingOff.isEmpty()) {
            retry.succeeded();
        }
        if (busy.isEmpty()) {
            linger.responded();
        }
        send();
    }

    private void failed(Pending pending, GqException reason) {
        linger.remove(pending.record());
        if (Settlements.isTransient(reason) && pending.deadline() - source.now() > 0) {
            backingOff.add(pending);
            source.runtime().metadata().requestRefresh();
            retry.later();
        } else {
            pending.saved().completeExceptionally(reason);
        }
    }
}
