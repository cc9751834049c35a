package io.gq.broker.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.QueueService;
import io.gq.core.service.QueueService.JobPage;
import io.gq.core.service.QueueService.JobQuery;
import io.gq.partition.leader.queue.JobLookup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects one page of jobs from the local partitions, within a size limit. Reads the disk; used once. */
final class JobSearch {

    /** A page ends once it is this large. With one more job of an ordinary size, it stays within gRPC's default 4 MB. */
    private static final int PAGE_BYTES = 2 << 20;

    /** The limit for requests without offsets, which may come from clients that cannot page. Those accept 64 MB. */
    private static final int UNPAGED_BYTES = 48 << 20;

    private static final int READ_JOBS = 200;
    private static final int FIXED_BYTES = 64;

    private final JobQuery query;
    private final List<Job> jobs = new ArrayList<>();
    private final List<Integer> partitions = new ArrayList<>();
    private final Map<Integer, Long> nextOffsets = new TreeMap<>();
    private long bytesLeft;

    JobSearch(JobQuery query) {
        this.query = query;
        this.bytesLeft = query.fromOffsets().isEmpty() && !query.payloads() ? UNPAGED_BYTES : PAGE_BYTES;
    }

    JobPage run(List<LedQueue> local) {
        for (LedQueue led : local) {
            int partition = led.partition();
            if (query.fromOffsets().isEmpty() || query.fromOffsets().containsKey(partition)) {
                partitions.add(partition);
                long from = query.fromOffsets().getOrDefault(partition, isDescending() ? Long.MAX_VALUE : 0);
                JobLookup lookup = led.reader().jobs();
                OptionalLong next = query.ids().isEmpty() ? list(lookup, from) : find(lookup, from);
                next.ifPresent(offset -> nextOffsets.put(partition, offset));
            }
        }
        return new JobPage(jobs, partitions, nextOffsets);
    }

    /** Returns the offset at which to continue, if any. */
    private OptionalLong list(JobLookup lookup, long from) {
        long next = from;
        for (int left = query.max(); left > 0 && bytesLeft > 0; left -= READ_JOBS) {
            int wanted = Math.min(left, READ_JOBS);
            List<Job> found = isDescending()
                    ? lookup.listNewest(query.state(), next, wanted)
                    : lookup.list(query.state(), next, wanted);
            for (Job job : found) {
                if (bytesLeft <= 0) {
                    return OptionalLong.of(next);
                }
                add(job);
                next = isDescending() ? job.offset() : job.offset() + 1;
            }
            if (found.size() < wanted) {
                return OptionalLong.empty();
            }
        }
        return OptionalLong.of(next);
    }

    /** Returns the offset at which to continue, if any. */
    private OptionalLong find(JobLookup lookup, long from) {
        // Keeps the lowest offsets, and one more to mark the next page.
        NavigableMap<Long, Job> lowest = new TreeMap<>();
        for (String id : query.ids()) {
            lookup.find(id, query.key(), false).stream()
                    .filter(job -> job.offset() >= from)
                    .forEach(job -> lowest.put(job.offset(), job));
            while (lowest.size() > QueueService.PAGE_MAX + 1) {
                lowest.pollLastEntry();
            }
        }
        int left = QueueService.PAGE_MAX;
        for (Job job : lowest.values()) {
            if (bytesLeft <= 0 || left-- == 0) {
                return OptionalLong.of(job.offset());
            }
            add(
                    query.payloads()
                            ? lookup.find(job.id(), job.key(), true).stream()
                                    .findFirst()
                                    .orElse(job)
                            : job);
        }
        return OptionalLong.empty();
    }

    private boolean isDescending() {
        return query.newestFirst() && query.ids().isEmpty();
    }

    private void add(Job job) {
        jobs.add(job);
        bytesLeft -= bytes(
                job.id(),
                job.key(),
                job.type(),
                job.worker(),
                job.progress(),
                job.batch(),
                job.afterBatch(),
                job.droppedReason(),
                job.workflow().supersededBy());
        Stream.concat(
                        job.workflow().steps().stream(),
                        Stream.ofNullable(job.workflow().awaited()))
                .forEach(step -> bytesLeft -= bytes(step.name(), step.value().content()));
        bytesLeft -= job.payload() == null ? 0 : job.payload().remaining();
        for (RecordHeader header : job.headers()) {
            bytesLeft -= bytes(header.key())
                    + (header.value() == null ? 0 : header.value().remaining());
        }
        for (Attempt attempt : job.history()) {
            bytesLeft -= bytes(attempt.worker(), attempt.text());
        }
    }

    private static long bytes(String... texts) {
        return FIXED_BYTES
                + Arrays.stream(texts)
                        .mapToLong(text -> text.getBytes(UTF_8).length)
                        .sum();
    }
}
