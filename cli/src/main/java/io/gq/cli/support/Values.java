package io.gq.cli.support;

import io.gq.core.ByteSize;
import io.gq.core.Durations;
import io.gq.core.record.Compression;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** How option values are written. */
public final class Values {

    /** Stricter than settings, so that {@code --keep-for 6M} is an error and not six minutes. */
    private static final Pattern DURATION = Pattern.compile("\\d{1,9}(ms|s|m|h|d)");

    /** A century; the SDK counts in nanoseconds, which end after three. */
    private static final Duration DURATION_MAX = Duration.ofDays(36_500);

    /** Of a time in seconds, from 2001 to 2286; milliseconds of those years have thirteen. */
    private static final int SECONDS_DIGITS = 10;

    private Values() {}

    static void register(CommandLine command) {
        command.registerConverter(Duration.class, Values::duration)
                .registerConverter(ByteSize.class, Values::byteSize)
                .registerConverter(Compression.class, Values::compression)
                .setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** {@code 500ms}, {@code 10s}, {@code 2m}, {@code 1h}, {@code 7d}. */
    public static Duration duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            throw new TypeConversionException("'" + text + "' (expected: a number with a unit ms, s, m, h or d)");
        }
        Duration duration = Durations.parse(text);
        if (duration.compareTo(DURATION_MAX) > 0) {
            throw new TypeConversionException("'" + text + "' (expected: at most " + DURATION_MAX.toDays() + "d)");
        }
        return duration;
    }

    /** Formats a duration so that {@link #duration} can parse it. */
    public static String text(Duration time) {
        return time.toMillis() == 60_000 ? "60s" : Durations.format(time);
    }

    /** For what is held in one array. */
    public static int toInt(String option, ByteSize size) {
        if (size.bytes() > Integer.MAX_VALUE) {
            throw new UsageException(option + ": " + size + " (expected: less than 2GB)");
        }
        return (int) size.bytes();
    }

    /** Like {@link #time(String, long)} at the current time, with the option's name in the error. */
    public static long time(String option, String text) {
        try {
            return time(text, System.currentTimeMillis());
        } catch (TypeConversionException e) {
            throw new UsageException(option + ": " + e.getMessage());
        }
    }

    /**
     * Milliseconds or seconds since 1970, a date, a date and time (local where no zone is given), or a duration with a minus sign: so
     * long ago.
     */
    public static long time(String text, long nowMs) {
        if (text.matches("\\d{1,13}")) {
            return Long.parseLong(text) * (text.length() == SECONDS_DIGITS ? 1000 : 1);
        }
        if (text.startsWith("-")) {
            return Math.max(0, nowMs - duration(text.substring(1)).toMillis());
        }
        ZoneId zone = ZoneId.systemDefault();
        List<Function<String, Instant>> forms = List.of(
                t -> OffsetDateTime.parse(t).toInstant(),
                t -> LocalDateTime.parse(t).atZone(zone).toInstant(),
                t -> LocalDate.parse(t).atStartOfDay(zone).toInstant());
        for (Function<String, Instant> form : forms) {
            try {
                return form.apply(text.replace(' ', 'T')).toEpochMilli();
            } catch (DateTimeParseException e) {
                // the next form
            }
        }
        throw new TypeConversionException(
                "'" + text
                        + "' (expected: 2026-01-31, 2026-01-31T12:00, 2026-01-31T12:00:00Z, seconds (ten digits) or milliseconds since 1970, or -10m)");
    }

    private static ByteSize byteSize(String text) {
        try {
            return ByteSize.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static Compression compression(String text) {
        return Compression.named(text)
                .orElseThrow(() -> new TypeConversionException(
                        "'" + text.toLowerCase(Locale.ROOT) + "' (expected: none, gzip, snappy, lz4 or zstd)"));
    }
}
