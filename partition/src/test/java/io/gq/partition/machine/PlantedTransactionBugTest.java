package io.gq.partition.machine;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.log.Slice;
import io.gq.testing.Seeds;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.History;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.HistoryReport;
import io.gq.testing.history.TransactionHistory;
import io.gq.testing.history.TransactionHistory.End;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Seen;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs transactions on real partitions, with a bug planted in their producer, coordinator or read path. */
class PlantedTransactionBugTest {

    enum Bug {
        /** Fetches stop at the last stable offset, but keep aborted batches. */
        NO_ABORT_FILTER(FindingKind.ABORTED_READ),
        /** Fetches omit aborted batches, but go on to the high watermark. */
        READ_PAST_STABLE_OFFSET(FindingKind.ABORTED_READ),
        /** A new coordinator aborts a transaction whose first commit marker is already written. */
        DECISION_LOST_BETWEEN_MARKERS(FindingKind.TRANSACTION_TORN),
        /** The commit is acknowledged before it is logged, and a new coordinator aborts the transaction. */
        ACKNOWLEDGED_BEFORE_DECISION(FindingKind.TRANSACTION_LOST),
        /** A batch whose response was lost is sent again with a new sequence number. */
        RETRY_WITH_NEW_SEQUENCE(FindingKind.TRANSACTION_DOUBLED),
        /** The coordinator forgets a participant of a producer's last transaction. */
        MARKER_NOT_SENT(FindingKind.STABLE_OFFSET_STUCK);

        final FindingKind finding;

        Bug(FindingKind finding) {
            this.finding = finding;
        }
    }

    @Test
    void shouldPassWithoutABug() {
        Seeds.check(5, seeds -> {
            HistoryReport report = new Run(null, seeds.seed()).judge();
            assertThat(report.verdict()).as(report.describe()).isEqualTo(HistoryReport.Verdict.PASSED);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindThePlantedBug(Bug bug) {
        Seeds.check(5, seeds -> {
            HistoryReport report = new Run(bug, seeds.seed()).judge();
            assertThat(report.counts().keySet()).as(report.describe()).containsExactly(bug.finding);
        });
    }

    private static final class Run {

        private static final int TRANSACTIONS = 60;
        private static final long PRODUCER = 7;

        private final @Nullable Bug bug;
        private final SplittableRandom random;
        private final List<Partition> partitions =
                IntStream.range(0, 3).mapToObj(Partition::new).toList();
        private final List<Transaction> transactions = new ArrayList<>();
        private final List<Seen> reads = new ArrayList<>();
        private long time;

        Run(@Nullable Bug bug, long seed) {
            this.bug = bug;
            this.random = new SplittableRandom(seed);
        }

        HistoryReport judge() {
            for (int number = 1; number <= TRANSACTIONS; number++) {
                transact(number);
            }
            List<Seen> finalRead = new ArrayList<>();
            Map<TopicPartition, End> ends = new HashMap<>();
            for (Partition partition : partitions) {
                read(partition, 0, "final", finalRead);
                ends.put(partition.name, new End(partition.log.lastStableOffset(), partition.log.highWatermark()));
            }
            History history = new History(List.of(), List.of(), List.of(), List.of())
                    .with(new TransactionHistory(transactions, reads, finalRead, List.of(), Map.of(), ends));
            return new HistoryChecker(HistoryConfig.strict().withAcknowledgedMin(0)).check(history);
        }

        private void transact(int number) {
            List<Write> writes = new ArrayList<>();
            for (Partition partition : partitions) {
                Write write = new Write(partition.name, number + "-" + partition.name);
                writes.add(write);
                partition.write(number, write.value());
                if (random.nextInt(4) == 0) {
                    partition.sequence += bug == Bug.RETRY_WITH_NEW_SEQUENCE ? 1 : 0;
                    partition.write(number, write.value());
                }
                partition.sequence++;
                partition.readOffset = read(partition, partition.readOffset, "reader", reads);
            }
            boolean commit = random.nextInt(3) > 0;
            transactions.add(new Transaction(writes, commit ? Outcome.COMMITTED : Outcome.ABORTED, ++time));
            mark(number, commit, random.nextBoolean());
        }

        private void mark(int number, boolean commit, boolean failover) {
            for (int i = 0; i < partitions.size(); i++) {
                boolean forgotten = failover
                        && (bug == Bug.ACKNOWLEDGED_BEFORE_DECISION
                                || (bug == Bug.DECISION_LOST_BETWEEN_MARKERS && i > 0));
                if (bug != Bug.MARKER_NOT_SENT || number < TRANSACTIONS || i > 0) {
                    partitions
                            .get(i)
                            .appender
                            .appendMarker(PRODUCER, number, commit && !forgotten)
                            .join();
                }
            }
        }

        /** Returns the offset at which the reader continues. */
        private long read(Partition partition, long from, String reader, List<Seen> seen) {
            PartitionView log = partition.log;
            long end = bug == Bug.READ_PAST_STABLE_OFFSET ? log.highWatermark() : log.lastStableOffset();
            long offset = from;
            while (offset < end) {
                boolean unfiltered = bug == Bug.NO_ABORT_FILTER || offset >= log.lastStableOffset();
                Slice slice = unfiltered ? log.read(offset, 1) : log.readCommitted(offset, 1);
                for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                    for (Record record : batch.control() ? List.<Record>of() : batch.records()) {
                        String value = BrokerHeaders.text(record.value());
                        seen.add(new Seen(reader, partition.name, record.offset(), value, ++time));
                    }
                }
                offset = slice.nextOffset();
            }
            return offset;
        }
    }

    private static final class Partition {

        final TopicPartition name;
        final PartitionView log;
        final PartitionAppender appender;
        int sequence;
        long readOffset;

        Partition(int number) {
            DelayedPartition replica = new DelayedPartition(Feature.TRANSACTIONS.level());
            name = new TopicPartition("ledger", number);
            log = replica.group.machine;
            appender = replica.appender;
        }

        void write(long number, String value) {
            ByteBuffer batch = DelayedPartition.batch(Compression.NONE, List.of(DelayedPartition.record(value)));
            RecordBatches.markTransactional(batch);
            RecordBatches.stampProducer(batch, Run.PRODUCER, (short) 0, sequence);
            appender.appendInTransaction(batch, "writer", () -> completedFuture(number))
                    .join();
        }
    }
}
