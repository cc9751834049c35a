package io.gq.client.jobs;

import io.gq.client.internal.StepValues;
import io.gq.core.queue.StepValue;
import org.jspecify.annotations.Nullable;

/** Converts the values of steps, checkpoints and signals, for example with a JSON mapper. What it throws fails the job permanently. */
public interface StepCodec<T extends @Nullable Object> {

    /** Marks a string like a job's result: it is text, unless it starts like a JSON object or array. Null becomes the empty string. */
    StepCodec<String> TEXT = new StepCodec<>() {
        @Override
        public StepValue encode(@Nullable String value) {
            return StepValues.of(value);
        }

        @Override
        public String decode(StepValue stored) {
            return stored.content();
        }
    };

    StepValue encode(T value) throws Exception;

    T decode(StepValue stored) throws Exception;
}
