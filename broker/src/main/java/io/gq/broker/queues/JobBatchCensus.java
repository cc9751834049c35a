package io.gq.broker.queues;

import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.PartitionImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.queue.BatchTally;
import io.gq.proto.v1.JobBatchTally;
import io.gq.proto.v1.TallyBatchesRequest;
import io.gq.proto.v1.TallyBatchesResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** Adds up what all partitions of a queue know about batches of jobs. Each result has one tally per batch, in order. Thread-safe. */
record JobBatchCensus(LeaderTable leaders, QueuePeerClient peers) {

    /** Costs no commit and no barrier, and may miss recent jobs. */
    private CompletableFuture<List<BatchTally>> approximate(PlacedQueue queue, List<String> batches) {
        return gather(queue, batches, false);
    }

    /** Includes every job that was acknowledged before the call. The partitions are not read at the same moment. */
    CompletableFuture<List<BatchTally>> exact(PlacedQueue queue, List<String> batches) {
        return gather(queue, batches, true);
    }

    /**
     * Returns those of the batches that have ended, by name. A job can add another to its batch just before it ends, in a partition that was
     * already counted. A batch has therefore ended only if a second count, started after the first has finished, finds the same.
     */
    CompletableFuture<Map<String, BatchTally>> ended(PlacedQueue queue, List<String> batches) {
        return approximate(queue, batches).thenCompose(tallies -> {
            Map<String, BatchTally> first = byName(batches, tallies);
            first.values().removeIf(tally -> tally.open() > 0);
            List<String> candidates = List.copyOf(first.keySet());
            return exact(queue, candidates).thenApply(again -> {
                first.entrySet().retainAll(byName(candidates, again).entrySet());
                return first;
            });
        });
    }

    static Map<String, BatchTally> byName(List<String> batches, List<BatchTally> tallies) {
        Map<String, BatchTally> byName = new LinkedHashMap<>();
        IntStream.range(0, batches.size()).forEach(i -> byName.put(batches.get(i), tallies.get(i)));
        return byName;
    }

    private CompletableFuture<List<BatchTally>> gather(PlacedQueue queue, List<String> batches, boolean exact) {
        CompletableFuture<List<BatchTally>> sum =
                CompletableFuture.completedFuture(Collections.nCopies(batches.size(), BatchTally.NONE));
        if (batches.isEmpty()) {
            return sum;
        }
        Map<NodeId, List<Integer>> byLeader = new LinkedHashMap<>();
        for (PartitionImage partition : queue.topic().partitions()) {
            NodeId leader = leaders.leaderOf(partition.group())
                    .map(LeaderTable.Leader::node)
                    .orElse(null);
            if (leader == null) {
                return CompletableFuture.failedFuture(new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "Partition " + partition.partition() + " of queue '"
                                + queue.queue().name() + "' has no leader."));
            }
            byLeader.computeIfAbsent(leader, node -> new ArrayList<>()).add(partition.partition());
        }
        for (Map.Entry<NodeId, List<Integer>> led : byLeader.entrySet()) {
            TallyBatchesRequest.Builder request = TallyBatchesRequest.newBuilder()
                    .setQueueId(queue.queue().id().toString())
                    .addAllPartitions(led.getValue())
                    .addAllBatches(batches)
                    .setExact(exact);
            sum = sum.thenCombine(
                    peers.tallyBatches(led.getKey(), request).thenApply(JobBatchCensus::decode), JobBatchCensus::plus);
        }
        return sum;
    }

    /**
     * Serves another broker's request.
     *
     * @param serving the queue's partitions that this broker leads
     * @param reads may wait for disks
     */
    static CompletableFuture<TallyBatchesResponse> respond(
            TallyBatchesRequest request, List<LedQueue> serving, Executor reads) {
        List<LedQueue> wanted = serving.stream()
                .filter(led -> request.getPartitionsList().contains(led.partition()))
                .toList();
        if (wanted.size() < request.getPartitionsCount()) {
            throw new BrokerException(
                    ErrorCode.NOT_LEADER, "This broker does not lead all of these partitions of the queue.");
        }
        List<String> batches = request.getBatchesList();
        CompletableFuture<List<BatchTally>> sum =
                CompletableFuture.completedFuture(Collections.nCopies(batches.size(), BatchTally.NONE));
        for (LedQueue led : wanted) {
            sum = sum.thenCombine(
                    request.getExact()
                            ? exact(led, batches, reads)
                            : CompletableFuture.supplyAsync(
                                    () -> plus(delayed(led, batches), entered(led, batches)), reads),
                    JobBatchCensus::plus);
        }
        return sum.thenApply(JobBatchCensus::encode);
    }

    /** A job moves from the delay index through the log into the queue, so reading in that order misses none. */
    private static CompletableFuture<List<BatchTally>> exact(LedQueue led, List<String> batches, Executor reads) {
        return led.leader()
                .confirm()
                .thenComposeAsync(
                        leads -> led.replica().deliveries().completions().catchUp(), reads)
                .thenApplyAsync(indexed -> delayed(led, batches), reads)
                .thenCompose(delayed -> led.leader()
                        .batches()
                        .catchUp()
                        .thenApplyAsync(done -> plus(delayed, entered(led, batches)), reads));
    }

    private static List<BatchTally> delayed(LedQueue led, List<String> batches) {
        return batches.stream()
                .map(led.replica().deliveries().completions()::tally)
                .toList();
    }

    private static List<BatchTally> entered(LedQueue led, List<String> batches) {
        return batches.stream().map(led.leader().batches()::tally).toList();
    }

    private static List<BatchTally> plus(List<BatchTally> some, List<BatchTally> others) {
        return IntStream.range(0, some.size())
                .mapToObj(i -> some.get(i).plus(others.get(i)))
                .toList();
    }

    private static TallyBatchesResponse encode(List<BatchTally> tallies) {
        TallyBatchesResponse.Builder response = TallyBatchesResponse.newBuilder();
        for (BatchTally tally : tallies) {
            response.addTallies(JobBatchTally.newBuilder()
                    .setOpen(tally.open())
                    .setCompleted(tally.completed())
                    .setDead(tally.dead())
                    .setCancelled(tally.cancelled())
                    .setWaiting(tally.waiting())
                    .setChanges(tally.changes())
                    .setEndedMs(tally.endedMs()));
        }
        return response.build();
    }

    private static List<BatchTally> decode(TallyBatchesResponse response) {
        return response.getTalliesList().stream()
                .map(tally -> new BatchTally(
                        tally.getOpen(),
                        tally.getCompleted(),
                        tally.getDead(),
                        tally.getCancelled(),
                        tally.getWaiting(),
                        tally.getChanges(),
                        tally.getEndedMs()))
                .toList();
    }
}
