package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Json;
import io.gq.console.http.Request;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Deadline;
import io.gq.gateway.cluster.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Collects one page of jobs or dead letters, partition by partition. Used once. */
final class QueuePager<T> {

    private static final Duration TIME_MAX = Duration.ofSeconds(5);
    private static final int PAGE_BYTES = 4 << 20;

    private final Cluster cluster;
    private final Request request;
    private final Call<QueueScan, QueueScan.Step<T>> call;
    private final QueueService.Queue queue;
    private final Deadline deadline;
    private final List<T> items = new ArrayList<>();
    private final List<Integer> unavailable = new ArrayList<>();
    private int partition;
    private String cursor;
    private long bytes;

    QueuePager(Cluster cluster, Request request, Call<QueueScan, QueueScan.Step<T>> call) {
        this.cluster = cluster;
        this.request = request;
        this.call = call;
        queue = cluster.queue(request.principal(), request.path("queue"));
        deadline = cluster.deadline(TIME_MAX);
        String after = request.query("after", "0:");
        String[] parts = after.split(":", -1);
        if (parts.length != 2) {
            throw Failures.invalidCursor(after);
        }
        partition = (int) Inputs.number("after", parts[0], 0, queue.partitions() - 1L);
        cursor = parts[1];
    }

    CompletableFuture<Page<T>> run() {
        return Async.repeat(this::step)
                .thenApply(done -> new Page<>(
                        items,
                        partition < queue.partitions() ? partition + ":" + cursor : null,
                        null,
                        unavailable,
                        null));
    }

    private CompletableFuture<Boolean> step() {
        QueueScan scan = new QueueScan(
                queue.name(), partition, QueueFilter.of(request), cursor, request.limit() - items.size(), false);
        return cluster.atLeader(request.principal(), queue.topic(), partition, call, scan)
                .exceptionally(failure -> {
                    Failures.tolerateOutage(failure);
                    unavailable.add(partition);
                    return new QueueScan.Step<>(List.of(), null);
                })
                .thenApply(step -> {
                    items.addAll(step.items());
                    bytes += Json.write(step.items()).length;
                    partition += step.next() == null ? 1 : 0;
                    cursor = requireNonNullElse(step.next(), "");
                    return partition < queue.partitions()
                            && items.size() < request.limit()
                            && bytes < PAGE_BYTES
                            && !deadline.passed();
                });
    }
}
