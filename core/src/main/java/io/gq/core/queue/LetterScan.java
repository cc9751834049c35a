package io.gq.core.queue;

import io.gq.core.BrokerException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One step of a scan over the dead letters that came from one partition. A letter must match every filter that is not empty or null.
 *
 * @param partition a partition of the queue's topic
 * @param cursor empty for the first step, then the cursor of the previous page
 * @param max the maximum number of matches in this step
 * @param cause text that the last failure's cause contains, ignoring case
 */
public record LetterScan(
        String queue,
        int partition,
        Action action,
        ByteBuffer cursor,
        int max,
        Set<Position> ids,
        Set<String> jobIds,
        @Nullable ByteBuffer key,
        String cause) {

    /** What is done with the matches. */
    public enum Action {
        COUNT,
        /** Returns them without values and headers. */
        LIST,
        /** Returns them with values and headers. */
        SHOW,
        REDRIVE,
        DISCARD
    }

    /** A position in the queue's current dead-letter topic. */
    public record Position(int partition, long offset) {}

    /**
     * The result of a step.
     *
     * @param resolved the number of letters that this step redrove or discarded
     * @param letters the matches, for LIST and SHOW
     * @param jobIds those of the requested job ids that matched and did not fail
     * @param cursor empty if the scan is complete
     */
    public record Page(
            int matched,
            int resolved,
            List<Letter> letters,
            Set<String> jobIds,
            Map<LetterId, BrokerException> failures,
            ByteBuffer cursor) {}

    public LetterScan {
        ids = Set.copyOf(ids);
        jobIds = Set.copyOf(jobIds);
    }
}
