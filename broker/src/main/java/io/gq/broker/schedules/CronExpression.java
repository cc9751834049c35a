package io.gq.broker.schedules;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A cron expression in local time. Adapts cron-utils to the syntax and the day matching of crontab(5). */
final class CronExpression {

    private static final CronParser PARSER = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
    private static final Map<String, String> MACROS = Map.of(
            "@yearly",
            "0 0 1 1 *",
            "@annually",
            "0 0 1 1 *",
            "@monthly",
            "0 0 1 * *",
            "@weekly",
            "0 0 * * 0",
            "@daily",
            "0 0 * * *",
            "@midnight",
            "0 0 * * *",
            "@hourly",
            "0 * * * *");
    private static final List<Integer> LOWEST = List.of(0, 0, 1, 1, 0);
    private static final List<Integer> HIGHEST = List.of(59, 23, 31, 12, 7);
    private static final Pattern STEP = Pattern.compile("(\\*|\\w+)(?:-\\w+)?/(\\d{1,9})");
    private static final int LENGTH_MAX = 1_000;

    private final String text;
    private final boolean fixedTime;
    private final ExecutionTime times;
    /** The weekdays, if they restrict the days of the month instead of adding to them. */
    private final @Nullable ExecutionTime weekdays;

    /** @throws IllegalArgumentException if the expression is invalid */
    CronExpression(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "cron: " + text.length() + " characters (expected: <= " + LENGTH_MAX + ")");
        }
        this.text = text;
        String lower = text.strip().toLowerCase(Locale.ROOT);
        String[] fields = MACROS.getOrDefault(lower, lower).split("\\s+", -1);
        if (fields.length != LOWEST.size()) {
            throw invalid("not five fields");
        }
        fixedTime = !fields[0].startsWith("*") && !fields[1].startsWith("*");
        boolean bothMustMatch = (fields[2].startsWith("*") || fields[4].startsWith("*"))
                && !fields[2].equals("*")
                && !fields[4].equals("*");
        fields[4] = fields[4].replace("sun-sun", "0").replace("sun-", "0-");
        Arrays.setAll(fields, i -> withoutOversizedSteps(fields[i], i));
        weekdays = bothMustMatch ? parse("* * * * " + fields[4]) : null;
        if (bothMustMatch) {
            fields[4] = "*";
        }
        times = parse(String.join(" ", fields));
    }

    /** Whether the library accepts the expression as it is, which feature level 2 requires. */
    static boolean isLevel2(String text) {
        try {
            PARSER.parse(text).validate();
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** A step larger than its field selects only the first value. The library rejects it. */
    private static String withoutOversizedSteps(String field, int index) {
        return STEP.matcher(field)
                .replaceAll(step -> Integer.parseInt(step.group(2)) <= HIGHEST.get(index) - LOWEST.get(index)
                        ? step.group()
                        : step.group(1).replace("*", LOWEST.get(index).toString()));
    }

    private ExecutionTime parse(String fields) {
        try {
            return ExecutionTime.forCron(PARSER.parse(fields).validate());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private IllegalArgumentException invalid(String cause) {
        return new IllegalArgumentException("cron: '" + text + "', " + cause
                + " (expected: minute, hour, day, month, weekday, such as 0 3 * * 1-5, or @daily)");
    }

    /** Whether neither the minute nor the hour starts with a wildcard. */
    boolean fixedTime() {
        return fixedTime;
    }

    /** Returns the first matching minute after the given time. */
    LocalDateTime next(LocalDateTime after) {
        LocalDateTime next = next(times, after);
        while (weekdays != null && !next(weekdays, next.minusMinutes(1)).equals(next)) {
            next = next(times, next.withHour(23).withMinute(59));
        }
        return next;
    }

    private LocalDateTime next(ExecutionTime matching, LocalDateTime after) {
        return matching.nextExecution(after.withSecond(0).withNano(0).atZone(ZoneOffset.UTC))
                .orElseThrow(() -> new IllegalArgumentException("cron: '" + text + "' (expected: a date that exists)"))
                .toLocalDateTime();
    }
}
