package io.gq.partition.state.queue;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Names the batches of jobs' children. The names sort by age, and are random because a job's id may be used again. */
public final class ChildBatches {

    private static final String PREFIX = "children-";
    private static final int TIME_DIGITS = 11;
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{27}");

    private ChildBatches() {}

    public static String name(long wallMs, long random) {
        return PREFIX
                + HexFormat.of().toHexDigits(wallMs, TIME_DIGITS)
                + HexFormat.of().toHexDigits(random);
    }

    static boolean isName(String batch) {
        return batch.startsWith(PREFIX) && NAME.matcher(batch).matches();
    }
}
