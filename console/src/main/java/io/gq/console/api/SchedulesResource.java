package io.gq.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.Feature;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.records.RecordDraft;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Creates and deletes schedules, and cancels or delivers delayed records. */
final class SchedulesResource {

    private record NewSchedule(
            @Nullable String cron,
            @Nullable String zone,
            @Nullable Long everyMs,
            @Nullable NewRecord record,
            @Nullable NewJob job,
            boolean skipIfOpen) {}

    private record Put(String topic, String name, int partition, ByteBuffer batch, boolean skipIfOpen) {}

    private record Named(String topic, String name) {}

    private record Delayed(String topic, int partition, long offset) {}

    private final Cluster cluster;
    private final Call<Put, ScheduleService.Saved> put;
    private final Call<Named, Void> delete;
    private final Call<Delayed, Void> cancel;
    private final Call<Delayed, Void> deliver;

    SchedulesResource(Cluster cluster) {
        this.cluster = cluster;
        put = cluster.defineWrite(
                "schedules.put",
                Put.class,
                new TypeReference<>() {},
                (principal, call) -> schedules()
                        .put(
                                principal,
                                TopicSpec.named(call.topic()),
                                call.name(),
                                call.partition(),
                                call.batch().duplicate(),
                                call.skipIfOpen()));
        delete = cluster.defineWrite(
                "schedules.delete",
                Named.class,
                new TypeReference<>() {},
                (principal, call) -> schedules().delete(principal, TopicSpec.named(call.topic()), call.name()));
        cancel = cluster.defineWrite(
                "schedules.cancel",
                Delayed.class,
                new TypeReference<>() {},
                (principal, call) ->
                        schedules().cancel(principal, TopicSpec.named(call.topic()), call.partition(), call.offset()));
        deliver = cluster.defineWrite(
                "schedules.deliver",
                Delayed.class,
                new TypeReference<>() {},
                (principal, call) -> schedules()
                        .deliverNow(principal, TopicSpec.named(call.topic()), call.partition(), call.offset()));
    }

    private ScheduleService schedules() {
        return cluster.local().schedules();
    }

    void register(Routes routes) {
        routes.change("PUT", "/topics/{topic}/schedules/{schedule}", this::save);
        routes.change(
                "DELETE",
                "/topics/{topic}/schedules/{schedule}",
                request -> cluster.atLeader(
                        Schedule.expecting(request, request.path("schedule")),
                        request.path("topic"),
                        ScheduleService.NAMES_PARTITION,
                        delete,
                        new Named(request.path("topic"), request.path("schedule"))),
                Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/topics/{topic}/partitions/{partition}/delayed/{offset}",
                request -> change(request, cancel),
                Request.EXPECTED_ID);
        routes.change(
                "POST",
                "/topics/{topic}/partitions/{partition}/delayed/{offset}/deliver",
                request -> change(request, deliver),
                Request.EXPECTED_ID);
    }

    private CompletableFuture<?> change(Request request, Call<Delayed, Void> call) {
        request.requireNoBody();
        Delayed record = new Delayed(request.path("topic"), request.partition(), request.offset());
        return cluster.atLeader(Schedule.expecting(request, ""), record.topic(), record.partition(), call, record);
    }

    private CompletableFuture<?> save(Request request) {
        NewSchedule body = request.body(NewSchedule.class);
        NewJob job = body.job();
        Inputs.check((body.cron() == null) != (body.everyMs() == null), "Send either cron or every_ms.");
        Inputs.check(body.zone() == null || body.cron() != null, "The field zone requires cron.");
        Inputs.check((body.record() == null) != (job == null), "Send either record or job.");
        if (body.skipIfOpen()) {
            cluster.require(Feature.SCHEDULE_STATUS, "The field skip_if_open");
        }
        String name = request.path("schedule");
        TopicDescription topic = cluster.topic(request.principal(), request.path("topic"));
        RecordDraft once = job == null
                ? body.record().draft()
                : job.draft(
                        cluster,
                        cluster.queue(request.principal(), topic.name()),
                        requireNonNullElse(job.id(), name),
                        StringFormat.of(request));
        RecordDraft record = body.cron() == null
                ? once.withHeader(BrokerHeaders.EVERY, body.everyMs())
                : once.withHeader(BrokerHeaders.ZONE, requireNonNullElse(body.zone(), "UTC"))
                        .withHeader(BrokerHeaders.CRON, body.cron());
        int partition = record.partitionIn(
                topic, Murmur2.partition(UTF_8.encode(name), topic.partitions().size()));
        return cluster.atLeader(
                request.principal(),
                topic.name(),
                ScheduleService.NAMES_PARTITION,
                put,
                new Put(
                        topic.name(),
                        name,
                        partition,
                        record.batch(Compression.NONE, 0, Repeat.BYTES_MAX),
                        body.skipIfOpen()));
    }
}
