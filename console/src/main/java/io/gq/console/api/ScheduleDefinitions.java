package io.gq.console.api;

import static io.gq.core.service.ScheduleService.NAMES_PARTITION;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.Feature;
import io.gq.core.definitions.ScheduleEntry;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Control;
import io.gq.core.service.ScheduleService.Position;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads and changes named schedules on the leader that stores them, for {@link ServiceAccess}. */
final class ScheduleDefinitions {

    private static final int RECORDS_SEARCHED = 1_000;

    private record Named(String topic, String name) {}

    private record Put(String topic, String name, int partition, ByteBuffer batch, boolean skipIfOpen) {}

    private record Pause(String topic, String name, boolean paused) {}

    private record Unnamed(List<Integer> partitions, boolean possible) {}

    private final Cluster cluster;
    private final Call<String, Unnamed> unnamed;
    private final Call<Named, List<ScheduleEntry>> list;
    private final Call<Put, ScheduleService.Saved> put;
    private final Call<Pause, Void> pause;
    private final Call<Named, Void> delete;

    ScheduleDefinitions(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead("definitions.schedules", Named.class, new TypeReference<>() {}, this::localPage);
        unnamed = cluster.defineRead(
                "definitions.unnamed-schedules", String.class, new TypeReference<>() {}, this::localUnnamed);
        put = cluster.defineWrite(
                "definitions.put-schedule",
                Put.class,
                new TypeReference<>() {},
                (principal, call) -> local().put(
                                principal,
                                TopicSpec.named(call.topic()),
                                call.name(),
                                call.partition(),
                                call.batch().duplicate(),
                                call.skipIfOpen()));
        pause = cluster.defineWrite(
                "definitions.pause-schedule",
                Pause.class,
                new TypeReference<>() {},
                (principal, call) -> local().control(
                                principal,
                                TopicSpec.named(call.topic()),
                                call.name(),
                                call.paused() ? Control.PAUSE : Control.RESUME)
                        .thenAccept(schedule -> {}));
        delete = cluster.defineWrite(
                "definitions.delete-schedule",
                Named.class,
                new TypeReference<>() {},
                (principal, call) -> local().delete(principal, TopicSpec.named(call.topic()), call.name()));
    }

    private ScheduleService local() {
        return cluster.local().schedules();
    }

    private CompletableFuture<List<ScheduleEntry>> localPage(Principal principal, Named from) {
        return local().stored(principal, TopicSpec.named(from.topic()), from.name())
                .thenApply(page -> page.stream()
                        .map(stored -> ScheduleEntry.existing(from.topic(), stored))
                        .toList());
    }

    CompletableFuture<List<ScheduleEntry>> list(Principal principal, String topic) {
        List<ScheduleEntry> all = new ArrayList<>();
        return Async.repeat(() -> {
                    String from = all.isEmpty() ? "" : all.get(all.size() - 1).name() + '\0';
                    return cluster.atLeader(principal, topic, NAMES_PARTITION, list, new Named(topic, from))
                            .thenApply(all::addAll);
                })
                .thenApply(done -> all);
    }

    private CompletableFuture<Unnamed> localUnnamed(Principal principal, String topic) {
        return local().list(principal, TopicSpec.named(topic), Position.START, RECORDS_SEARCHED)
                .thenApply(page -> new Unnamed(
                        page.partitions(),
                        page.more()
                                || page.records().stream()
                                        .anyMatch(record -> record.name().isEmpty()
                                                && record.repeat().isPresent())));
    }

    CompletableFuture<Boolean> mayHaveUnnamed(Principal principal, String topic) {
        int partitions = cluster.topic(principal, topic).partitions().size();
        return cluster.gather(principal, unnamed, topic).thenApply(gathered -> {
            Collection<Unnamed> parts = gathered.results().values();
            return parts.stream().anyMatch(Unnamed::possible)
                    || parts.stream()
                                    .flatMap(part -> part.partitions().stream())
                                    .distinct()
                                    .count()
                            < partitions;
        });
    }

    CompletableFuture<?> put(Principal principal, ScheduleEntry schedule) {
        if (schedule.skipIfOpen()) {
            cluster.require(Feature.SCHEDULE_STATUS, "The field skip_if_open");
        }
        String topic = schedule.topic();
        int partition = schedule.partitionIn(
                cluster.topic(principal, topic).partitions().size());
        return cluster.atLeader(
                principal,
                topic,
                NAMES_PARTITION,
                put,
                new Put(topic, schedule.name(), partition, schedule.batch(), schedule.skipIfOpen()));
    }

    CompletableFuture<?> pause(Principal principal, String topic, String name, boolean paused) {
        return cluster.atLeader(principal, topic, NAMES_PARTITION, pause, new Pause(topic, name, paused));
    }

    CompletableFuture<?> delete(Principal principal, String topic, String name) {
        return cluster.atLeader(principal, topic, NAMES_PARTITION, delete, new Named(topic, name));
    }
}
