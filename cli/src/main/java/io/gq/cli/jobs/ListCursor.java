package io.gq.cli.jobs;

import io.gq.cli.support.UsageException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Where a list of jobs continues: after one {@code PARTITION-OFFSET}, or after one per partition if the newest jobs come first. */
final class ListCursor {

    private static final Pattern POSITION = Pattern.compile("([0-9]{1,9})-([0-9]{1,18})");

    private final boolean newest;
    private final NavigableMap<Integer, Long> offsets = new TreeMap<>();

    /** @param text null for the start of the list */
    ListCursor(boolean newest, @Nullable String text) {
        this.newest = newest;
        if (text == null) {
            return;
        }
        for (String position : newest ? text.split(",", -1) : new String[] {text}) {
            Matcher match = POSITION.matcher(position);
            if (!match.matches()) {
                throw new UsageException("--after: " + text + " (expected: "
                        + (newest
                                ? "the positions that --newest printed, such as 0-17,1-9"
                                : "PARTITION-OFFSET, such as 0-17")
                        + ")");
            }
            offsets.put(Integer.parseInt(match.group(1)), Long.parseLong(match.group(2)));
        }
    }

    Stream<JobStatus> remaining(JobQueue jobs, @Nullable JobState state) {
        if (newest) {
            return jobs.newest(state, Map.copyOf(offsets));
        }
        Map.Entry<Integer, Long> last = offsets.lastEntry();
        return last == null ? jobs.stream(state) : jobs.stream(state, last.getKey(), last.getValue() + 1);
    }

    void advance(JobStatus job) {
        if (!newest) {
            offsets.clear();
        }
        offsets.put(job.partition(), job.offset());
    }

    @Override
    public String toString() {
        return offsets.entrySet().stream()
                .map(position -> position.getKey() + "-" + position.getValue())
                .collect(Collectors.joining(","));
    }
}
