package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.Features;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.partition.leader.delay.CompletionJobs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one partition stores about batches of jobs. */
class JobBatchCountersTest {

    private final DirectJobs jobs = new DirectJobs(4);
    private final DelayedPartition delays = new DelayedPartition(4);

    private static Record member(String id) {
        return DirectJobs.job(id, id, BatchHeaders.MEMBER, "b");
    }

    private static Record completion(String batch) {
        String id = BatchHeaders.completionId(batch);
        return DirectJobs.job(id, id, BatchHeaders.AWAITED, batch, BrokerHeaders.DELIVER_AT, BrokerHeaders.NEVER_MS);
    }

    private BatchTally tally() {
        jobs.direct.queue.batches().catchUp().join();
        return jobs.direct.queue.batches().tally("b");
    }

    private List<Long> counts() {
        BatchTally tally = tally();
        return List.of(tally.open(), tally.completed(), tally.dead(), tally.cancelled());
    }

    @Test
    void shouldCountEachJobOnceAndOutliveItsRow() throws IOException {
        jobs.enqueue(member("ok"), member("bad"), member("unread"), member("ok"), DirectJobs.job("other"));
        jobs.cancel(2); // before the queue has read it
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        jobs.runNext(Settlement.Kind.REJECT, "no");
        assertThat(counts()).containsExactly(1L, 1L, 0L, 1L);
        jobs.copyLetters();
        jobs.pass(DirectJobs.WINDOW.plusHours(1));
        jobs.direct.restart();

        assertThat(jobs.find("ok")).isEmpty();
        assertThat(counts()).containsExactly(0L, 1L, 1L, 1L);
    }

    @Test
    void shouldCountARedrivenJobAsOpenAgainAndAPurgedOneAsCancelled() {
        jobs.enqueue(member("bad"));
        jobs.runNext(Settlement.Kind.REJECT, "no");
        jobs.copyLetters();
        jobs.direct
                .queue
                .letters()
                .redrive(
                        Map.of(DirectQueue.letter(0), DelayedPartition.batch(Compression.NONE, List.of(member("bad")))))
                .join();
        assertThat(counts()).containsExactly(1L, 0L, 0L, 0L);
        jobs.direct.queue.purge().join();

        assertThat(counts()).containsExactly(0L, 0L, 0L, 1L);
    }

    @Test
    void shouldNotEnterAJobWithoutItsBatchWhileTheMetadataLagsBehindAnUpgrade() {
        jobs.direct.group.machine.observe(new Features() {
            @Override
            public int level() {
                return 3;
            }

            @Override
            public int acceptedLevel() {
                return 4;
            }
        });
        jobs.enqueue(member("a"));
        assertFails(jobs.direct.queue.batches().catchUp(), ErrorCode.NOT_READY);
        jobs.direct.group.machine.observe(() -> 4);

        assertThat(counts()).containsExactly(1L, 0L, 0L, 0L);
    }

    @Test
    void shouldForgetOnlyCountsThatHaveNotChanged() {
        jobs.enqueue(member("first"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        BatchTally stale = tally();
        jobs.enqueue(member("second"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        jobs.direct.queue.batches().forget(Map.of("b", stale)).join();
        assertThat(tally().completed()).isEqualTo(2);
        jobs.direct.queue.batches().forget(Map.of("b", tally())).join();

        assertThat(tally()).isEqualTo(BatchTally.NONE);
    }

    @Test
    void shouldCountDelayedJobsThatShareTheirDueTime() throws IOException {
        delays.deduplicate();
        String name = "語".repeat(BatchHeaders.NAME_MAX);
        delays.send(IntStream.range(0, 1_000)
                .mapToObj(i ->
                        DirectJobs.job("j" + i, "k", BatchHeaders.MEMBER, name, BrokerHeaders.DELIVER_AFTER, 1_000))
                .toArray(Record[]::new));
        delays.dispatcher.completions().catchUp().join();
        delays.restart();
        assertThat(delays.dispatcher.completions().tally(name).open()).isEqualTo(1_000);
        delays.pass(1_000);

        assertThat(delays.dispatcher.completions().tally(name)).isEqualTo(BatchTally.NONE);
    }

    @Test
    void shouldDeliverACompletionJobOnlyWithCountsAndOnlyOnce() throws IOException {
        delays.deduplicate();
        delays.send(completion("a"), completion("b"));
        delays.pass(Duration.ofDays(800).toMillis());
        assertFails(delays.dispatcher.deliverNow(1), ErrorCode.INVALID_REQUEST);
        CompletionJobs completions = delays.dispatcher.completions();
        assertThat(completions.waiting(0, 10).batches()).isEqualTo(Map.of(0L, "a", 1L, "b"));
        NavigableMap<Long, BatchResult> results = new TreeMap<>(Map.of(1L, new BatchResult("b", 3, 2, 1)));
        completions.deliver(results).join();
        delays.restart();
        delays.dispatcher.completions().deliver(results).join();

        assertThat(delays.records()).singleElement().satisfies(record -> {
            assertThat(BatchResult.in(record.headers())).contains(results.get(1L));
            assertThat(BatchHeaders.awaited(record.headers())).isEmpty();
        });
    }

    @Test
    void shouldRejectBatchHeadersThatCouldNotWork() {
        for (Record record : List.of(
                DirectJobs.job("a", "a", BatchHeaders.AWAITED, "b"),
                DirectJobs.job(
                        "b@completion",
                        "a",
                        BatchHeaders.AWAITED,
                        "b",
                        BrokerHeaders.DELIVER_AT,
                        BrokerHeaders.NEVER_MS),
                DirectJobs.job("a", "a", BrokerHeaders.DELIVER_AT, BrokerHeaders.NEVER_MS),
                DirectJobs.job("a", "a", BatchHeaders.MEMBER, "b".repeat(BatchHeaders.NAME_MAX + 1)),
                DirectJobs.job("a", "a", BatchHeaders.MEMBER, "b", BrokerHeaders.EVERY, 1_000),
                DelayedPartition.record("no id", BatchHeaders.MEMBER, "b", BrokerHeaders.DELIVER_AFTER, 1))) {
            assertThatThrownBy(() -> delays.send(record)).hasMessageContaining("(expected: ");
        }
    }
}
