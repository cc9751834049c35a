package io.gq.console.api;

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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Collects one page of jobs, newest first, by merging the partitions. Its cursor has an exclusive upper bound for each of them. Used once. */
final class NewestJobs {

    private static final Duration TIME_MAX = Duration.ofSeconds(5);
    private static final int PAGE_BYTES = 4 << 20;
    private static final int READ_MIN = 10;

    /** The jobs of one partition that were read but are not in the page yet, and where reading continues. */
    private static final class Source {
        private final int partition;
        private final Deque<JobView> jobs = new ArrayDeque<>();
        private long before;
        private boolean unavailable;

        Source(int partition, long before) {
            this.partition = partition;
            this.before = before;
        }

        boolean needsRead() {
            return jobs.isEmpty() && before > 0 && !unavailable;
        }

        long cursor() {
            return jobs.isEmpty() ? before : jobs.element().offset() + 1;
        }
    }

    private final Cluster cluster;
    private final Request request;
    private final Call<QueueScan, QueueScan.Step<JobView>> call;
    private final QueueService.Queue queue;
    private final Deadline deadline;
    private final List<Source> sources;
    private final List<JobView> items = new ArrayList<>();
    private long bytes;

    NewestJobs(Cluster cluster, Request request, Call<QueueScan, QueueScan.Step<JobView>> call) {
        this.cluster = cluster;
        this.request = request;
        this.call = call;
        queue = cluster.queue(request.principal(), request.path("queue"));
        deadline = cluster.deadline(TIME_MAX);
        String after = request.query("after");
        String[] bounds = after == null ? null : after.split(",", -1);
        if (after != null && bounds != null && bounds.length != queue.partitions()) {
            throw Failures.invalidCursor(after);
        }
        sources = IntStream.range(0, queue.partitions())
                .mapToObj(partition -> new Source(
                        partition,
                        bounds == null ? Long.MAX_VALUE : Inputs.number("after", bounds[partition], 0, Long.MAX_VALUE)))
                .toList();
    }

    CompletableFuture<Page<JobView>> run() {
        return Async.repeat(this::step).thenApply(done -> {
            boolean more = sources.stream().anyMatch(source -> !source.unavailable && source.cursor() > 0);
            return new Page<>(
                    items,
                    more
                            ? sources.stream()
                                    .map(source -> Long.toString(source.cursor()))
                                    .collect(Collectors.joining(","))
                            : null,
                    null,
                    sources.stream()
                            .filter(source -> source.unavailable)
                            .map(source -> source.partition)
                            .toList(),
                    null);
        });
    }

    private CompletableFuture<Boolean> step() {
        return Async.map(sources.stream().filter(Source::needsRead).toList(), this::read)
                .thenApply(done -> merge() && !deadline.passed());
    }

    /** Moves jobs into the page for as long as each partition's next one is known. Returns whether the page needs more. */
    private boolean merge() {
        while (items.size() < request.limit() && bytes < PAGE_BYTES) {
            if (sources.stream().anyMatch(Source::needsRead)) {
                return true;
            }
            Source newest = sources.stream()
                    .filter(source -> !source.jobs.isEmpty())
                    .max(Comparator.comparingLong(
                            source -> source.jobs.element().recencyMs()))
                    .orElse(null);
            if (newest == null) {
                break;
            }
            bytes += Json.write(newest.jobs.element()).length;
            items.add(newest.jobs.remove());
        }
        return false;
    }

    private CompletableFuture<Source> read(Source source) {
        int limit = Math.max(READ_MIN, 2 * request.limit() / sources.size());
        QueueScan scan = new QueueScan(
                queue.name(), source.partition, QueueFilter.of(request), Long.toString(source.before), limit, false);
        return cluster.atLeader(request.principal(), queue.topic(), source.partition, call, scan)
                .handle((step, failure) -> {
                    if (failure != null) {
                        Failures.tolerateOutage(failure);
                        source.unavailable = true;
                    } else {
                        source.jobs.addAll(step.items());
                        source.before = step.next() == null ? 0 : Long.parseLong(step.next());
                    }
                    return source;
                });
    }
}
