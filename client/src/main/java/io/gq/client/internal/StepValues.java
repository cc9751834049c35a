package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.BrokerException;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepValue;
import org.jspecify.annotations.Nullable;

/** Marks and checks the values of steps and signals before they are sent. */
public final class StepValues {

    private StepValues() {}

    /** Marks a string like a job's result: it is text, unless it starts like a JSON object or array. */
    public static StepValue of(@Nullable String text) {
        return text == null ? StepValue.NONE : new StepValue(text, JobFormat.ofText(text) == JobFormat.TEXT);
    }

    /**
     * @throws IllegalArgumentException if UTF-8 cannot represent the value
     * @throws GqException STEP_LIMIT_EXCEEDED if it is too large
     */
    public static void check(JobStep.Kind kind, String name, StepValue value) {
        if (!Causes.isWellFormed(value.content())) {
            throw new IllegalArgumentException("The value of " + kind.label() + " '" + name
                    + "' has an unpaired surrogate, which UTF-8 cannot represent.");
        }
        try {
            StepLimits.checkValue(kind, name, value);
        } catch (BrokerException e) {
            throw new GqException(e.code(), String.valueOf(e.getMessage()));
        }
    }

    /** Works like {@link #check}, and also rejects an invalid name. */
    public static void checkSignal(String name, StepValue value) {
        check(JobStep.Kind.SIGNAL, StepLimits.checkName(name), value);
    }
}
