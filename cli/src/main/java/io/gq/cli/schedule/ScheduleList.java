package io.gq.cli.schedule;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.cli.support.UsageException;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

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

    /** Reads the named schedules, sorted by name. A cursor is a name in hexadecimal, which needs no quoting and sorts as the name does. */
    static ScheduleList readNamed(Schedules schedules, String topic, String after, int max) {
        if (!after.matches("[0-9a-f]*") || after.length() % 2 != 0) {
            throw new UsageException(
                    "--after: " + after + " (expected: a cursor that gq schedule list --named printed)");
        }
        List<Scheduled> records = new ArrayList<>();
        long total = 0;
        String cursor = "";
        for (Iterator<Scheduled> all = schedules.named(topic).iterator(); all.hasNext(); total++) {
            Scheduled schedule = all.next();
            if (records.size() == max) {
                cursor = cursor(records.get(max - 1));
            } else if (cursor(schedule).compareTo(after) > 0) {
                records.add(schedule);
            }
        }
        return new ScheduleList(topic, new Schedules.Page(total, records, cursor));
    }

    private static String cursor(Scheduled schedule) {
        return HexFormat.of().formatHex(schedule.name().getBytes(StandardCharsets.UTF_16BE));
    }

    String text() {
        Table table = new Table("ID", "DUE", "REPEAT", "NAME", "LAST RUN", "LAST SKIP", "KEY", "VALUE");
        for (Scheduled record : page.records()) {
            String value = Objects.requireNonNullElse(record.valueText(), "");
            table.row(
                    ScheduleText.id(record),
                    ScheduleText.due(record),
                    ScheduleText.repeat(record),
                    record.name(),
                    ScheduleText.time(record.lastFired()),
                    ScheduleText.time(record.lastSkipped()),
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
                .with("next", page.records().stream().map(ScheduleText::json).toList())
                .with("cursor", ScheduleText.emptyToNull(page.cursor()));
    }
}
