package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService;
import io.gq.core.service.Principal;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the most advanced reachable replica of each partition, with one call per broker and without a quorum. */
final class Logs {

    /**
     * @param waiting the offsets at the end that are not readable until an open transaction ends
     * @param transaction its id, if the caller may describe it
     */
    record Log(
            String topic,
            int partition,
            int broker,
            long start,
            long end,
            long bytes,
            long localBytes,
            long remoteBytes,
            long waiting,
            @Nullable String transaction) {

        /** The last stable offset. */
        long readableEnd() {
            return end - waiting;
        }
    }

    private record Query(List<String> topics) {}

    private record OffsetQuery(
            String topic, int partition, @Nullable Long timestampMs) {}

    /** @param found the first offset at or after the requested time, or the end */
    record Offsets(long start, long end, long found) {}

    private final Cluster cluster;
    private final Call<Query, List<Log>> list;
    private final Call<OffsetQuery, Offsets> offsets;

    Logs(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead("logs.list", Query.class, new TypeReference<>() {}, this::localLogs);
        offsets = cluster.defineRead("logs.offsets", OffsetQuery.class, new TypeReference<>() {}, this::localOffsets);
    }

    /** Partitions without a reachable replica are absent. */
    CompletableFuture<Map<TopicPartition, Log>> of(Principal principal, List<String> topics) {
        // A follower applies a deletion of records after its leader has confirmed it.
        Comparator<Log> order = Comparator.comparingLong(Log::end)
                .thenComparingLong(Log::start)
                .thenComparing(log -> log.broker() == cluster.self().value());
        return cluster.gather(principal, list, new Query(topics))
                .thenApply(gathered -> gathered.results().values().stream()
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(
                                log -> new TopicPartition(log.topic(), log.partition()),
                                log -> log,
                                BinaryOperator.maxBy(order))));
    }

    /** Asks the leader, which confirms the result with a quorum. */
    CompletableFuture<Offsets> offsets(Principal principal, String topic, int partition, @Nullable Long timestampMs) {
        return cluster.atLeader(principal, topic, partition, offsets, new OffsetQuery(topic, partition, timestampMs));
    }

    private CompletableFuture<List<Log>> localLogs(Principal principal, Query query) {
        return completedFuture(query.topics().stream()
                .flatMap(topic -> cluster.backend().operations().logs(principal, topic).stream()
                        .map(log -> new Log(
                                topic,
                                log.partition(),
                                cluster.self().value(),
                                log.startOffset(),
                                log.endOffset(),
                                log.bytes(),
                                log.localBytes(),
                                log.remoteBytes(),
                                log.endOffset() - log.stableOffset(),
                                log.transactionalId())))
                .toList());
    }

    private CompletableFuture<Offsets> localOffsets(Principal principal, OffsetQuery query) {
        List<FetchService.At> points =
                new ArrayList<>(List.of(new FetchService.At.Earliest(), new FetchService.At.Latest()));
        if (query.timestampMs() != null) {
            points.add(new FetchService.At.Timestamp(query.timestampMs()));
        }
        List<FetchService.OffsetQuery> queries = points.stream()
                .map(at -> new FetchService.OffsetQuery(TopicSpec.named(query.topic()), query.partition(), at))
                .toList();
        return cluster.local()
                .fetch()
                .listOffsets(principal, queries, ReadLevel.LINEARIZABLE)
                .thenApply(listed -> {
                    Failures.throwFirst(
                            listed.stream().map(FetchService.Listed::error).toList());
                    return new Offsets(
                            listed.get(0).offset(),
                            listed.get(1).offset(),
                            listed.get(listed.size() - 1).offset());
                });
    }
}
