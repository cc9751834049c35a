package io.gq.partition.machine;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.transaction.CommittedReader;
import io.gq.partition.state.transaction.TransactionTag;
import io.gq.testing.ManualClock;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartitionTransactionTest {

    private static final long A = 7;
    private static final long B = 8;

    private final DirectGroup group = new DirectGroup();
    private final ManualClock clock = new ManualClock();
    private PartitionAppender appender = lead();

    @Test
    void shouldHoldBackEverythingBehindAnOpenTransactionUntilItCommits() {
        plain(1);
        write(A, 1, 0, 2).join();
        plain(1);
        assertThat(group.machine.lastStableOffset()).isEqualTo(1);
        assertThat(committed()).containsExactly(0L);
        assertThat(group.machine.readCommitted(3, 1_000).batches().hasRemaining())
                .isFalse();

        mark(A, 1, true);
        assertThat(group.machine.lastStableOffset()).isEqualTo(5);
        assertThat(committed()).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void shouldOmitOnlyTheAbortedOfInterleavedTransactions() {
        write(A, 1, 0, 1).join();
        write(B, 1, 0, 1).join();
        write(A, 1, 1, 1).join();
        mark(A, 1, false);
        assertThat(group.machine.lastStableOffset()).isEqualTo(1);
        write(A, 2, 2, 1).join();
        mark(B, 1, true);
        mark(A, 2, true);
        assertThat(committed()).containsExactly(1L, 4L);
    }

    @Test
    void shouldConfirmOnceAndKeepTheOrderOfBatchesThatWait() {
        List<CompletableFuture<Long>> asked = new ArrayList<>();
        List<CompletableFuture<Appended>> all = new ArrayList<>();
        for (int sequence = 0; sequence < 3; sequence++) {
            all.add(appender.appendInTransaction(batch(A, 0, sequence, 1), "id", asking(asked)));
        }
        assertThat(group.machine.highWatermark()).isZero();
        asked.get(0).complete(1L);
        assertThat(asked).hasSize(1);
        assertThat(all).extracting(one -> one.join().baseOffset()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void shouldNotOpenATransactionWhoseAbortMarkerOvertookItsConfirmation() {
        for (boolean markerApplied : List.of(true, false)) {
            long producer = markerApplied ? A : B;
            group.applyAtOnce = markerApplied;
            List<CompletableFuture<Long>> asked = new ArrayList<>();
            var first = appender.appendInTransaction(batch(producer, 0, 0, 1), "id", asking(asked));
            var second = appender.appendInTransaction(batch(producer, 0, 1, 1), "id", asking(asked));
            var unused = appender.appendMarker(producer, 1, false);

            asked.get(0).complete(1L);
            asked.get(1).completeExceptionally(new BrokerException(ErrorCode.TRANSACTION_ABORTED, "timed out"));

            assertFails(first, ErrorCode.TRANSACTION_ABORTED);
            assertFails(second, ErrorCode.TRANSACTION_ABORTED);
        }
        group.applyNext();
        assertThat(group.machine.transactions().open()).isEmpty();
        assertThat(group.machine.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void shouldNotUseAConfirmationFromBeforeAnotherLeaderCouldWriteTheMarker() {
        List<CompletableFuture<Long>> asked = new ArrayList<>();
        var appended = appender.appendInTransaction(batch(A, 0, 0, 1), "id", asking(asked));
        group.follow();
        group.term += 2;
        group.lead();
        asked.get(0).complete(1L);
        assertThat(appended).isNotDone();
        assertThat(asked).hasSize(2);
    }

    @Test
    void shouldIgnoreAnOldCoordinatorsMarkerDuringTheNextTransaction() {
        write(A, 1, 0, 1).join();
        mark(A, 1, true);
        write(A, 2, 1, 1).join();
        mark(A, 1, true);
        assertThat(group.machine.lastStableOffset()).isEqualTo(2);
        appender.appendInTransaction(batch(A, 0, 2, 1), "id", () -> {
                    throw new AssertionError("the transaction is still open");
                })
                .join();
        mark(A, 2, false);
        assertThat(committed()).containsExactly(0L);
    }

    @Test
    void shouldNotAcknowledgeABatchAsARetryOfAnAbortedOne() {
        write(A, 1, 0, 1).join();
        assertThat(write(A, 1, 0, 1).join().duplicate()).isTrue();
        mark(A, 1, false);
        assertFails(write(A, 2, 0, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE);

        group.applyAtOnce = false;
        var unused = write(B, 1, 0, 1);
        unused = appender.appendMarker(B, 1, false);
        assertFails(write(B, 2, 0, 1), ErrorCode.OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void shouldAbortATransactionWhoseMarkerWasLost() {
        write(A, 1, 0, 1).join();
        assertFails(
                appender.appendInTransaction(batch(A, 1, 0, 1), "id", () -> completedFuture(2L)),
                ErrorCode.TRANSACTION_COMPLETING);
        mark(A, 2, true);
        assertThat(group.machine.lastStableOffset()).isEqualTo(2);
        assertThat(committed()).isEmpty();
    }

    @Test
    void shouldRejectAPlainBatchOfAProducerWithAnOpenTransaction() {
        write(A, 1, 0, 1).join();
        assertFails(appender.append(PartitionWorkload.batch(1, 1_000, A, 1)), ErrorCode.INVALID_TRANSACTION_STATE);
    }

    @Test
    void shouldKeepTheSequenceOfAnOpenTransactionWhenProducersAreEvicted() {
        group.machine.reconfigure(
                new ConfigBuilder(group.config).producers(1_000, 2).build());
        write(A, 1, 0, 1).join();
        for (long other = 100; other < 110; other++) {
            appender.append(PartitionWorkload.batch(1, 1_000, other, 0)).join();
        }
        group.propose(CommandCodec.encode(new PartitionCommand.Trim(clock.millis(), 0, Long.MAX_VALUE)), null)
                .join();
        assertThat(group.machine.producers().all()).containsOnlyKeys(A);
        assertThat(write(A, 1, 1, 1).join().duplicate()).isFalse();

        write(B, 1, 0, 1).join();
        assertFails(write(9, 1, 0, 1), ErrorCode.THROTTLED);
    }

    @Test
    void shouldNotDeleteAnOpenTransactionAndForgetAbortedOnesWithTheirRecords() {
        RetentionProposer retention = new RetentionProposer(new LeaderContext(group.machine, group, clock), 0);
        write(A, 1, 0, 2).join();
        assertThat(retention.deleteRecords(1).join().error()).isEqualTo(ErrorCode.RECORDS_IN_USE);
        mark(A, 1, false);
        assertThat(retention.deleteRecords(1).join().accepted()).isTrue();
        assertThat(committed()).isEmpty();

        Slice readBeforeTheTrim = group.machine.read(1, 1_000);
        retention.deleteRecords(3).join();
        assertThat(group.tables.rows().scan(new byte[] {'T', 1}, new byte[] {'U'}, 1))
                .isEmpty();
        assertThatThrownBy(() -> CommittedReader.filter(readBeforeTheTrim, 1, 3, group.machine.transactions()))
                .hasMessageContaining("deleted during the read");
    }

    @Test
    void shouldDeliverOnlyCommittedRecordsToQueues() {
        for (boolean indexed : List.of(false, true)) {
            DirectQueue direct = new DirectQueue(Feature.TRANSACTIONS.level());
            direct.serve(DirectQueue.inOrder(false, indexed));
            direct.append(to -> to.appendInTransaction(batch(A, 0, 0, 2), "a", () -> completedFuture(1L)));
            direct.append(to -> to.appendInTransaction(batch(B, 0, 0, 2), "b", () -> completedFuture(1L)));
            direct.append(1, 1);
            direct.tickLater();
            assertThat(direct.lease("worker", 10)).isEmpty();
            assertThat(direct.queue.depth().ready()).isZero();

            direct.append(to -> to.appendMarker(A, 1, false));
            direct.append(to -> to.appendMarker(B, 1, true));
            assertThat(direct.queue.depth().ready()).isEqualTo(3);
            assertThat(DirectQueue.offsets(direct.lease("worker", 10))).containsExactly(2L, 3L, 4L);
            assertThat(direct.queue.depth().ready()).isZero();
        }
    }

    @Test
    void shouldEncodeTagsInTheLevel3Form() throws Exception {
        var append = new PartitionCommand.Append(
                1,
                2,
                0,
                2,
                122,
                3,
                4,
                List.of(
                        new BatchDescriptor(
                                61, 1, 5, A, (short) 1, 0, new TransactionTag(TransactionTag.Kind.RECORDS, A, 9, "é")),
                        new BatchDescriptor(61, 1, 5, -1, (short) -1, -1, TransactionTag.marker(A, 9, false))));
        byte[] bytes = CommandCodec.encode(append).array();
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(append);
        assertThat(HexFormat.of().formatHex(bytes))
                .startsWith("0108")
                .contains("03" + "0000000000000007000100000000" + "00000000000000000700000000000000090002c3a9")
                .contains("02" + "02000000000000000700000000000000090000");
        bytes[1] = 1;
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .hasMessageContaining("transactional batch");
    }

    @Test
    void shouldMatchAModelThroughRestartsTrimsAndSnapshots() {
        Seeds.check(20, seeds -> new PartitionTransactionTest().followModel(seeds));
    }

    @Test
    void shouldNotReportAnEmptyQueueWhileRecordsWaitInsideAnAbortedTransaction() {
        for (int otherAborts : List.of(0, 150)) {
            DirectQueue direct = new DirectQueue(Feature.TRANSACTIONS.level());
            direct.serve(DirectQueue.inOrder(false, false));
            direct.append(to -> to.appendInTransaction(batch(A, 0, 0, 20), "a", () -> completedFuture(1L)));
            direct.append(1, 3);
            for (int i = 0; i < otherAborts; i++) {
                int number = i;
                direct.append(to ->
                        to.appendInTransaction(batch(B, number, 0, 1), "b", () -> completedFuture((long) number)));
                direct.append(to -> to.appendMarker(B, number, false));
            }
            direct.append(to -> to.appendMarker(A, 1, false));
            assertThat(direct.queue.depth().ready()).isEqualTo(3);

            assertThat(DirectQueue.offsets(direct.lease("worker", 1))).containsExactly(20L);
            assertThat(direct.queue.depth().ready()).isBetween(otherAborts == 0 ? 2L : 1L, 2L);
            assertThat(DirectQueue.offsets(direct.lease("worker", 10))).containsExactly(21L, 22L);
            assertThat(direct.queue.depth().ready()).isZero();
        }
    }

    private void followModel(Seeds seeds) throws IOException {
        TreeSet<Long> visible = new TreeSet<>();
        Map<Long, List<Long>> open = new HashMap<>();
        long[] numbers = {1, 1, 1, 1};
        int[] sequences = new int[numbers.length];
        DirectGroup follower = new DirectGroup();
        for (int step = 0; step < 150; step++) {
            int producer = seeds.between(0, numbers.length - 1);
            if (seeds.oneIn(2)) {
                int records = seeds.between(1, 3);
                long base = write(producer, numbers[producer], sequences[producer], records)
                        .join()
                        .baseOffset();
                sequences[producer] += records;
                LongStream.range(base, base + records)
                        .forEach(open.computeIfAbsent((long) producer, id -> new ArrayList<>())::add);
            } else if (seeds.oneIn(2)) {
                boolean commit = seeds.oneIn(2);
                mark(producer, numbers[producer]++, commit);
                List<Long> ended = open.remove((long) producer);
                visible.addAll(commit && ended != null ? ended : List.of());
            } else if (seeds.oneIn(2)) {
                mark(producer, numbers[producer] - 1, seeds.oneIn(2));
                visible.add(plain(1));
            } else if (seeds.oneIn(3)) {
                new RetentionProposer(new LeaderContext(group.machine, group, clock), 0)
                        .deleteRecords(seeds.between(0, (int) group.machine.lastStableOffset()))
                        .join();
            } else {
                if (seeds.oneIn(2)) {
                    group.machine.checkpoint();
                }
                group.restart();
                appender = lead();
                try (SnapshotReader snapshot = group.machine.snapshot(follower.machine.held())) {
                    follower.machine.install(snapshot);
                }
                assertThat(follower.machine.stateDigest()).isEqualTo(group.machine.stateDigest());
                assertThat(committed(follower.machine)).isEqualTo(committed());
            }
            long stable = open.values().stream()
                    .mapToLong(offsets -> offsets.get(0))
                    .min()
                    .orElse(group.machine.highWatermark());
            assertThat(group.machine.lastStableOffset()).isEqualTo(stable);
            assertThat(committed()).containsExactlyElementsOf(visible.subSet(group.machine.logStartOffset(), stable));
        }
    }

    private PartitionAppender lead() {
        group.machine.observe(Feature.TRANSACTIONS::level);
        group.term++;
        group.lead();
        return new PartitionAppender(group.machine, group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
    }

    private long plain(int records) {
        return appender.append(PartitionWorkload.batch(records, 1_000, -1, -1))
                .join()
                .baseOffset();
    }

    private CompletableFuture<Appended> write(long producer, long number, int sequence, int records) {
        return appender.appendInTransaction(batch(producer, 0, sequence, records), "id", () -> completedFuture(number));
    }

    private void mark(long producer, long number, boolean commit) {
        appender.appendMarker(producer, number, commit).join();
    }

    private static Supplier<CompletableFuture<Long>> asking(List<CompletableFuture<Long>> asked) {
        return () -> {
            CompletableFuture<Long> confirmation = new CompletableFuture<>();
            asked.add(confirmation);
            return confirmation;
        };
    }

    private static ByteBuffer batch(long producer, int epoch, int sequence, int records) {
        ByteBuffer batch = PartitionWorkload.batch(records, 1_000, producer, sequence);
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer, (short) epoch, sequence);
        return batch;
    }

    private List<Long> committed() {
        return committed(group.machine);
    }

    private static List<Long> committed(PartitionView log) {
        List<Long> offsets = new ArrayList<>();
        for (long next = log.logStartOffset(); next < log.lastStableOffset(); ) {
            Slice slice = log.readCommitted(next, 400);
            for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                batch.validate(Integer.MAX_VALUE);
                batch.records().forEach(record -> offsets.add(record.offset()));
            }
            assertThat(slice.nextOffset()).isGreaterThan(next);
            next = slice.nextOffset();
        }
        offsets.removeIf(offset -> offset < log.logStartOffset());
        return offsets;
    }

    private static void assertFails(CompletableFuture<?> call, ErrorCode code) {
        assertThat(call).isCompletedExceptionally();
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
