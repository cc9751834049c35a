package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Control;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lists named schedules, and pauses, resumes and fires them. */
final class NamedSchedules {

    private record Query(String topic, String fromName, int max) {}

    private record Change(String topic, String name, Control control) {}

    private final Cluster cluster;
    private final Call<Query, List<Schedule>> list;
    private final Call<Change, Schedule> control;

    NamedSchedules(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead("schedules.named", Query.class, new TypeReference<>() {}, this::localList);
        control = cluster.defineWrite("schedules.control", Change.class, new TypeReference<>() {}, this::localControl);
    }

    private CompletableFuture<List<Schedule>> localList(Principal principal, Query query) {
        TopicId topic = cluster.topic(principal, query.topic()).id();
        return cluster.local()
                .schedules()
                .named(principal, TopicSpec.named(query.topic()), query.fromName(), query.max())
                .thenApply(found ->
                        found.stream().map(listed -> Schedule.of(topic, listed)).toList());
    }

    private CompletableFuture<Schedule> localControl(Principal principal, Change change) {
        TopicId topic = cluster.topic(principal, change.topic()).id();
        return cluster.local()
                .schedules()
                .control(principal, TopicSpec.named(change.topic()), change.name(), change.control())
                .thenApply(listed -> Schedule.of(topic, listed));
    }

    void register(Routes routes) {
        routes.get("/topics/{topic}/named-schedules", this::page, "limit", "after");
        routes.get("/topics/{topic}/schedules/{schedule}", this::get);
        for (Control action : Control.values()) {
            routes.change(
                    "POST",
                    "/topics/{topic}/schedules/{schedule}/" + Texts.label(action),
                    request -> change(request, action),
                    Request.EXPECTED_ID);
        }
    }

    private CompletableFuture<?> page(Request request) {
        String after = request.query("after");
        return from(request, after == null ? "" : after + '\0', request.limit() + 1)
                .thenApply(found -> Page.first(
                        found.stream(), request.limit(), false, schedule -> Objects.requireNonNull(schedule.name())));
    }

    private CompletableFuture<?> get(Request request) {
        String name = request.path("schedule");
        return from(request, name, 1)
                .thenApply(found -> found.stream()
                        .filter(schedule -> name.equals(schedule.name()))
                        .findFirst()
                        .orElseThrow(() -> new BrokerException(
                                ErrorCode.UNKNOWN_SCHEDULE,
                                "The topic has no schedule named " + Failures.quote(name) + ".")));
    }

    private CompletableFuture<List<Schedule>> from(Request request, String name, int max) {
        String topic = request.path("topic");
        return cluster.atLeader(
                request.principal(), topic, ScheduleService.NAMES_PARTITION, list, new Query(topic, name, max));
    }

    private CompletableFuture<?> change(Request request, Control action) {
        request.requireNoBody();
        cluster.require(Feature.SCHEDULE_STATUS, "Pausing, resuming or firing a schedule");
        Change change = new Change(request.path("topic"), request.path("schedule"), action);
        return cluster.atLeader(
                Schedule.expecting(request, change.name()),
                change.topic(),
                ScheduleService.NAMES_PARTITION,
                control,
                change);
    }
}
