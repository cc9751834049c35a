package io.gq.core.half;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/**
 * When the broker asks a producer group about an undecided half message.
 *
 * @param afterMs the time from the prepare to the first check
 * @param intervalMs the time between checks, whether they are answered or not
 * @param checksMax the number of "unknown" answers after which the message becomes a dead letter
 */
public record CheckPolicy(long afterMs, long intervalMs, int checksMax) {

    private static final long TIME_MS_MIN = 100;
    private static final long TIME_MS_MAX = 24 * 60 * 60 * 1000;
    private static final int CHECKS_MAX = 10_000;

    public static final CheckPolicy DEFAULT = new CheckPolicy(10_000, 30_000, 15);

    /** @throws BrokerException INVALID_REQUEST if a value is out of range */
    public CheckPolicy {
        check("checkAfterMs", afterMs, TIME_MS_MIN, TIME_MS_MAX);
        check("checkIntervalMs", intervalMs, TIME_MS_MIN, TIME_MS_MAX);
        check("checksMax", checksMax, 1, CHECKS_MAX);
    }

    private static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, name + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }
}
