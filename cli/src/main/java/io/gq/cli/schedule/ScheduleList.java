package io.gq.cli.schedule;

import io.gq.cli.support.Table;
import io.gq.cli.support.Values;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", topic);
        json.put("waiting", page.waiting());
        json.put("next", page.records().stream().map(record -> json(record)).toList());
        json.put("cursor", emptyToNull(page.cursor()));
        return json;
    }

    private static Map<String, Object> json(Scheduled record) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id(record));
        json.put("due_ms", record.due().toEpochMilli());
        json.put("key", record.keyText());
        json.put("value", record.valueText());
        json.put("cron", emptyToNull(record.cron()));
        json.put("zone", record.cron().isEmpty() ? null : record.zone());
        json.put("every_ms", record.every().isZero() ? null : record.every().toMillis());
        json.put("name", emptyToNull(record.name()));
        json.put("job_id", emptyToNull(record.jobId()));
        json.put("job_type", emptyToNull(record.jobType()));
        return json;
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
