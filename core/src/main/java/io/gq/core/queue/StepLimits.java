package io.gq.core.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import java.time.Duration;

/** The limits of a job's steps. Replicas enforce those of a whole job, so they can change only with a feature level. */
public final class StepLimits {

    public static final int NAME_MAX = 255;

    /** In UTF-8. */
    public static final int VALUE_BYTES_MAX = 64 << 10;

    /** For all kinds together. */
    public static final int STEPS_MAX = 1_000;

    /** For the values of one job together. */
    public static final int JOB_BYTES_MAX = 1 << 20;

    public static final Duration WAIT_MAX = Duration.ofMillis(BrokerHeaders.TIME_MS_MAX);

    private static final int SHOWN_MAX = 40;

    private StepLimits() {}

    /** @throws IllegalArgumentException unless it has 1 to {@link #NAME_MAX} printable characters */
    public static String checkName(String name) {
        if (name.isEmpty()
                || name.length() > NAME_MAX
                || name.codePoints()
                        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            String shown = name.length() <= SHOWN_MAX ? name : name.substring(0, SHOWN_MAX) + "...";
            throw new IllegalArgumentException(
                    "name: '" + shown + "' (expected: 1 to " + NAME_MAX + " printable characters)");
        }
        return name;
    }

    /** @throws IllegalArgumentException if it is negative or above {@link #WAIT_MAX} */
    public static Duration checkWait(Duration time) {
        JobEncoding.check("timeout_ms", time);
        return time;
    }

    /** @throws BrokerException with STEP_LIMIT_EXCEEDED if the value is too large */
    public static void checkValue(JobStep.Kind kind, String name, StepValue value) {
        int bytes = value.bytes();
        if (bytes > VALUE_BYTES_MAX) {
            throw new BrokerException(
                    ErrorCode.STEP_LIMIT_EXCEEDED,
                    "value of " + kind.label() + " '" + name + "': " + bytes + " bytes (expected: <= " + VALUE_BYTES_MAX
                            + ")");
        }
    }

    /** The failure of a step that would take its job beyond {@link #STEPS_MAX} or {@link #JOB_BYTES_MAX}. */
    public static BrokerException exceeded(JobStep.Kind kind, String name) {
        return new BrokerException(
                ErrorCode.STEP_LIMIT_EXCEEDED,
                "The job cannot store " + kind.label() + " '" + name + "': a job has at most " + STEPS_MAX
                        + " steps, with " + JOB_BYTES_MAX + " bytes of values in total.");
    }
}
