package io.gq.client.jobs.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.gq.client.GqException;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobSnoozedException;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.NewJob;
import io.gq.client.schedule.Schedules.Overlap;
import io.gq.core.queue.JobFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class InMemoryJobQueueTest {

    private final InMemoryJobQueue queue = new InMemoryJobQueue("orders");

    private static NewJob job(String id) {
        return NewJob.ofText(id, id);
    }

    private JobStatus ended(String id) {
        return queue.await(id, null, Duration.ZERO).orElseThrow();
    }

    @Test
    void shouldRecordEachJobOnce() {
        List<NewJob> jobs = List.of(job("a"), job("a").key("other"));

        assertThat(queue.submitAll(jobs)).isEqualTo(new EnqueueCounts(2, 0, 0));
        assertThat(queue.submitAll(jobs)).isEqualTo(new EnqueueCounts(0, 2, 0));
        assertThatExceptionOfType(JobTypeConflictException.class)
                .isThrownBy(() -> queue.submitAll(List.of(job("a").type("ship"), job("b"))));
        queue.schedule("nightly", job("c"), Duration.ofDays(1), Overlap.SKIP);

        assertThat(queue.enqueued()).containsExactly(job("a"), job("a").key("other"), job("b"));
        assertThat(queue.schedules()).containsOnlyKeys("nightly");
        assertThat(queue.runAll()).isEmpty();
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(() -> ended("a"))
                .withMessageContaining("no handler");
    }

    @Test
    void shouldRunJobsByDueTimeAndPriorityIncludingThoseThatHandlersEnqueue() {
        queue.handlers(JobHandlers.NONE.handle(job -> {
            queue.submit(job("next")).join();
            return "10115";
        }));
        queue.submitAll(List.of(
                job("late").delay(Duration.ofDays(9)),
                job("plain"),
                job("urgent").priority(9),
                job("unwanted")));
        assertThat(queue.cancel("unwanted", null)).isTrue();
        assertThat(queue.status("late", null).orElseThrow().state()).isEqualTo(JobState.SCHEDULED);

        assertThat(queue.runAll())
                .extracting(event -> event.job().id())
                .containsExactly("urgent", "plain", "next", "late");
        assertThat(ended("late"))
                .extracting(JobStatus::result, JobStatus::resultFormat)
                .containsExactly("10115", JobFormat.TEXT);
    }

    @Test
    void shouldRetryWithBackoffUntilAJobIsDead() {
        queue.handlers(JobHandlers.NONE.handle(job -> {
            throw job.id().equals("invalid")
                    ? JobFailedException.permanent("invalid")
                    : new IllegalStateException("down");
        }));
        queue.submitAll(List.of(
                job("own").attemptsMax(4).backoff(Duration.ofHours(1), Duration.ofHours(2)),
                job("plain"),
                job("invalid")));

        assertThat(ended("own").history())
                .extracting(attempt ->
                        Duration.between(Instant.EPOCH, attempt.ended()).toHours())
                .containsExactly(0L, 1L, 3L, 5L);
        assertThat(List.of(ended("plain"), ended("invalid")))
                .allMatch(job -> job.state() == JobState.DEAD)
                .extracting(JobStatus::attempts)
                .containsExactly(5, 1);
    }

    @Test
    void shouldSnoozeWithoutUsingAnAttemptAndStopAnEndlessJob() {
        AtomicInteger polls = new AtomicInteger();
        JobSnoozedException snooze = new JobSnoozedException(Duration.ofHours(1));
        queue.handlers(JobHandlers.NONE.handle(job -> {
            if (polls.incrementAndGet() != 10) {
                throw snooze;
            }
            return null;
        }));

        queue.submit(job("poll")).join();
        assertThat(ended("poll"))
                .extracting(JobStatus::state, JobStatus::attempts)
                .containsExactly(JobState.COMPLETED, 1);

        queue.submit(job("endless")).join();
        assertThat(queue.runNext().orElseThrow().kind()).isEqualTo(JobEvent.Kind.SNOOZED);
        assertThatIllegalStateException().isThrownBy(queue::runAll).withMessageContaining("endless");
    }

    @Test
    void shouldRunACompletionJobAfterItsBatch() {
        queue.handlers(JobHandlers.NONE
                .handle("summary", job -> job.batchResult().orElseThrow().completed() + " completed")
                .handle(job -> null));
        queue.submitAll(List.of(job("a").batch("may"), job("b").batch("may").delay(Duration.ofDays(1))));
        queue.seal("may", job("ignored").type("summary"));

        assertThat(ended("may@completion").result()).isEqualTo("2 completed");
        assertThat(queue.seal("may", job("again").type("summary"))).isEqualTo(EnqueueResult.KNOWN);
        assertThatExceptionOfType(JobTypeConflictException.class)
                .isThrownBy(() -> queue.seal("may", job("again").type("other")));
    }
}
