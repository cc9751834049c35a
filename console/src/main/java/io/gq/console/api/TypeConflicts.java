package io.gq.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.ErrorCode;
import io.gq.core.record.Murmur2;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService.KnownJob;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the enqueued jobs that the queue already knew under another type. */
final class TypeConflicts {

    private record Query(String queue, int partition, List<KnownJob> jobs) {}

    private record Conflict(int index, String knownType) {}

    private final Cluster cluster;
    private final Call<Query, List<Conflict>> find;

    TypeConflicts(Cluster cluster) {
        this.cluster = cluster;
        find = cluster.defineRead("jobs.type-conflicts", Query.class, new TypeReference<>() {}, this::localFind);
    }

    /** Returns the known type of each such job. The enqueue has succeeded, so a leader that is unavailable or too old only reports none. */
    CompletableFuture<Map<KnownJob, String>> among(Principal principal, Queue queue, List<KnownJob> known) {
        Map<Integer, List<KnownJob>> byPartition = known.stream()
                .collect(Collectors.groupingBy(job -> Murmur2.partition(UTF_8.encode(job.key()), queue.partitions())));
        Map<KnownJob, String> types = new ConcurrentHashMap<>();
        return Async.map(
                        List.copyOf(byPartition.entrySet()),
                        part -> cluster.atLeader(
                                        principal,
                                        queue.topic(),
                                        part.getKey(),
                                        find,
                                        new Query(queue.name(), part.getKey(), part.getValue()))
                                .handle((conflicts, failure) -> {
                                    if (failure == null) {
                                        conflicts.forEach(
                                                one -> types.put(part.getValue().get(one.index()), one.knownType()));
                                    } else if (!Failures.isOutage(failure)) {
                                        Failures.tolerate(failure, ErrorCode.UNSUPPORTED_VERSION);
                                    }
                                    return part;
                                }))
                .thenApply(done -> types);
    }

    private CompletableFuture<List<Conflict>> localFind(Principal principal, Query query) {
        return cluster.local()
                .queues()
                .otherTypes(principal, query.queue(), query.partition(), query.jobs())
                .thenApply(TypeConflicts::conflicts);
    }

    private static List<Conflict> conflicts(List<@Nullable String> types) {
        List<Conflict> conflicts = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            String type = types.get(i);
            if (type != null) {
                conflicts.add(new Conflict(i, type));
            }
        }
        return conflicts;
    }
}
