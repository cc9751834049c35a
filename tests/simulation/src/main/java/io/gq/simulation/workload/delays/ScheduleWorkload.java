package io.gq.simulation.workload.delays;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.ScheduledRecord;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Checks that named schedules fire at most once for each due time, and exactly once after the faults, never early, in the right partition, and only until they are deleted. */
public final class ScheduleWorkload implements Workload {

    private static final String NAME = "schedules";
    private static final int LIVE_MAX = 3;
    private static final Duration SETTLING = Duration.ofSeconds(10);
    private static final Duration OBSERVED = Duration.ofSeconds(15);

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final Map<String, Schedule> schedules = new TreeMap<>();
    private final Map<TopicPartition, LogReader> readers = new TreeMap<>();
    private Topic topic;

    public ScheduleWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        topic = Topic.create(router, NAME, Draw.between(random, 1, 3), Map.of());
        add(true).put(router);
        add(false).put(router);
    }

    private Schedule add(boolean cron) {
        Schedule schedule = new Schedule(stage, topic, "s" + schedules.size(), cron);
        schedules.put(schedule.name, schedule);
        return schedule;
    }

    private List<Schedule> live() {
        return schedules.values().stream()
                .filter(schedule -> !schedule.cron() && !schedule.deleting())
                .toList();
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-operator", () -> {
            Router own = new Router(stage);
            while (stage.running()) {
                change(own);
                stage.think(Duration.ofSeconds(5));
            }
        });
        for (TopicPartition partition : topic.partitions()) {
            readers.put(partition, new LogReader(new Router(stage), partition));
            stage.spawn(NAME + "-r" + partition.partition(), () -> {
                while (stage.running()) {
                    read(partition, Duration.ofSeconds(5));
                    stage.think(Duration.ofMillis(100));
                }
            });
        }
    }

    private void change(Router own) {
        List<Schedule> live = live();
        Schedule schedule = Draw.oneOf(random, live);
        try {
            if (live.size() < LIVE_MAX && Draw.oneIn(random, 3)) {
                add(false).put(own);
            } else if (Draw.oneIn(random, 4)) {
                Schedule brief = add(false); // soon enough for a replaced leader not to know it
                brief.put(own);
                if (!brief.putInDoubt()) {
                    brief.delete(own);
                }
            } else if (live.size() > 1 && !schedule.putInDoubt() && random.nextBoolean()) {
                schedule.delete(own);
            } else {
                schedule.put(own);
            }
        } catch (CallFailure e) {
            e.expect();
        }
    }

    private void read(TopicPartition partition, Duration wait) {
        for (StoredRecord firing : readers.get(partition).tryPoll(wait)) {
            stage.note(NAME + ": " + firing.value() + " fired for " + firing.timestampMs() + " at " + partition + "/"
                    + firing.offset());
            schedules.get(Schedule.nameIn(firing)).fired(partition, firing, stage.wallMs());
        }
    }

    /** Firings that fall due during an outage are skipped, so this waits for the cluster to settle. */
    private void checkNoFiringIsSkipped() {
        long fromMs = stage.wallMs() + SETTLING.toMillis();
        long toMs = fromMs + OBSERVED.toMillis();
        stage.pause(SETTLING.plus(OBSERVED));
        for (Schedule schedule : live()) {
            Checks.eventually(stage, () -> schedule.name + " keeps firing", () -> {
                readAll();
                return schedule.firedThroughout(fromMs, toMs);
            });
        }
    }

    private void readAll() {
        topic.partitions().forEach(partition -> read(partition, Duration.ZERO));
    }

    @Override
    public void verify() {
        // A schedule that never fired may never have been stored.
        live().stream().filter(schedule -> !schedule.firedAfter(0)).forEach(schedule -> schedule.put(router));
        long healedMs = stage.wallMs();
        for (Schedule schedule : live()) {
            Checks.eventually(
                    stage, () -> schedule.name + " fires again; waiting are " + Waiting.in(router, topic), () -> {
                        readAll();
                        return schedule.firedAfter(healedMs);
                    });
        }
        checkNoFiringIsSkipped();
        Checks.eventually(stage, () -> "the cron schedule has fired", () -> {
            readAll();
            return schedules.values().stream().filter(Schedule::cron).allMatch(schedule -> schedule.firedAfter(0));
        });
        schedules.values().forEach(schedule -> schedule.delete(router));
        stage.pause(Duration.ofSeconds(6)); // longer than every interval and the tolerance
        List<ScheduledRecord> waiting = Waiting.in(router, topic);
        require(waiting.isEmpty(), "Deleted schedules are still listed: %s", waiting);
        for (TopicPartition partition : topic.partitions()) {
            long endOffset = Log.linearizable(router, partition).endOffset();
            Checks.eventually(stage, () -> "the reader reaches the end of " + partition, () -> {
                read(partition, Duration.ZERO);
                return readers.get(partition).position() >= endOffset;
            });
        }
    }
}
