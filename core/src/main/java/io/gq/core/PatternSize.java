package io.gq.core;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Guards the compilation of a client's regular expression. RE2/J expands counted repetitions, so a short pattern that nests them, such as
 * <code>((a{1000}){1000}){1000}</code>, would exhaust the heap.
 */
public final class PatternSize {
    /** Captures the upper bound of a counted repetition. */
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d+,)?(\\d+),?}");

    /** After these characters, a repetition may apply to more than one atom. The E ends an empty quotation. */
    private static final String ENDS_OF_GROUPS = ")}*+?E";

    private static final double INSTRUCTIONS_MAX = 2_000_000;

    private PatternSize() {}

    /** Uses an upper bound, which assumes that all repeated groups are nested. */
    public static boolean isTooLarge(String pattern) {
        double atoms = pattern.length();
        double nesting = 1;
        for (Matcher repetition = REPETITION.matcher(pattern); repetition.find(); ) {
            double count = Math.max(1, Double.parseDouble(repetition.group(1)));
            if (repetition.start() > 0 && ENDS_OF_GROUPS.indexOf(pattern.charAt(repetition.start() - 1)) >= 0) {
                nesting *= count;
            } else {
                atoms += count;
            }
        }
        return atoms * nesting > INSTRUCTIONS_MAX;
    }
}
