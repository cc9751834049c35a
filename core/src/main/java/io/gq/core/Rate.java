package io.gq.core;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A rate limit such as {@code 100/s}, {@code 30/m} or {@code 5/h}.
 *
 * @param count the number of events per unit, or 0 for no limit
 * @param unit s, m or h
 */
public record Rate(int count, char unit) {

    private static final int COUNT_MAX = 1_000_000;
    private static final Map<Character, Long> UNIT_US = Map.of('s', 1_000_000L, 'm', 60_000_000L, 'h', 3_600_000_000L);
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,7})/([smh])");

    public static final Rate NONE = new Rate(0, 's');

    public Rate {
        if (count < 0 || count > COUNT_MAX || !UNIT_US.containsKey(unit)) {
            throw new IllegalArgumentException(refused(count + "/" + unit));
        }
    }

    /**
     * Parses the format of {@link #toString}. An empty string yields {@link #NONE}.
     *
     * @throws IllegalArgumentException if the text is not a valid rate
     */
    public static Rate of(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        Matcher match = TEXT.matcher(text);
        if (!match.matches() || Integer.parseInt(match.group(1)) == 0) {
            throw new IllegalArgumentException(refused(text));
        }
        return new Rate(Integer.parseInt(match.group(1)), match.group(2).charAt(0));
    }

    private static String refused(String text) {
        return "rate: '" + text + "' (expected: 1 to " + COUNT_MAX
                + " a second, minute or hour, such as 100/s, 30/m or 5/h)";
    }

    public boolean limits() {
        return count > 0;
    }

    /** Returns the interval between evenly spaced events in microseconds, or 0 if there is no limit. */
    public long everyUs() {
        return count == 0 ? 0 : UNIT_US.getOrDefault(unit, 0L) / count;
    }

    @Override
    public String toString() {
        return count == 0 ? "" : count + "/" + unit;
    }
}
