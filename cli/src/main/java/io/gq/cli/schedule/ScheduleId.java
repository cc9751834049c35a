package io.gq.cli.schedule;

import io.gq.cli.support.UsageException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ID of a delayed record or schedule, written as {@code PARTITION-OFFSET}. */
record ScheduleId(int partition, long offset) {

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,9})-(\\d{1,18})");

    static ScheduleId parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new UsageException("ID: '" + text + "' (expected: an ID from gq schedule list, such as 0-17)");
        }
        return new ScheduleId(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
    }

    @Override
    public String toString() {
        return partition + "-" + offset;
    }
}
