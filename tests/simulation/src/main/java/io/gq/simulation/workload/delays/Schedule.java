package io.gq.simulation.workload.delays;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.DeleteScheduleRequest;
import io.gq.proto.v1.PutScheduleRequest;
import io.gq.proto.v1.PutScheduleResponse;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A named schedule, whose rule and start never change. A replacement changes only its record and partition. */
final class Schedule {

    private static final long MINUTE_MS = 60_000;

    final String name;
    private final Topic topic;
    private final boolean cron;
    private final long intervalMs;
    private final long startMs;
    private final Map<String, TopicPartition> versions = new HashMap<>();
    private final Set<Long> firings = new HashSet<>();

    /** A put may still be in flight, and would create the schedule again after a deletion. */
    private boolean putInDoubt;

    private boolean acknowledged;
    private boolean deleting;
    private long deletedMs = Long.MAX_VALUE;

    Schedule(Stage stage, Topic topic, String name, boolean cron) {
        this.name = name;
        this.topic = topic;
        this.cron = cron;
        this.intervalMs = cron ? MINUTE_MS : Draw.between(stage.random(), 1_000, 4_000);
        this.startMs = cron ? 0 : stage.wallMs() + Draw.between(stage.random(), 0, 3_000);
    }

    /** The name of the schedule that a record is a firing of. */
    static String nameIn(StoredRecord firing) {
        return firing.value().substring(0, firing.value().indexOf('.'));
    }

    /** Creates or replaces it. */
    void put(Router router) {
        Stage stage = router.stage();
        String value = name + "." + versions.size();
        TopicPartition target = topic.anyPartition(stage.random());
        versions.put(value, target);
        NewRecord record = cron
                ? NewRecord.of(value).with(BrokerHeaders.CRON, "* * * * *").with(BrokerHeaders.ZONE, "Europe/Berlin")
                : NewRecord.of(value).with(BrokerHeaders.EVERY, intervalMs).with(BrokerHeaders.DELIVER_AT, startMs);
        PutScheduleRequest request = PutScheduleRequest.newBuilder()
                .setTopic(topic.name())
                .setName(name)
                .setPartition(target.partition())
                .setBatch(ByteString.copyFrom(Batch.of(record).encode(stage.wallMs())))
                .build();
        stage.note("schedules: put " + value + " every " + intervalMs + " ms into " + target);
        PutScheduleResponse response = router.atLeader(topic.partition(0), node -> {
            try {
                return router.call(node, SchedulesGrpc.getPutMethod(), request);
            } catch (CallFailure e) {
                putInDoubt |= e.outcomeUnknown();
                throw e;
            }
        });
        acknowledged = true;
        if (response.getReplaced()) {
            stage.reached("schedule: replaced");
        }
    }

    void delete(Router router) {
        boolean certainlyStored = acknowledged && !deleting;
        deleting = true;
        DeleteScheduleRequest request = DeleteScheduleRequest.newBuilder()
                .setTopic(topic.name())
                .setName(name)
                .build();
        try {
            router.atLeader(topic.partition(0), SchedulesGrpc.getDeleteMethod(), request);
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.UNKNOWN_SCHEDULE)) {
                throw e;
            }
            require(
                    !certainlyStored || e.outcomeUnknown(),
                    "%s is unknown, although it was stored and never deleted.",
                    name);
        }
        router.stage().note("schedules: deleted " + name);
        deletedMs = Math.min(deletedMs, router.stage().wallMs());
    }

    boolean cron() {
        return cron;
    }

    boolean deleting() {
        return deleting;
    }

    boolean putInDoubt() {
        return putInDoubt;
    }

    boolean firedAfter(long timeMs) {
        return firings.stream().anyMatch(dueMs -> dueMs > timeMs);
    }

    /** Returns whether it has fired for a due time after the period. If so, none within the period may be missing. */
    boolean firedThroughout(long fromMs, long toMs) {
        if (!firedAfter(toMs)) {
            return false;
        }
        for (long dueMs = fromMs + Math.floorMod(startMs - fromMs, intervalMs); dueMs < toMs; dueMs += intervalMs) {
            require(firings.contains(dueMs), "%s did not fire for %s, although there was no fault.", name, dueMs);
        }
        return true;
    }

    /** Checks a firing when a reader receives it. Its timestamp is its due time. */
    void fired(TopicPartition partition, StoredRecord firing, long nowMs) {
        long dueMs = firing.timestampMs();
        long toleranceMs = Waiting.CLOCK_TOLERANCE.toMillis();
        require(partition.equals(versions.get(firing.value())), "%s does not belong in %s.", firing, partition);
        require(firings.add(dueMs), "%s fired twice for the same time: %s", name, firing);
        require(dueMs <= nowMs + toleranceMs, "%s came %s ms early.", firing, dueMs - nowMs);
        require(
                dueMs - toleranceMs <= deletedMs,
                "%s was due after its schedule was deleted at %s.",
                firing,
                deletedMs);
        require(
                dueMs >= startMs && (dueMs - startMs) % intervalMs == 0,
                "%s is not due every %s ms from %s.",
                firing,
                intervalMs,
                startMs);
    }
}
