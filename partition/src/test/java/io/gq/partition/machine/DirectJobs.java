package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.bytes;
import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.letter;
import static io.gq.partition.machine.DirectQueue.range;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.content.IdMaintenance;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.state.queue.OffsetRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link DirectQueue} of jobs, on a topic with deduplication. */
final class DirectJobs {

    static final Duration WINDOW = Duration.ofDays(1);
    static final QueuePolicy JOBS = POLICY.withJobs(true);
    private static final int BATCH_RECORDS = 5_000;

    final DirectQueue direct;

    DirectJobs(int level) {
        direct = new DirectQueue(level);
        direct.group.config = new ConfigBuilder(PartitionWorkload.CONFIG)
                .deduplicationMs(WINDOW.toMillis())
                .build();
        direct.group.machine.reconfigure(direct.group.config);
        direct.serve(JOBS);
    }

    /** @param headers alternating names and values */
    static Record job(String id, String key, Object... headers) {
        List<RecordHeader> all =
                new ArrayList<>(DelayedPartition.record(id, headers).headers());
        all.add(new RecordHeader(BrokerHeaders.ID, bytes(id)));
        return new Record(0, 7, bytes(key), bytes(id), all);
    }

    static Record job(String id) {
        return job(id, id);
    }

    Appended enqueue(Record... records) {
        ByteBuffer batch = DelayedPartition.batch(Compression.NONE, List.of(records));
        return direct.append(appender -> TimedBatch.of(batch, direct.agreedMs.get(), DelayedPartition.NO_CALENDAR)
                .map(timed -> appender.append(timed, batch))
                .orElseGet(() -> appender.append(batch)));
    }

    /** Returns how many of them were already known. */
    int enqueue(int count, IntFunction<Record> record) {
        int known = 0;
        for (int from = 0; from < count; from += BATCH_RECORDS) {
            known += enqueue(IntStream.range(from, Math.min(count, from + BATCH_RECORDS))
                            .mapToObj(record)
                            .toArray(Record[]::new))
                    .known()
                    .size();
        }
        return known;
    }

    List<Job> find(String id) {
        return direct.queue.jobs().find(id, null, true);
    }

    Job status(String id) {
        List<Job> found = find(id);
        assertThat(found).as("jobs with the id %s", id).hasSize(1);
        return found.get(0);
    }

    List<Job.State> states(String... ids) {
        return Stream.of(ids).map(id -> status(id).state()).toList();
    }

    void settle(Settlement.Kind kind, Leased leased, String text) {
        assertThat(direct.queue
                        .settle(List.of(settlement(kind, range(leased), leased.token(), text)))
                        .join())
                .containsExactly(List.of());
    }

    /** Leases the next job and settles it. */
    void runNext(Settlement.Kind kind, String text) {
        settle(kind, direct.lease("worker", 1).get(0), text);
    }

    void cancel(long offset) {
        assertThat(direct.queue
                        .settle(List.of(settlement(Settlement.Kind.CANCEL, OffsetRange.of(offset), 0, "")))
                        .join())
                .containsExactly(List.of());
    }

    void copyLetters() {
        LetterLedger letters = direct.queue.letters();
        letters.copied(copies(letters.uncopied(0, 1_000).stream()
                        .map(DeadLetter::offset)
                        .toList()))
                .join();
    }

    static Map<LetterId, ByteBuffer> redriven(long offset, String id) {
        return Map.of(letter(offset), DelayedPartition.batch(Compression.NONE, List.of(job(id))));
    }

    /** Advances the clock and runs the leader's maintenance. */
    void pass(Duration time) {
        direct.clock.advance(time);
        direct.queue.tick();
        new IdMaintenance(direct.group.machine, direct.group).run(direct.agreedMs.get(), Runnable::run);
    }
}
