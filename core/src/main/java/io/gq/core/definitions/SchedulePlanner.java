package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;

import io.gq.core.definitions.Draft.Phase;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plans the changes to named schedules. Two starts are equal if they lead to the same firings after {@code now}. */
record SchedulePlanner(Comparison comparison, Draft draft, Instant now) {

    void plan() {
        for (ScheduleEntry schedule : orNone(comparison.document().schedules())) {
            ScheduleEntry existing = comparison.schedules().get(schedule.id());
            plan(existing == null ? null : existing.after(now), schedule);
        }
        comparison.schedules().forEach((id, schedule) -> {
            if (!comparison.schedulesAfter().containsKey(id)) {
                draft.add(
                        Phase.DELETE_READERS,
                        Change.delete(Kind.SCHEDULE, id, ""),
                        cluster -> cluster.deleteSchedule(schedule.topic(), schedule.name()));
            }
        });
    }

    private void plan(@Nullable ScheduleEntry existing, ScheduleEntry listed) {
        Pause pause = Pause.of(existing == null ? null : existing.paused(), listed.paused());
        long startMs =
                existing != null && listed.startMs() == 0 && existing.repeat().equals(listed.repeat())
                        ? existing.startMs()
                        : listed.startMs();
        ScheduleEntry wanted =
                listed.withPaused(pause.after()).withStart(startMs).after(now);
        // Without a partition in the document, the schedule may stay in any.
        ScheduleEntry before = existing == null || listed.partition() != null ? existing : existing.withPartition(null);
        boolean saves = before == null || !before.withPaused(pause.after()).equals(wanted);
        if (!saves && pause.before() == pause.after()) {
            draft.unchanged();
            return;
        }
        if (saves) {
            check(wanted);
        }
        Map<String, Object> fields = DocumentWriter.fields(wanted);
        Change change;
        if (before == null) {
            fields.remove("topic");
            change = Change.create(Kind.SCHEDULE, wanted.id(), fields);
        } else {
            change = Change.update(Kind.SCHEDULE, wanted.id(), Change.between(DocumentWriter.fields(before), fields));
        }
        draft.add(
                Phase.SCHEDULES,
                change,
                cluster -> pause.following(
                        saves,
                        () -> cluster.putSchedule(wanted.after(cluster.now())),
                        () -> cluster.pauseSchedule(wanted.topic(), wanted.name(), pause.after())));
    }

    private void check(ScheduleEntry schedule) {
        comparison.unusable(schedule.topic()).ifPresent(problem -> draft.reject(Kind.SCHEDULE, schedule.id(), problem));
        int partitions = comparison.partitionsAfter(schedule.topic());
        Integer partition = schedule.partition();
        if (partition != null && partitions > 0 && partition >= partitions) {
            draft.reject(
                    Kind.SCHEDULE,
                    schedule.id(),
                    "partition: " + partition + " (expected: 0 to " + (partitions - 1) + ")");
        }
        if (schedule.key() == null && TopicSettings.compacts(comparison.settingsAfter(schedule.topic()))) {
            draft.reject(Kind.SCHEDULE, schedule.id(), "It needs a key, because its topic is compacted.");
        }
        String bytesMax = comparison.settingsAfter(schedule.topic()).get("max_message_size");
        int bytes = schedule.batch().remaining();
        if (bytesMax != null && bytes > Long.parseLong(bytesMax)) {
            draft.reject(
                    Kind.SCHEDULE,
                    schedule.id(),
                    "record: " + bytes + " bytes (expected: <= " + bytesMax + ", the topic's max_message_size)");
        }
    }
}
