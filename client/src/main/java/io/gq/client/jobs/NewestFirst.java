package io.gq.client.jobs;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the descending job lists of partitions by the time of enqueueing, and reads each only as far as needed. */
final class NewestFirst {

    private record Head(JobStatus job, Iterator<JobStatus> rest) {

        Instant time() {
            return job.enqueued().or(job::ended).orElse(Instant.EPOCH);
        }
    }

    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(Head::time).reversed());
    private final List<Iterator<JobStatus>> unread;

    private NewestFirst(List<Iterator<JobStatus>> partitions) {
        unread = new ArrayList<>(partitions);
    }

    static Stream<JobStatus> merge(List<Iterator<JobStatus>> partitions) {
        return Stream.generate(new NewestFirst(partitions)::next).takeWhile(Objects::nonNull);
    }

    private @Nullable JobStatus next() {
        unread.stream().filter(Iterator::hasNext).forEach(rest -> heads.add(new Head(rest.next(), rest)));
        unread.clear();
        Head newest = heads.poll();
        if (newest == null) {
            return null;
        }
        unread.add(newest.rest());
        return newest.job();
    }
}
