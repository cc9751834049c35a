package io.gq.broker.queues;

import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.LeaseLostException;
import io.gq.core.queue.Settlement;
import io.gq.partition.state.queue.OffsetRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Distributes a request's settlements to their partitions. Each succeeds or fails on its own. Used once. */
final class SettleCall {

    private final LedQueues queues;
    private final QueueImage queue;
    private final List<Settlement> settlements;
    private final Submitter submitter;
    private final @Nullable BrokerException[] failures;

    /** Passes one partition's settlements to its leader, before {@link #start} returns. */
    interface Submitter {
        CompletableFuture<List<List<OffsetRange>>> submit(LedQueue led, List<Settlement> settlements);
    }

    SettleCall(LedQueues queues, QueueImage queue, List<Settlement> settlements, Submitter submitter) {
        this.queues = queues;
        this.queue = queue;
        this.settlements = settlements;
        this.submitter = submitter;
        this.failures = new BrokerException[settlements.size()];
    }

    CompletableFuture<List<@Nullable BrokerException>> start() {
        Map<Integer, List<Integer>> byPartition = new HashMap<>();
        for (int i = 0; i < settlements.size(); i++) {
            try {
                QueueChecks.settlement(settlements.get(i));
                byPartition
                        .computeIfAbsent(settlements.get(i).partition(), partition -> new ArrayList<>())
                        .add(i);
            } catch (BrokerException e) {
                failures[i] = e;
            }
        }
        List<CompletableFuture<?>> calls = new ArrayList<>();
        byPartition.forEach((partition, indexes) -> calls.add(settle(partition, indexes)));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .thenApply(done -> Arrays.asList(failures));
    }

    private CompletableFuture<?> settle(int partition, List<Integer> indexes) {
        CompletableFuture<List<List<OffsetRange>>> call;
        try {
            call = submitter.submit(
                    queues.serving(queue, partition),
                    indexes.stream().map(settlements::get).toList());
        } catch (BrokerException e) {
            if (e.code() == ErrorCode.DRY_RUN_PASSED) {
                throw e; // it is the outcome of the request, and not of one settlement
            }
            call = CompletableFuture.failedFuture(e);
        }
        return call.handle((rejected, failure) -> {
            for (int i = 0; i < indexes.size(); i++) {
                failures[indexes.get(i)] =
                        failure != null ? ErrorMapping.toBrokerException(failure) : lost(partition, rejected.get(i));
            }
            return null;
        });
    }

    private @Nullable BrokerException lost(int partition, List<OffsetRange> rejected) {
        if (rejected.isEmpty()) {
            return null;
        }
        return new LeaseLostException(
                "The worker no longer holds offsets [" + rejected.get(0).from() + ","
                        + rejected.get(rejected.size() - 1).to() + ") in partition " + partition + " of queue '"
                        + queue.name() + "'.",
                rejected.stream()
                        .map(range -> new LeaseLostException.Lost(range.from(), range.to()))
                        .toList());
    }
}
