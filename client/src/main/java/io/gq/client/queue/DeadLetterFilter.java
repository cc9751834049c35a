package io.gq.client.queue;

import org.jspecify.annotations.Nullable;

/**
 * Selects the dead letters that meet every condition that is not null. Start from {@link #ALL}.
 *
 * @param cause text that the last failure's cause contains, ignoring case
 * @param max the maximum number of letters
 */
public record DeadLetterFilter(
        DeadLetter.@Nullable Id id,
        @Nullable String jobId,
        @Nullable String key,
        @Nullable String cause,
        long max) {

    public static final DeadLetterFilter ALL = new DeadLetterFilter(null, null, null, null, Long.MAX_VALUE);

    public DeadLetterFilter {
        if (max < 1) {
            throw new IllegalArgumentException("max: " + max + " (expected: >= 1)");
        }
    }

    public DeadLetterFilter id(DeadLetter.Id letter) {
        return new DeadLetterFilter(letter, jobId, key, cause, max);
    }

    public DeadLetterFilter jobId(String text) {
        return new DeadLetterFilter(id, text, key, cause, max);
    }

    public DeadLetterFilter key(@Nullable String text) {
        return new DeadLetterFilter(id, jobId, text, cause, max);
    }

    public DeadLetterFilter cause(String text) {
        return new DeadLetterFilter(id, jobId, key, text, max);
    }

    public DeadLetterFilter max(long letters) {
        return new DeadLetterFilter(id, jobId, key, cause, letters);
    }
}
