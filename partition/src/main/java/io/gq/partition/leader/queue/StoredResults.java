package io.gq.partition.leader.queue;

import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobResult.Kind;
import io.gq.core.queue.Settlement;

/** Stores a result's kind as a prefix and a letter before its text, which the state machine does not interpret. Most unmarked results need none. */
final class StoredResults {

    private static final String PREFIX = JobResult.STORED_KIND_PREFIX;
    private static final String UNMARKED = PREFIX + "u";
    private static final String TEXT = PREFIX + "t";
    private static final String DROPPED = PREFIX + "d";

    private StoredResults() {}

    /** An empty unmarked result stays empty, because a job without a result needs no row. */
    static String encode(JobResult result) {
        String text = result.text();
        return switch (result.kind()) {
            case UNMARKED -> text.startsWith(PREFIX) ? UNMARKED + text : text;
            case TEXT -> TEXT + text;
            case DROPPED -> DROPPED + text;
        };
    }

    static JobResult decode(String stored) {
        if (stored.startsWith(TEXT)) {
            return new JobResult(Kind.TEXT, stored.substring(TEXT.length()));
        }
        if (stored.startsWith(DROPPED)) {
            return new JobResult(Kind.DROPPED, stored.substring(DROPPED.length()));
        }
        if (stored.equals(Settlement.RESULT_DROPPED)) {
            return new JobResult(Kind.DROPPED, JobResult.TOO_LARGE);
        }
        return new JobResult(Kind.UNMARKED, stored.startsWith(UNMARKED) ? stored.substring(UNMARKED.length()) : stored);
    }
}
