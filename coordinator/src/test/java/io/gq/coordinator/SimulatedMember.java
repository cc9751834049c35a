package io.gq.coordinator;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A consumer as it ought to behave: it stops what it is told to give up, which takes a while, and says so. */
final class SimulatedMember {

    /** Topic and partition. */
    record Place(TopicId topic, int partition) {}

    final String id;
    final Set<Place> reading = new HashSet<>();
    final Set<Place> stopping = new HashSet<>();
    private final SimulatedShard shard;
    private final String instance;
    private final GroupService.Subscription subscription;
    private final Duration stopTakes;
    private boolean gone;
    private @Nullable ErrorCode refused;
    private int epoch;
    private int joined;
    private @Nullable CompletableFuture<GroupService.Assignment> call;

    SimulatedMember(SimulatedShard shard, String id, String instance, Duration stopTakes, String... topics) {
        this(shard, id, instance, stopTakes, new GroupService.Subscription(List.of(topics), "", ""));
    }

    SimulatedMember(
            SimulatedShard shard,
            String id,
            String instance,
            Duration stopTakes,
            GroupService.Subscription subscription) {
        this.shard = shard;
        this.id = id;
        this.instance = instance;
        this.stopTakes = stopTakes;
        this.subscription = subscription;
        beat();
    }

    int epoch() {
        return epoch;
    }

    /** How often it had to join. */
    int joined() {
        return joined;
    }

    /** Why a call of it was refused last. */
    @Nullable
    ErrorCode refused() {
        return refused;
    }

    /** The process is killed: the broker sees the connection break. */
    void kill() {
        gone = true;
        if (call != null) {
            call.cancel(false);
        }
    }

    /** The process stands still, its connection stays open until the broker gives up waiting. */
    void freeze() {
        gone = true;
    }

    void leave() {
        gone = true;
        CompletableFuture<Void> unused = shard.leader().leave("g", id);
    }

    private void beat() {
        if (gone) {
            return;
        }
        joined += epoch == 0 ? 1 : 0;
        try {
            CompletableFuture<GroupService.Assignment> answer = shard.leader()
                    .heartbeat(new GroupService.Heartbeat(
                            "g",
                            id,
                            instance,
                            epoch,
                            epoch == 0 ? Optional.of(subscription) : Optional.empty(),
                            new GroupService.Consumer(id, "host", ""),
                            partitions(reading),
                            partitions(stopping),
                            Duration.ofSeconds(10),
                            Duration.ofSeconds(5)));
            call = answer;
            CompletableFuture<?> unused = answer.whenComplete((assignment, failure) -> {
                if (call == answer && !gone) {
                    call = null;
                    take(assignment, failure);
                }
            });
        } catch (BrokerException e) {
            take(null, e);
        }
    }

    private void take(GroupService.@Nullable Assignment assignment, @Nullable Throwable failure) {
        if (assignment == null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            refused = cause instanceof BrokerException why ? why.code() : null;
            if (cause instanceof BrokerException refused && refused.code() == ErrorCode.UNKNOWN_MEMBER) {
                reading.clear();
                stopping.clear();
                epoch = 0;
            } else if (cause instanceof CancellationException) {
                return;
            } else if (cause instanceof BrokerException refused && refused.code() == ErrorCode.MEMBER_FENCED) {
                gone = true;
                return;
            }
            shard.scheduler.after(Duration.ofMillis(100), this::beat);
            return;
        }
        epoch = assignment.epoch();
        Set<Place> wanted = new HashSet<>();
        assignment
                .partitions()
                .forEach(topic -> topic.partitions().forEach(p -> wanted.add(new Place(topic.topic(), p))));
        for (Place place : List.copyOf(reading)) {
            if (!wanted.contains(place)) {
                reading.remove(place);
                stopping.add(place);
                shard.scheduler.after(stopTakes, () -> stopped(place));
            }
        }
        wanted.stream().filter(place -> !stopping.contains(place)).forEach(reading::add);
        shard.scheduler.after(Duration.ofMillis(1), this::beat);
    }

    private void stopped(Place place) {
        stopping.remove(place);
        CompletableFuture<GroupService.Assignment> waiting = call;
        if (waiting != null && !gone) {
            call = null; // the answer is of no use any more
            waiting.cancel(false);
            beat();
        }
    }

    private static List<GroupService.Partitions> partitions(Set<Place> places) {
        Map<String, GroupService.Partitions> byTopic = new TreeMap<>();
        for (Place place : places) {
            byTopic.merge(
                    place.topic().toString(),
                    new GroupService.Partitions(place.topic(), List.of(place.partition())),
                    (one, other) -> {
                        List<Integer> all = new ArrayList<>(one.partitions());
                        all.addAll(other.partitions());
                        return new GroupService.Partitions(one.topic(), all);
                    });
        }
        return List.copyOf(byTopic.values());
    }
}
