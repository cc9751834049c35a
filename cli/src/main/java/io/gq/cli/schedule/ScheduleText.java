package io.gq.cli.schedule;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Values;
import io.gq.client.schedule.Scheduled;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats a schedule or delayed record as JSON and as text. */
final class ScheduleText {

    private ScheduleText() {}

    static JsonObject json(Scheduled record) {
        return JsonObject.of("id", id(record))
                .with("due_ms", record.due().toEpochMilli())
                .with("key", record.keyText())
                .with("value", record.valueText())
                .with("cron", emptyToNull(record.cron()))
                .with("zone", record.cron().isEmpty() ? null : record.zone())
                .with(
                        "every_ms",
                        record.every().isZero() ? null : record.every().toMillis())
                .with("name", emptyToNull(record.name()))
                .with("job_id", emptyToNull(record.jobId()))
                .with("job_type", emptyToNull(record.jobType()))
                .with("paused", record.paused())
                .with("skip_if_open", record.skipIfOpen())
                .with(
                        "last_fired_ms",
                        record.lastFired().map(Instant::toEpochMilli).orElse(null))
                .with("last_job_id", record.lastJobId().orElse(null))
                .with(
                        "last_skipped_ms",
                        record.lastSkipped().map(Instant::toEpochMilli).orElse(null))
                .with("after_batch", emptyToNull(record.afterBatch()));
    }

    static String text(Scheduled schedule) {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("schedule " + schedule.name(), schedule.paused() ? "paused" : "active, next at " + schedule.due());
        lines.put("id", id(schedule));
        lines.put("repeat", repeat(schedule));
        lines.put("job id", schedule.jobId());
        lines.put("job type", schedule.jobType());
        lines.put("overlap", schedule.skipIfOpen() ? "skips a firing while the last job is open" : "");
        lines.put("last run", time(schedule.lastFired()));
        lines.put("last job", schedule.lastJobId().orElse(""));
        lines.put("last skip", time(schedule.lastSkipped()));
        lines.put("key", Objects.requireNonNullElse(schedule.keyText(), ""));
        lines.put("value", Objects.requireNonNullElse(schedule.valueText(), ""));
        return lines.entrySet().stream()
                .filter(line -> !line.getValue().isEmpty())
                .map(line -> line.getKey() + ": " + line.getValue().replace("\n", "\\n") + "\n")
                .collect(Collectors.joining());
    }

    static String id(Scheduled record) {
        return new ScheduleId(record.partition(), record.offset()).toString();
    }

    /** The due time of a record that waits for something else is only a placeholder. */
    static String due(Scheduled record) {
        if (record.paused()) {
            return "paused";
        }
        return record.afterBatch().isEmpty() ? record.due().toString() : "after batch " + record.afterBatch();
    }

    static String repeat(Scheduled record) {
        if (!record.every().isZero()) {
            return "every " + Values.text(record.every());
        }
        return record.cron().isEmpty() ? "" : record.cron() + " " + record.zone();
    }

    static String time(Optional<Instant> time) {
        return time.map(Instant::toString).orElse("");
    }

    static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
