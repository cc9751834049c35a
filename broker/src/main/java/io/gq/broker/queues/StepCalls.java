package io.gq.broker.queues;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.StepRequest;
import io.gq.partition.tier.NotLocalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/** Passes steps and signals to the partitions that this broker leads. */
final class StepCalls {

    private StepCalls() {}

    /** Returns a result for each request. Each succeeds or fails on its own. */
    static List<CompletableFuture<StepRequest.Saved>> save(
            List<StepRequest> requests, IntFunction<LedQueue> partitions) {
        Map<Integer, CompletableFuture<StepRequest.Saved>> results = new TreeMap<>();
        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        for (int i = 0; i < requests.size(); i++) {
            try {
                QueueChecks.step(requests.get(i));
                byPartition
                        .computeIfAbsent(requests.get(i).partition(), partition -> new ArrayList<>())
                        .add(i);
            } catch (BrokerException e) {
                results.put(i, failedFuture(e));
            }
        }
        byPartition.forEach((partition, indexes) -> {
            try {
                var saved = partitions
                        .apply(partition)
                        .leader()
                        .steps()
                        .save(indexes.stream().map(requests::get).toList());
                for (int i = 0; i < indexes.size(); i++) {
                    results.put(indexes.get(i), saved.get(i));
                }
            } catch (BrokerException e) {
                indexes.forEach(index -> results.put(index, failedFuture(e)));
            }
        });
        return List.copyOf(results.values());
    }

    /** @param reads may wait for disks */
    static CompletableFuture<Void> signal(LedQueue led, JobSignal signal, Executor reads) {
        QueueChecks.signal(signal);
        return target(led, signal, reads)
                // A leader that was replaced may lack the job, or its retry.
                .exceptionallyCompose(
                        rejected -> led.reader().confirm().thenCompose(leads -> target(led, signal, reads)))
                .thenCompose(offset -> offset.isEmpty()
                        ? completedFuture(true)
                        : led.leader().steps().signal(offset.getAsLong(), signal))
                .thenCompose(stored -> stored ? completedFuture(OptionalLong.empty()) : target(led, signal, reads))
                .thenAccept(stillNew -> {
                    if (stillNew.isPresent()) {
                        throw new BrokerException(ErrorCode.NOT_READY, "The job's state is changing.");
                    }
                });
    }

    private static CompletableFuture<OptionalLong> target(LedQueue led, JobSignal signal, Executor reads) {
        return NotLocalException.retrying(() -> led.reader().jobs().signalTarget(signal), reads);
    }
}
