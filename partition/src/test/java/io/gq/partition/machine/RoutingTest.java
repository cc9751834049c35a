package io.gq.partition.machine;

import static io.gq.partition.machine.RoutedPartitions.ID;
import static io.gq.partition.machine.RoutedPartitions.header;
import static io.gq.partition.machine.RoutedPartitions.records;
import static io.gq.partition.machine.RoutedPartitions.rule;
import static io.gq.partition.machine.RoutedPartitions.wanted;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordLimits;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.route.Forward;
import io.gq.partition.leader.route.RouteMemory;
import io.gq.partition.leader.route.RoutePump;
import io.gq.partition.leader.route.RoutedRecords;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.route.RouteTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RoutingTest {
    private final RoutedPartitions routed = new RoutedPartitions();

    @Test
    void shouldCopyRecordsWithTheirOriginAndWithoutTheirDelay() {
        routed.lead();
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.LZ4, 256);
        batch.append(
                77,
                bytes("k"),
                bytes("v"),
                List.of(
                        new RecordHeader("type", bytes("order")),
                        new RecordHeader(BrokerHeaders.DELIVER_AFTER, bytes("5")),
                        new RecordHeader(RoutedRecords.ROUTE, bytes("earlier"))));
        routed.source.appender.append(batch.build()).join();
        routed.run();

        assertThat(records(routed.target("a", 0).machine())).singleElement().satisfies(copy -> {
            assertThat(copy.timestampMs()).isEqualTo(77);
            assertThat(copy.key()).isEqualTo(bytes("k"));
            assertThat(copy.headers())
                    .map(RecordHeader::toString)
                    .containsExactly("type=order", "gq-route=r", "gq-route-origin=source/0/0");
        });
        assertThat(routed.target("a", 0).machine().producers().size()).isZero();
    }

    @Test
    void shouldHaveNoTimerAndWriteNoEntryWhileIdle() {
        routed.lead();
        routed.append("k=1");
        routed.passTime(2);
        int entries = routed.source.group.log.size();

        assertThat(routed.scheduler.pending()).isZero();
        routed.passTime(60);
        assertThat(routed.source.group.log).hasSize(entries);
    }

    @Test
    void shouldNotDoubleRecordsWhenASuccessorCutsBatchesDifferently() {
        routed.lead();
        loseResponses();
        routed.append("k=1", "k=2");
        routed.source.append("k=3");
        routed.source.crash();
        routed.network = routed::deliver;

        routed.lead();

        assertThat(routed.values("a", 0)).containsExactly("1", "2", "3");
        assertThat(routed.progress().lag()).isZero();
    }

    @Test
    void shouldRetryWithTheOldVersionAfterRulesAndPartitionsChanged() {
        routed.lead();
        loseResponses();
        routed.append("x=1", "y=2", "z=3", "w=4");
        routed.configure(wanted(2, 4, rule("", "a"), rule("", "b")));
        routed.source.crash();
        routed.network = routed::deliver;

        routed.lead();
        routed.append("=5");

        assertThat(routed.values("a", 0)).containsExactly("1", "2", "3", "4", "5");
        assertThat(routed.values("b", 0)).containsExactly("5");
        assertThat(routed.targets).hasSize(2);
    }

    @Test
    void shouldKeepEveryVersionOfABacklog() {
        routed.lead();
        for (int revision = 2; revision < 200; revision++) {
            routed.configure(paused(wanted(revision, 1, rule("", revision % 2 == 0 ? "a" : "b"))));
            routed.append("k=" + revision);
        }
        assertThat(routed.progress().lag()).isEqualTo(198);

        routed.configure(wanted(200, 1, rule("", "c")));
        routed.passTime(2);

        assertThat(routed.values("a", 0)).hasSize(99).allMatch(value -> Integer.parseInt(value) % 2 == 0);
        assertThat(routed.values("b", 0)).hasSize(99);
        assertThat(routed.source.group.tables.rows().scan(new byte[] {'R'}, 10))
                .as("the cursor and one version")
                .hasSize(2);
    }

    @Test
    void shouldWaitWhileItsMetadataIsOlderThanTheLoggedVersion() {
        RoutePump.Wanted stale = routed.wanted;
        routed.wanted = wanted(2, 1, rule("", "b"));
        routed.lead();
        routed.wanted = stale;
        routed.lead();
        routed.append("k=1");
        assertThat(routed.targets).isEmpty();

        routed.configure(wanted(2, 1, rule("", "b")));
        assertThat(routed.values("b", 0)).containsExactly("1");
    }

    @Test
    void shouldReportALostRevisionAndContinueUnderAHigherOne() {
        routed.wanted = wanted(3, 1, rule("", "b"));
        routed.lead();
        routed.configure(wanted(1, 1, rule("", "a")));
        routed.append("k=1");
        routed.passTime(2);
        assertThat(routed.progress().error()).contains("has logged revision 3", "create it again");

        routed.configure(wanted(1_800_000_000_000L, 1, rule("", "a")));
        routed.append("k=2");

        assertThat(routed.values("a", 0)).containsExactly("2");
        assertThat(routed.values("b", 0)).containsExactly("1");
        assertThat(routed.progress().stalled()).isFalse();
    }

    @Test
    void shouldReportARouteWhoseDeletionTheControllerHasLost() {
        RoutedPartitions.newLedger(routed.source)
                .propose(new RouteCommand.Drop(ID))
                .join();
        routed.lead();
        routed.passTime(2);

        assertThat(routed.progress().error()).contains("has logged the deletion", "create it again");
    }

    @Test
    void shouldRejectARetryUntilTheFirstAttemptIsApplied() {
        routed.lead();
        CompactedPartition target = routed.target("a", 0);
        target.group.applyAtOnce = false;
        routed.append("k=1");
        routed.lead();
        routed.passTime(3);
        assertThat(target.group.log).hasSize(1);

        target.group.applyNext();
        routed.passTime(3);

        assertThat(routed.values("a", 0)).containsExactly("1");
        assertThat(routed.progress().lag()).isZero();
    }

    @Test
    void shouldHoldRetentionAndCompactionWhileATargetIsDown() {
        routed.lead();
        routed.network = forward -> failedFuture(new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "no leader"));
        routed.append("k=1", "k=2");
        routed.passTime(3);
        RetentionProposer retention = new RetentionProposer(
                new LeaderContext(routed.source.machine(), routed.source.group, routed.source.clock), 0);

        assertThat(routed.progress().error()).isEqualTo("no leader");
        assertThat(retention.deleteRecords(2).join().error()).isEqualTo(ErrorCode.RECORDS_IN_USE);
        routed.source.proposer().compactTo(2).join();
        assertThat(routed.source.machine().cleanTo()).isZero();

        routed.network = routed::deliver;
        routed.passTime(4);
        assertThat(routed.progress().stalled()).isFalse();
        assertThat(routed.values("a", 0)).containsExactly("1", "2");
        assertThat(retention.deleteRecords(2).join().accepted()).isTrue();
    }

    @Test
    void shouldRouteACompactedSourceWithItsTombstones() throws IOException {
        routed.source.group.config = PartitionWorkload.CONFIG;
        routed.source.policy(CompactedPartition.POLICY);
        for (String record : List.of("k=1", "j=2", "k=3", "j")) {
            routed.source.append(record);
        }
        routed.source.compact();

        routed.lead();

        assertThat(routed.target("a", 0).records().values()).containsExactly("k=3", "j");
    }

    @Test
    void shouldRouteOnlyCommittedTransactions() {
        routed.lead();
        transact(1, "k=aborted");
        transact(2, "k=committed");
        routed.append("k=plain");
        routed.source.appender.appendMarker(2, 1, true).join();
        routed.run();
        assertThat(routed.targets).isEmpty();

        routed.source.appender.appendMarker(1, 1, false).join();
        routed.run();
        assertThat(routed.values("a", 0)).containsExactly("committed", "plain");
        assertThat(routed.progress().lag()).isZero();
    }

    @Test
    void shouldSkipDuplicatesOfTheSourceAndMoveTheMarkForThoseOfTheTarget() {
        routed.source
                .machine()
                .reconfigure(new ConfigBuilder(PartitionConfig.DEFAULT)
                        .deduplicationMs(60_000)
                        .build());
        CompactedPartition target = routed.target("a", 0);
        target.machine()
                .reconfigure(new ConfigBuilder(PartitionConfig.DEFAULT)
                        .deduplicationMs(60_000)
                        .build());
        target.appender.append(jobs("known")).join();
        routed.lead();

        routed.source.appender.append(jobs("known")).join();
        routed.run();
        assertThat(target.machine().routes().mark(ID, 0)).isEqualTo(1);
        routed.source.appender.append(jobs("new", "known", "last")).join();
        routed.run();

        assertThat(routed.values("a", 0)).containsExactly("known", "new", "last");
    }

    @Test
    void shouldWriteOneDeadLetterForARecordThatTargetsCanNeverAccept() {
        routed.wanted = wanted(1, 1, rule("", "table"), rule("", "small"), rule("", "a"));
        routed.lead();
        String large = "x".repeat(300);

        routed.append("k=1", "=" + large, "k=3");

        assertThat(routed.values("a", 0)).containsExactly("1", large, "3");
        assertThat(routed.values("table", 0)).containsExactly("1", "3");
        assertThat(routed.values("small", 0)).containsExactly("1", "3");
        assertThat(records(routed.target("dead", 0).machine()))
                .singleElement()
                .satisfies(letter -> assertThat(header(letter, RoutedRecords.ERROR))
                        .contains("'table' is compacted", "max_message_size of topic 'small'"));
        assertThat(routed.counters.deadLetters().sum()).isEqualTo(1);
        assertThat(routed.counters.copied().sum()).isEqualTo(7);
    }

    @Test
    void shouldCopyALargeRecordToOneTargetAtATime() {
        routed.wanted = wanted(1, 1, rule("", "large-a"), rule("", "a"), rule("", "large-b"), rule("", "large-c"));
        routed.source
                .machine()
                .reconfigure(new ConfigBuilder(PartitionConfig.DEFAULT)
                        .batchBytesMax(16 << 20)
                        .build());
        List<Runnable> inFlight = new ArrayList<>();
        routed.network = forward -> {
            CompletableFuture<Forward> held = new CompletableFuture<>();
            inFlight.add(() -> held.complete(forward));
            return held.thenCompose(routed::deliver);
        };
        routed.lead();

        routed.append("k=" + "x".repeat(5 << 20));

        List<Integer> rounds = new ArrayList<>();
        while (!inFlight.isEmpty()) {
            List<Runnable> round = List.copyOf(inFlight);
            inFlight.clear();
            rounds.add(round.size());
            round.forEach(Runnable::run);
            routed.run();
        }
        assertThat(rounds).as("the last round also has the dead letter").containsExactly(1, 1, 2);
        for (String topic : List.of("large-a", "large-b", "large-c", "dead")) {
            assertThat(records(routed.target(topic, 0).machine()))
                    .map(record -> record.value().remaining())
                    .containsExactly(5 << 20);
        }
        assertThat(routed.progress().lag()).isZero();
    }

    @Test
    void shouldTurnAnUndecodableBatchIntoADeadLetter() {
        routed.lead();
        ByteBuffer garbage = KeyedLog.batch(Compression.NONE, List.of("k=1", "k=2"));
        garbage.put(RecordBatch.HEADER_BYTES, (byte) 0x7e);
        RecordBatches.stampProducer(garbage, -1, (short) -1, -1);
        routed.source.appender.append(garbage).join();

        routed.append("k=3");

        assertThat(routed.values("a", 0)).containsExactly("3");
        assertThat(records(routed.target("dead", 0).machine()))
                .map(letter -> header(letter, RoutedRecords.ORIGIN))
                .containsExactly("source/0/1");
    }

    @Test
    void shouldCopyNoRecordOfABatchThatIsOnlyPartlyDecodable() {
        routed.lead();
        ByteBuffer garbage = KeyedLog.batch(Compression.NONE, List.of("k=1", "k=2"));
        garbage.put(garbage.limit() - 1, (byte) 0x7e); // the second record's header count
        RecordBatches.stampProducer(garbage, -1, (short) -1, -1);
        routed.source.appender.append(garbage).join();

        routed.append("k=3");

        assertThat(routed.values("a", 0)).containsExactly("3");
        assertThat(records(routed.target("dead", 0).machine())).hasSize(1);
    }

    @Test
    void shouldBoundARoundOfHighlyCompressedRecords() {
        List<Long> inFlight = new ArrayList<>();
        routed.network = forward -> {
            inFlight.add(forward.mark().nextOffset() - routed.progress().offset());
            return routed.deliver(forward);
        };
        routed.source
                .appender
                .append(KeyedLog.batch(Compression.ZSTD, Collections.nCopies(400, "k=" + "x".repeat(100_000))))
                .join();

        routed.lead();

        assertThat(inFlight).allMatch(records -> records <= 42);
        assertThat(records(routed.target("a", 0).machine())).map(Record::offset).hasSize(400);
    }

    @Test
    void shouldHoldOnlyTheCompressedFormOfALargeRecordForEachTarget() {
        List<Integer> heldBytes = new ArrayList<>();
        routed.network = forward -> {
            heldBytes.add(forward.batch().array().length);
            return routed.deliver(forward);
        };
        routed.wanted = wanted(1, 1, rule("", "a"), rule("", "b"));
        routed.lead();

        appendCompressed(8 << 20);

        assertThat(heldBytes).hasSize(2).allMatch(bytes -> bytes < 64 << 10);
    }

    @Test
    void shouldNotWriteACopyThatItsHeadersMakeTooLargeToDecompress() {
        routed.lead();

        appendCompressed(RecordLimits.DEFAULT.decompressedBytesMax() - 20);
        routed.append("k=next");

        assertThat(routed.values("a", 0)).containsExactly("next");
        assertThat(records(routed.target("dead", 0).machine()))
                .singleElement()
                .satisfies(letter ->
                        assertThat(header(letter, RoutedRecords.ERROR)).contains("64 MB", "read it in the source"));
    }

    @Test
    void shouldNotCountTheHeadersOfAnEarlierRouteTowardTheSize() {
        routed.wanted = wanted(1, 1, rule("", "small"));
        routed.lead();
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
        batch.append(
                1,
                null,
                bytes("x".repeat(120)),
                List.of(
                        new RecordHeader(RoutedRecords.ROUTE, bytes("earlier")),
                        new RecordHeader(RoutedRecords.ORIGIN, bytes("first/0/0"))));

        routed.source.appender.append(batch.build()).join();
        routed.run();

        assertThat(routed.values("small", 0)).hasSize(1);
    }

    @Test
    void shouldWaitForMemoryThatAnotherPumpHolds() {
        RoutedPartitions other = new RoutedPartitions();
        routed.memory = new RouteMemory(1);
        other.memory = routed.memory;
        CompletableFuture<Void> response = new CompletableFuture<>();
        other.network = forward -> response.thenCompose(sent -> other.deliver(forward));
        other.lead();
        other.append("k=1");

        routed.lead();
        routed.append("k=2");
        assertThat(routed.targets).isEmpty();

        response.complete(null);
        routed.run();
        assertThat(routed.values("a", 0)).containsExactly("2");
    }

    @Test
    void shouldNeitherCopyNorLogWhileABackupPauses() {
        routed.lead();
        routed.append("k=1");
        assertThat(routed.gate.pause(topic -> false)).isDone();
        routed.append("k=2");
        int entries = routed.source.group.log.size();
        routed.configure(wanted(2, 1, rule("", "b")));
        routed.passTime(2);
        assertThat(routed.values("a", 0)).containsExactly("1");
        assertThat(routed.source.group.log).hasSize(entries);

        routed.gate.resume();
        routed.passTime(2);
        assertThat(routed.values("a", 0)).containsExactly("1", "2");
        assertThat(routed.source.machine().holdOffset()).isEqualTo(2);
    }

    @Test
    void shouldCarryCursorsAndMarksInSnapshots() throws IOException {
        routed.lead();
        routed.append("k=1", "k=2");
        routed.passTime(2);
        CompactedPartition source = RoutedPartitions.plain();
        CompactedPartition target = RoutedPartitions.plain();

        source.installFrom(routed.source);
        target.installFrom(routed.target("a", 0));

        assertThat(source.machine().routes().cursor(ID)).isEqualTo(new RouteTable.Cursor(2, 1));
        assertThat(source.machine().stateDigest())
                .isEqualTo(routed.source.machine().stateDigest());
        assertThat(target.machine().routes().mark(ID, 0)).isEqualTo(2);
        assertThat(target.machine().routes().ids()).containsExactly(ID);
    }

    @Test
    void shouldNotReviveADeletedRoute() {
        routed.lead();
        routed.append("k=1");
        RoutedPartitions.newLedger(routed.target("a", 0))
                .propose(new RouteCommand.Drop(ID))
                .join();
        routed.lead(); // a leader with stale metadata, whose cursor is still at 0
        assertThat(routed.values("a", 0)).containsExactly("1");

        RoutedPartitions.newLedger(routed.source)
                .propose(new RouteCommand.Drop(ID))
                .join();
        RoutedPartitions.newLedger(routed.source)
                .propose(new RouteCommand.Revise(ID, true, routed.wanted.version()))
                .join();
        routed.lead();

        assertThat(routed.source.machine().routes().ids()).isEmpty();
        assertThat(routed.target("a", 0).machine().routes().ids()).isEmpty();
        assertThat(routed.source.machine().holdOffset()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldStallWhenATargetIsAheadOfTheSource() {
        routed.deliver(new Forward(
                        new TopicPartition("a", 0),
                        8,
                        new RouteMark(ID, 0, 9),
                        KeyedLog.batch(Compression.NONE, List.of("k=lost"))))
                .join();
        routed.lead();
        routed.append("k=1");
        routed.passTime(3);

        assertThat(routed.progress().error()).contains("create it again");
        assertThat(routed.progress().lag()).isEqualTo(1);
    }

    @Test
    void shouldKeepTheEncodingOfItsCommands() throws Exception {
        Map<RouteCommand, String> golden = Map.of(
                new RouteCommand.Advance(ID, 7),
                "020000000000000005ffffffffffffffff0000000000000007",
                new RouteCommand.Drop(ID),
                "030000000000000005ffffffffffffffff",
                new RouteCommand.Revise(ID, true, wanted(2, 3, rule("c", "a")).version()),
                "010000000000000005ffffffffffffffff01" + "0000000000000002" + "00000001000163000161" + "01" + "0000"
                        + "000464656164" + "000000030010000000".repeat(2));
        for (Map.Entry<RouteCommand, String> entry : golden.entrySet()) {
            PartitionCommand command = new PartitionCommand.Routing(9, entry.getKey());
            ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("01320000000000000009" + entry.getValue()));
            assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
            assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
        }
    }

    private void appendCompressed(int valueBytes) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.ZSTD, 256);
        batch.append(1, null, ByteBuffer.allocate(valueBytes), List.of());
        routed.source.appender.append(batch.build()).join();
        routed.run();
    }

    private void loseResponses() {
        routed.network = forward -> routed.deliver(forward)
                .thenCompose(result -> failedFuture(new BrokerException(ErrorCode.TIMEOUT, "lost")));
    }

    private void transact(long producerId, String record) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(record));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producerId, (short) 0, 0);
        routed.source
                .appender
                .appendInTransaction(batch, "t" + producerId, () -> completedFuture(1L))
                .join();
    }

    private static RoutePump.Wanted paused(RoutePump.Wanted wanted) {
        return new RoutePump.Wanted(wanted.route().withPaused(true), wanted.version());
    }

    private static ByteBuffer jobs(String... ids) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
        for (String id : ids) {
            batch.append(1, null, bytes(id), List.of(new RecordHeader(BrokerHeaders.ID, bytes(id))));
        }
        return batch.build();
    }

    private static ByteBuffer bytes(String text) {
        return DirectQueue.bytes(text);
    }
}
