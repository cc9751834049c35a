package io.gq.cli.jobs;

import io.gq.cli.support.Batcher;
import io.gq.cli.support.Parallel;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Applies an action to the matching jobs of a queue, in constant memory. */
final class JobSweep {

    private static final int PAGE = 1_000;
    private static final int THREADS = 32;

    private final JobQueue jobs;
    private final Schedules schedules;
    private final String queue;
    private final JobAction action;
    private final AtomicLong changed = new AtomicLong();

    JobSweep(GqClient client, String queue, JobAction action, Duration timeout) {
        this.jobs = client.jobs(queue).within(timeout);
        this.schedules = client.schedules().within(timeout);
        this.queue = queue;
        this.action = action;
    }

    /** Returns the jobs in a state to which the action applies. Pages are fetched as they are needed. */
    Iterator<JobStatus> matching(JobState state, Predicate<JobStatus> filter) {
        return jobs.stream(state).filter(action::appliesTo).filter(filter).iterator();
    }

    /** @param progress is told the number of changed jobs, by several threads */
    void run(List<JobState> states, Predicate<JobStatus> filter, LongConsumer progress) {
        Batcher<JobStatus> pages = new Batcher<>(
                PAGE,
                page -> Parallel.forEach(page, THREADS, job -> {
                    if (change(job)) {
                        progress.accept(changed.incrementAndGet());
                    }
                }));
        try {
            for (JobState state : states) {
                for (Iterator<JobStatus> found = matching(state, filter); found.hasNext(); ) {
                    pages.accept(found.next());
                }
                pages.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For a dry run, in which one job stands for all. */
    void changeFirst(List<JobState> states, Predicate<JobStatus> filter) {
        states.stream()
                .map(state -> matching(state, filter))
                .filter(Iterator::hasNext)
                .findFirst()
                .ifPresent(found -> change(found.next()));
    }

    /** The number of jobs that all runs have changed, including one that failed. */
    long changed() {
        return changed.get();
    }

    private boolean change(JobStatus job) {
        // A status shows only the start of a long key, so such a job is found only if no other job has its id.
        return changeDelayed(job)
                || action.apply(jobs, job.id(), job.key())
                || (jobs.status(List.of(job.id())).stream()
                                .allMatch(found -> found.key().equals(job.key()))
                        && action.apply(jobs, job.id(), null));
    }

    /** Returns false if the job is not delayed, or no longer. */
    private boolean changeDelayed(JobStatus job) {
        if (job.due().isEmpty()) {
            return false;
        }
        try {
            action.applyToDelayed(schedules, queue, job);
            return true;
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_SCHEDULE) {
                throw e;
            }
            return false;
        }
    }
}
