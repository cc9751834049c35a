package io.gq.cli.schedule;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Values;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The output of {@code gq schedule list}. */
record ScheduleList(String topic, Schedules.Page page) {

    private static final int VALUE_SHOWN = 60;

    /** Reads pages until there are {@code max} records or no more. */
    static ScheduleList read(Schedules schedules, String topic, String after, int max) {
        List<Scheduled> records = new ArrayList<>();
        Schedules.Page page;
        String cursor = after;
        do {
            page = schedules.list(topic, cursor, Math.min(Schedules.PAGE_MAX, max - records.size()));
            records.addAll(page.records());
            cursor = page.cursor();
        } while (!cursor.isEmpty() && records.size() < max);
        return new ScheduleList(topic, new Schedules.Page(page.waiting(), records, cursor));
    }

    String text() {
        Table table = new Table("ID", "DUE", "REPEAT", "NAME", "KEY", "VALUE");
        for (Scheduled record : page.records()) {
            String value = Objects.requireNonNullElse(record.valueText(), "");
            table.row(
                    id(record),
                    record.due(),
                    repeat(record),
                    record.name(),
                    Objects.requireNonNullElse(record.keyText(), ""),
                    value.codePointCount(0, value.length()) <= VALUE_SHOWN
                            ? value
                            : value.substring(0, value.offsetByCodePoints(0, VALUE_SHOWN)) + "...");
        }
        return table.text() + page.waiting() + (page.waiting() == 1 ? " record" : " records") + " waiting"
                + (page.cursor().isEmpty() ? "" : "; next page: --after " + page.cursor()) + "\n";
    }

    JsonObject json() {
        return JsonObject.of("topic", topic)
                .with("waiting", page.waiting())
                .with(
                        "next",
                        page.records().stream().map(record -> json(record)).toList())
                .with("cursor", emptyToNull(page.cursor()));
    }

    private static JsonObject json(Scheduled record) {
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
                .with("job_type", emptyToNull(record.jobType()));
    }

    private static String id(Scheduled record) {
        return new ScheduleId(record.partition(), record.offset()).toString();
    }

    private static String repeat(Scheduled record) {
        if (!record.every().isZero()) {
            return "every " + Values.text(record.every());
        }
        return record.cron().isEmpty() ? "" : record.cron() + " " + record.zone();
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
