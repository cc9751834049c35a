package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.activity.FlowSample;
import io.gq.core.activity.QueueWork;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Adds up the brokers' recent rates and backlogs of one topic, queue, group or route. */
final class FlowsResource {

    private record Query(FlowSample.Subject subject, String name) {}

    private record Sample(
            long timeMs,
            double inPerS,
            double outPerS,
            long backlog,
            @Nullable Double deadPerS,
            @Nullable Double waitMs,
            @Nullable Double durationMs) {

        static Sample of(FlowSample sum, FlowSample.Subject subject) {
            QueueWork work = sum.work();
            return new Sample(
                    sum.timeMs(),
                    sum.inPerS(),
                    sum.outPerS(),
                    sum.backlog(),
                    subject == FlowSample.Subject.QUEUE ? Double.valueOf(work.dead()) : null,
                    mean(work.waitedMs(), work.started()),
                    mean(work.workedMs(), work.completed()));
        }

        private static @Nullable Double mean(double total, double records) {
            return records > 0 ? Double.valueOf(total / records) : null;
        }
    }

    private record Flow(long intervalMs, List<Sample> samples, List<Integer> unavailableBrokers) {}

    private final Cluster cluster;
    private final Call<Query, List<FlowSample>> samples;

    FlowsResource(Cluster cluster) {
        this.cluster = cluster;
        samples = cluster.defineRead(
                "flows.samples",
                Query.class,
                new TypeReference<>() {},
                (principal, query) ->
                        completedFuture(cluster.backend().activity().flow(principal, query.subject(), query.name())));
    }

    void register(Routes routes) {
        routes.get(
                "/topics/{topic}/flow",
                request -> flow(
                        request,
                        FlowSample.Subject.TOPIC,
                        cluster.topic(request.principal(), request.path("topic"))
                                .name()));
        routes.get(
                "/queues/{queue}/flow",
                request -> flow(
                        request,
                        FlowSample.Subject.QUEUE,
                        cluster.queue(request.principal(), request.path("queue"))
                                .name()));
        routes.get("/groups/{group}/flow", request -> flow(request, FlowSample.Subject.GROUP, request.path("group")));
        routes.get("/routes/{route}/flow", request -> flow(request, FlowSample.Subject.ROUTE, request.path("route")));
    }

    /** A sum that lacks a partition would look like a shrinking backlog, so it is left out. */
    private CompletableFuture<Flow> flow(Request request, FlowSample.Subject subject, String name) {
        return cluster.gather(request.principal(), samples, new Query(subject, name))
                .thenApply(gathered -> {
                    Map<Long, FlowSample> sums = new TreeMap<>();
                    gathered.results()
                            .values()
                            .forEach(found ->
                                    found.forEach(sample -> sums.merge(sample.timeMs(), sample, FlowSample::plus)));
                    return new Flow(
                            FlowSample.INTERVAL.toMillis(),
                            sums.values().stream()
                                    .filter(FlowSample::complete)
                                    .map(sum -> Sample.of(sum, subject))
                                    .toList(),
                            gathered.unavailable());
                });
    }
}
