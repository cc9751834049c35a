package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.HalfMessageService.Filter;
import io.gq.core.service.HalfMessageService.Page;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.half.HalfMessageTable.Counts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HalfMessageTest {

    private static final CheckPolicy POLICY = new CheckPolicy(1_000, 5_000, 2);
    private static final Filter ALL = new Filter("", "", false);

    private final DelayedPartition partition = new DelayedPartition(3);
    private final DirectGroup group = partition.group;
    private HalfMessageLeader leader = newLeader();

    @Test
    void shouldShowRecordsOnlyAfterTheCommitAndNotBlockOthers() {
        leader.prepare(id("a"), POLICY, batch("a1", "a2")).join();
        prepare("b");
        partition.send(record("plain"));
        assertThat(partition.values()).containsExactly("plain");

        leader.rollback(id("b")).join();
        long offset = leader.commit(id("a")).join();

        assertThat(partition.values()).containsExactly("plain", "a1", "a2");
        assertThat(partition.records().get(1).offset()).isEqualTo(offset);
        assertThat(counts()).isEqualTo(new Counts(0, 0));
    }

    @Test
    void shouldKeepTheFirstDecisionThroughRetriesAndRestarts() throws IOException {
        assertThat(prepare("a")).isEqualTo(prepare("a"));
        prepare("b");
        prepare("c");
        long offset = leader.commit(id("a")).join();
        leader.rollback(id("b")).join();
        group.machine.checkpoint();
        restart();

        assertThat(leader.commit(id("a"))).isCompletedWithValue(offset);
        assertThat(leader.rollback(id("b"))).isCompleted();
        assertFails(() -> leader.rollback(id("a")), ErrorCode.HALF_MESSAGE_DECIDED);
        assertFails(() -> leader.commit(id("b")), ErrorCode.HALF_MESSAGE_DECIDED);
        assertFails(() -> leader.prepare(id("a"), POLICY, batch("a")), ErrorCode.HALF_MESSAGE_DECIDED);
        assertFails(() -> leader.prepare(id("c"), POLICY, batch("other")), ErrorCode.INVALID_REQUEST);
        assertFails(() -> leader.commit(new HalfMessageId("other", "c")), ErrorCode.UNKNOWN_HALF_MESSAGE);
        assertThat(partition.values()).containsExactly("a");
        assertThat(counts()).isEqualTo(new Counts(1, 0));
    }

    @Test
    void shouldRejectAPrepareThatArrivesAfterItsRollback() {
        leader.rollback(id("a")).join();

        assertFails(() -> leader.prepare(id("a"), POLICY, batch("a")), ErrorCode.HALF_MESSAGE_DECIDED);
    }

    @Test
    void shouldNotCommitWhileARollbackIsInFlight() {
        prepare("a");
        group.applyAtOnce = false;
        CompletableFuture<Void> rollback = leader.rollback(id("a"));

        assertFails(() -> leader.commit(id("a")), ErrorCode.NOT_READY);
        group.applyNext();

        assertThat(rollback).isCompleted();
        assertFails(() -> leader.commit(id("a")), ErrorCode.HALF_MESSAGE_DECIDED);
        assertThat(partition.values()).isEmpty();
    }

    @Test
    void shouldNotDecideAgainWhileTheOutcomeOfACommitIsUnknown() {
        prepare("a");
        group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        assertFails(() -> leader.commit(id("a")), ErrorCode.OUTCOME_UNKNOWN);

        assertFails(() -> leader.rollback(id("a")), ErrorCode.LEADER_NOT_AVAILABLE);
        assertFails(() -> leader.commit(id("a")), ErrorCode.LEADER_NOT_AVAILABLE);
        group.applyNext();

        assertFails(() -> leader.rollback(id("a")), ErrorCode.HALF_MESSAGE_DECIDED);
        leader.commit(id("a")).join();
        assertThat(partition.values()).containsExactly("a");
    }

    @Test
    void shouldCountOnlyAnsweredChecksAndThenKeepADeadLetter() {
        prepare("a");
        assertThat(offeredAfter(999)).isEmpty();
        assertThat(offeredAfter(1)).containsExactly("a");
        assertThat(offeredAfter(4_999)).isEmpty();
        for (int unanswered = 0; unanswered < 20; unanswered++) {
            assertThat(offeredAfter(5_000)).containsExactly("a");
        }
        leader.postpone(id("a"), 0).join();
        leader.postpone(id("a"), 0).join();
        assertThat(counts()).isEqualTo(new Counts(1, 0));

        leader.postpone(id("a"), 1).join();

        assertThat(counts()).isEqualTo(new Counts(0, 1));
        assertThat(offeredAfter(60_000)).isEmpty();
        assertThat(listed(new Filter("", "", true))).containsExactly("a");
        leader.recheck(id("a")).join();
        assertThat(leader.dueSinceMs("other")).isEmpty();
        assertThat(offeredAfter(0)).containsExactly("a");
        leader.commit(id("a")).join();
        assertThat(offeredAfter(60_000)).isEmpty();
        assertFails(() -> leader.recheck(id("a")), ErrorCode.HALF_MESSAGE_DECIDED);
    }

    @Test
    void shouldListAndOfferEachOfManyMessagesOnce() {
        List<String> names = IntStream.range(0, 1_200).mapToObj(i -> "m" + i).toList();
        names.forEach(this::prepare);

        assertThat(listed(ALL)).isEqualTo(names);
        assertThat(listed(new Filter("shop", "m700", false))).containsExactly("m700");
        assertThat(listed(new Filter("other", "", false))).isEmpty();
        List<String> offered = new ArrayList<>(offeredAfter(1_000));
        while (leader.dueSinceMs("shop").isPresent()) {
            offered.addAll(offeredAfter(0));
        }
        assertThat(offered).isEqualTo(names);
    }

    @Test
    void shouldForgetDecisionsAfterSevenDaysButNoUndecidedMessage() {
        IntStream.range(0, 2_500).forEach(i -> leader.rollback(id("m" + i)).join());
        prepare("open");
        partition.clock.advance(HalfMessageLeader.DECISIONS_KEPT);
        leader.forgetDecisions(partition.clock.millis());
        assertFails(() -> leader.commit(id("m0")), ErrorCode.HALF_MESSAGE_DECIDED);

        partition.clock.advance(Duration.ofMinutes(2));
        leader.forgetDecisions(partition.clock.millis());

        assertFails(() -> leader.commit(id("m2499")), ErrorCode.UNKNOWN_HALF_MESSAGE);
        assertThat(group.machine.halfMessages().firstDecisionMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(listed(ALL)).containsExactly("open");
    }

    @Test
    void shouldHoldBackRecordDeletionUntilItIsDecided() {
        partition.send(record("old"));
        long stored = prepare("a");
        RetentionProposer retention =
                new RetentionProposer(new LeaderContext(group.machine, group, partition.clock), 0);

        assertThat(retention.deleteRecords(stored + 1).join().error()).isEqualTo(ErrorCode.RECORDS_IN_USE);
        leader.commit(id("a")).join();

        assertThat(retention.deleteRecords(stored + 1).join().accepted()).isTrue();
        assertThat(partition.values()).containsExactly("a");
    }

    @Test
    void shouldRollBackAMessageWhosePayloadWasTrimmedByForce() {
        long stored = prepare("a");

        new RetentionProposer(new LeaderContext(group.machine, group, partition.clock), 0)
                .trimTo(stored + 1)
                .join();

        assertFails(() -> leader.commit(id("a")), ErrorCode.HALF_MESSAGE_DECIDED);
    }

    @Test
    void shouldRejectWhatItCannotCommitLater() throws IOException {
        ByteBuffer idempotent = batch("a");
        RecordBatches.stampProducer(idempotent, 1, (short) 0, 0);
        ByteBuffer delayed = DelayedPartition.batch(Compression.NONE, List.of(DelayedPartition.delayed("a", 5)));
        ByteBuffer badHeader =
                DelayedPartition.batch(Compression.NONE, List.of(record("a", BrokerHeaders.PRIORITY, "high")));
        for (ByteBuffer invalid : List.of(idempotent, delayed, badHeader)) {
            assertFails(() -> leader.prepare(id("a"), POLICY, invalid), ErrorCode.INVALID_REQUEST);
        }
        assertFails(() -> leader.prepare(id("a"), POLICY, batch("a").limit(65)), ErrorCode.CORRUPT_BATCH);
        ByteBuffer large =
                DelayedPartition.batch(Compression.NONE, List.of(record("x".repeat(group.config.batchBytesMax()))));
        assertFails(() -> leader.prepare(id("a"), POLICY, large), ErrorCode.MESSAGE_TOO_LARGE);
        prepare("early");

        partition.deduplicate();
        leader = newLeader();

        assertFails(() -> leader.prepare(id("a"), POLICY, batch("a")), ErrorCode.INVALID_REQUEST);
        leader.commit(id("early")).join();
        assertThat(partition.values()).containsExactly("early");
    }

    @Test
    void shouldKeepTheBytesOfItsCommands() throws Exception {
        HalfMessageId id = new HalfMessageId("g", "i");
        String idHex = "0001 67 0001 69";
        String head = "011e 0000000000000001";
        assertBytes(
                new PartitionCommand.Half(1, new HalfCommand.Offer("g", 2, 3, 4)),
                head + "01 0001 67 0000000000000002 00000003 00000004");
        assertBytes(
                new PartitionCommand.Half(1, new HalfCommand.Postpone(id, 2, 3)),
                head + "02" + idHex + "00000002 0000000000000003");
        assertBytes(
                new PartitionCommand.Half(1, new HalfCommand.Recheck(id, 2)), head + "03" + idHex + "0000000000000002");
        assertBytes(new PartitionCommand.Half(1, new HalfCommand.Forget(2, 3)), head + "04 0000000000000002 00000003");
        var append = new PartitionCommand.Append(
                        1, 2, 3, 9, 100, 4, 5, List.of(new BatchDescriptor(100, 6, 7, -1, (short) -1, -1)))
                .with(List.of(
                        new AppendEffect.Half(new HalfChange.Prepare(id, 3, 4, 5, 6, new CheckPolicy(256, 512, 7))),
                        new AppendEffect.Half(new HalfChange.Decide(id, 4, true))));
        assertBytes(
                append,
                "00000002 01" + idHex + "0000000000000003 00000004 00000005 0000000000000006"
                        + "0000000000000100 0000000000000200 00000007 02" + idHex + "0000000000000004 01");
    }

    private static void assertBytes(PartitionCommand command, String hex) throws Exception {
        ByteBuffer encoded = CommandCodec.encode(command);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(0, bytes);
        assertThat(HexFormat.of().formatHex(bytes)).contains(hex.replace(" ", ""));
        assertThat(CommandCodec.decode(encoded)).isEqualTo(command);
    }

    private HalfMessageLeader newLeader() {
        return new HalfMessageLeader(
                new LeaderContext(group.machine, group, partition.clock), partition.appender, PartitionMetrics.NONE);
    }

    private void restart() throws IOException {
        partition.restart();
        leader = newLeader();
    }

    private long prepare(String name) {
        return leader.prepare(id(name), POLICY, batch(name)).join();
    }

    private List<String> offeredAfter(long ms) {
        partition.clock.advance(Duration.ofMillis(ms));
        return leader.offer("shop").join().stream().map(row -> row.id().id()).toList();
    }

    private List<String> listed(Filter filter) {
        List<String> ids = new ArrayList<>();
        for (OptionalLong from = OptionalLong.of(0); from.isPresent(); ) {
            Page page = leader.undecided().list(0, filter, from.getAsLong());
            page.messages().forEach(message -> ids.add(message.id().id()));
            from = page.nextOffset();
        }
        return ids;
    }

    private Counts counts() {
        return leader.undecided().counts();
    }

    private static HalfMessageId id(String name) {
        return new HalfMessageId("shop", name);
    }

    private static ByteBuffer batch(String... values) {
        return DelayedPartition.batch(
                Compression.GZIP, Stream.of(values).map(value -> record(value)).toList());
    }

    private static void assertFails(Supplier<CompletableFuture<?>> call, ErrorCode code) {
        Throwable failure = catchThrowable(() -> call.get().getNow(null));
        assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
