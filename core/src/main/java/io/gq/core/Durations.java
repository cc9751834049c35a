package io.gq.core;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as a whole number and a unit, such as {@code 500ms}, {@code 6s}, {@code 10m}, {@code 24h} or {@code 7d}. */
public final class Durations {

    public static final String EXPECTED = "a whole number with a unit: ms, s, m, h or d, e.g. 500ms";

    private static final Pattern FORM = Pattern.compile("(\\d{1,19})\\s*(ms|s|m|h|d)");

    private enum Unit {
        D(86_400_000),
        H(3_600_000),
        M(60_000),
        S(1_000),
        MS(1);

        final long ms;

        Unit(long ms) {
            this.ms = ms;
        }
    }

    private Durations() {}

    /**
     * Ignores case and spaces around the number and the unit. Replicas parse topic settings with this, so all versions must accept the
     * same texts.
     *
     * @throws IllegalArgumentException if the text has another form, or its milliseconds overflow a long
     */
    public static Duration parse(String text) {
        Matcher form = FORM.matcher(text.trim().toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            throw new IllegalArgumentException("duration: '" + text + "' (expected: " + EXPECTED + ")");
        }
        Unit unit = Unit.valueOf(form.group(2).toUpperCase(Locale.ROOT));
        try {
            return Duration.ofMillis(Math.multiplyExact(Long.parseLong(form.group(1)), unit.ms));
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException("duration: '" + text + "' (expected: a shorter duration)", e);
        }
    }

    /** Uses the largest unit that needs no fraction. */
    public static String format(Duration duration) {
        long ms = duration.toMillis();
        for (Unit unit : Unit.values()) {
            if (ms != 0 && ms % unit.ms == 0) {
                return ms / unit.ms + unit.name().toLowerCase(Locale.ROOT);
            }
        }
        return "0s";
    }
}
