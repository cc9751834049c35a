package io.gq.broker.letters;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Letter;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.LetterScan.Action;
import io.gq.core.queue.LetterScan.Page;
import io.gq.core.queue.LetterScan.Position;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.time.Waits;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.proto.v1.GroupOffset;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class DeadLettersTest {

    private static final LetterSource SOURCE = new LetterSource(LocalPartition.QUEUE, "work", "tasks", 0, List.of());
    private static final ByteBuffer START = ByteBuffer.allocate(0);

    private final ManualClock clock = new ManualClock();
    private int level = 3;
    private final LocalPartition source = new LocalPartition(clock, () -> level);
    private final LocalLetterTopic topic = new LocalLetterTopic(clock, () -> level);
    private QueueLeader leader;
    private DeadLetters letters;
    private LetterSink sink = (queue, policy, record, dead) -> CompletableFuture.completedFuture(null);

    @Test
    void shouldOfferDiscardedRecordsUntilTheSinkHasTakenEach() {
        lead(5);
        leader.policy(QueuePolicy.DEFAULT.withConfig(Map.of("dead_letters", "discard")), 1);
        List<Long> taken = new ArrayList<>();
        Set<Long> failing = new HashSet<>(Set.of(1L));
        sink = (queue, policy, record, dead) -> !failing.contains(record.offset()) && taken.add(record.offset())
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new BrokerException(ErrorCode.NOT_READY, "The target is down."));

        kill(List.of("a", "b", "c"), "broken");
        assertThat(leader.depth().dying()).isOne();
        failing.clear();
        tick();

        assertThat(taken).containsExactly(0L, 2L, 1L);
        assertThat(leader.depth().deadLetters()).isZero();
        assertThat(topic.appendCalls).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "2, 3", "3, 3"})
    void shouldCopyOnceWhenTheLeaderChangesBeforeConfirming(int levelBefore, int levelAfter) {
        lead(levelBefore);
        source.append(List.of("a", "b"));
        rejectAll("broken");
        topic.afterAppend = source::stepDown;
        letters.tick();
        assertThat(topic.log.machine.highWatermark()).isEqualTo(2);
        assertThat(leader.depth().dying()).isEqualTo(2);

        topic.afterAppend = () -> {};
        leader.close();
        source.elect();
        lead(levelAfter);
        tick();

        assertThat(RecordBatches.in(topic.log.machine.read(0, 1 << 20).batches()))
                .flatExtracting(batch -> Collections.nCopies(batch.recordsCount(), batch.baseOffset()))
                .containsExactly(0L, 1L);
        assertThat(leader.depth().dying()).isZero();
        assertThat(leader.depth().deadLetters()).isEqualTo(2);
    }

    @Test
    void shouldCopyManyLettersPerCallWithoutProducerIds() {
        lead(3);
        List<String> keys = IntStream.range(0, 2_500).mapToObj(i -> "k" + i).toList();
        kill(keys, "broken");

        assertThat(topic.appendCalls).isEqualTo(3);
        assertThat(RecordBatches.in(topic.log.machine.read(0, 4 << 20).batches()))
                .hasSize(2_500)
                .noneMatch(RecordBatch::hasProducerId);
        assertThat(listed()).isEqualTo(keys);
        assertThat(scanAll(Action.REDRIVE).stream().mapToInt(Page::resolved).sum())
                .isEqualTo(2_500);
    }

    @Test
    void shouldPassALetterThatLevel2CannotStoreAndCopyItAfterFinalizing() {
        lead(2);
        appendValue(random((1 << 20) - 80), Compression.NONE);
        kill(List.of("a", "b"), "broken");
        assertThat(leader.depth().dying()).isOne();
        assertThat(topic.log.machine.highWatermark()).isEqualTo(2);

        level = 3;
        tick();

        assertThat(listed()).containsExactly("a", "b", "big");
    }

    @ParameterizedTest
    @EnumSource(BatchLimit.class)
    void shouldCopyAndRedriveTheLargestRecords(BatchLimit limit) {
        lead(4);
        PartitionConfig base = PartitionConfig.DEFAULT;
        source.machine.reconfigure(new PartitionConfig(
                base.log(),
                base.retention(),
                limit.producedBytesMax(),
                base.producerExpiryMs(),
                base.producersMax(),
                base.timestampType(),
                base.deduplicationMs(),
                base.compaction(),
                base.loading(),
                null));
        ByteBuffer incompressible = random(limit.producedBytesMax() - 80);
        ByteBuffer compressible = ByteBuffer.allocate(3 << 20);
        appendValue(incompressible, Compression.NONE);
        appendValue(compressible, Compression.ZSTD);
        rejectAll("語".repeat(500));
        source.machine.reconfigure(PartitionConfig.DEFAULT);
        tick();

        assertThat(scanAll(Action.REDRIVE)).allMatch(page -> page.failures().isEmpty());

        assertThat(recordAt(2).value()).isEqualTo(incompressible);
        assertThat(recordAt(3).value()).isEqualTo(compressible);
        assertThat(recordAt(3).headers()).hasToString("[gq-redriven=work-dead 0-1]");
    }

    @Test
    void shouldFitTheLongestHeadersBesideTheLargestBatch() {
        ByteBuffer value = random(BatchLimit.STANDARD.producedBytesMax() - 80);
        ByteBuffer original = batch(value, Compression.NONE);
        DeadLetter dead =
                new DeadLetter(0, 1_000, Collections.nCopies(20, new Attempt(1, "語".repeat(255), "語".repeat(500))));
        LetterSource longNames = new LetterSource(LocalPartition.QUEUE, "q".repeat(200), "t".repeat(249), 0, List.of());

        ByteBuffer wrapped = LetterFormat.encode(longNames, dead, null, original);

        assertThat(wrapped.remaining()).isLessThanOrEqualTo(BatchLimit.STANDARD.storedBytesMax());
        assertThat(LetterFormat.decode(new LetterId(topic.id(), 0, 0), ByteString.copyFrom(wrapped))
                        .letter()
                        .record()
                        .value())
                .isEqualTo(value);
    }

    @Test
    void shouldKeepAnUndecodableRecordAndRedriveTheOthers() {
        lead(3);
        ByteBuffer corrupt = batch(ByteBuffer.allocate(1_000), Compression.ZSTD);
        corrupt.putInt(RecordBatch.HEADER_BYTES, 0);
        RecordBatches.stampProducer(corrupt, 9, (short) 0, 0);
        source.appender.append(corrupt).join();
        kill(List.of("a"), "broken");

        Page page = step(Action.REDRIVE, START, 10);

        assertThat(page.resolved()).isOne();
        assertThat(page.failures().values()).extracting(BrokerException::code).containsExactly(ErrorCode.CORRUPT_BATCH);
        assertThat(step(Action.DISCARD, START, 10).resolved()).isOne();
        assertThat(leader.depth().deadLetters()).isZero();
    }

    @Test
    void shouldEndARedriveWhoseRecordsDieAgain() {
        lead(3);
        kill(List.of("a", "b", "c"), "first");
        int redriven = 0;
        ByteBuffer cursor = START;
        do {
            Page page = step(Action.REDRIVE, cursor, 1);
            redriven += page.resolved();
            cursor = page.cursor();
            rejectAll("second");
            tick();
        } while (cursor.hasRemaining() && redriven < 10);

        assertThat(redriven).isEqualTo(3);
        assertThat(step(Action.LIST, START, 10).letters())
                .extracting(Letter::cause)
                .containsExactly("second", "second", "second");
    }

    @Test
    void shouldSelectByIdJobKeyAndCause() {
        lead(3);
        kill(List.of("a"), "Disk full");
        source.append(List.of("b", "c"), new RecordHeader(BrokerHeaders.ID, UTF_8.encode("invoice")));
        rejectAll("timeout"); // not copied yet: the scan does that

        assertThat(select(Set.of(), Set.of("invoice"), null, "")).containsExactly("b", "c");
        assertThat(select(Set.of(), Set.of("invoice"), UTF_8.encode("c"), "")).containsExactly("c");
        assertThat(select(Set.of(), Set.of(), null, "dISK")).containsExactly("a");
        assertThat(select(Set.of(new Position(0, 1), new Position(0, 9), new Position(-1, -1)), Set.of(), null, ""))
                .containsExactly("b");
        assertThat(step(Action.COUNT, START, 10).matched()).isEqualTo(3);
        assertThatThrownBy(() -> step(Action.LIST, UTF_8.encode("x"), 1)).hasMessageContaining("cursor is not valid");
    }

    @Test
    void shouldExpireLettersWithTheirRetentionOrTopic() {
        lead(3);
        kill(List.of("a", "b", "c"), "broken");

        new RetentionProposer(new LeaderContext(topic.log.machine, topic.log, clock), 0)
                .trimTo(2)
                .join();
        tick();
        assertThat(leader.depth().deadLetters()).isOne();

        topic.recreate();
        kill(List.of("d"), "broken");
        assertThat(leader.depth().deadLetters()).isOne();
        assertThat(listed()).containsExactly("d");
    }

    @Test
    void shouldAdoptOnlyTheRestoredLettersThatWereStillDead() {
        lead(4);
        List<String> keys = IntStream.range(0, 2_500).mapToObj(i -> "k" + i).toList();
        kill(keys, "broken");
        assertThat(step(Action.DISCARD, START, 1).resolved()).isOne();
        LocalPartition saved = topic.log;

        topic.recreate();
        kill(List.of("newer"), "broken");
        assertThat(leader.depth().deadLetters()).isOne();
        topic.restore(saved);
        tick();

        assertThat(leader.depth().deadLetters()).isEqualTo(2_499);
        assertThat(listed()).isEqualTo(keys.subList(1, 2_500));
    }

    @Test
    void shouldRedriveImmediatelyAfterEachRestore() {
        lead(4);
        kill(List.of("a", "b"), "broken");

        for (int restores = 0; restores < 2; restores++) {
            topic.restore(topic.log);
            assertThat(step(Action.REDRIVE, START, 1).resolved()).isOne();
        }

        assertThat(listed()).isEmpty();
    }

    @Test
    void shouldNotAdoptTheLettersOfAnEarlierQueueWithTheSameName() {
        lead(4);
        kill(List.of("a"), "broken");
        LocalPartition saved = topic.log;
        LocalPartition earlier = new LocalPartition(clock, () -> level);
        Record other = new Record(0, 1, UTF_8.encode("a"), UTF_8.encode("other"), List.of());
        earlier.appender
                .append(LetterFormat.encode(SOURCE, new DeadLetter(0, 1, List.of()), other, START))
                .join();

        topic.restore(earlier);
        tick();
        assertThat(leader.depth().deadLetters()).isZero();

        topic.restore(saved);
        assertThat(listed()).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"4, 29, 1", "4, 31, 0", "3, 0, 0"})
    void shouldRememberTheLettersOfADeletedTopicForThirtyDaysFromLevel4(int featureLevel, int days, int adopted) {
        lead(featureLevel);
        kill(List.of("a"), "broken");
        LocalPartition saved = topic.log;
        topic.recreate();
        tick();
        clock.advance(Duration.ofDays(days));
        tick();

        topic.restore(saved);

        assertThat(listed()).hasSize(adopted);
    }

    @Test
    void shouldAdoptTheLevel2LettersThatWereNotRedriven() {
        lead(2);
        kill(List.of("a", "b", "c", "d", "e"), "broken");
        topic.log.append(List.of("not a letter"));
        topic.log.append(List.of("nor this"), new RecordHeader("gq-dead-queue", UTF_8.encode("work")));
        noteRedriven(1, "2-3");

        level = 3;
        tick();

        assertThat(leader.depth().deadLetters()).isEqualTo(2);
        assertThat(listed()).containsExactly("b", "e");
    }

    @Test
    void shouldNotRedriveWhatAnOlderClientRedroveAfterFinalizing() {
        lead(3);
        kill(List.of("a", "b"), "broken");
        noteRedriven(1, "");

        assertThat(step(Action.REDRIVE, START, 10).resolved()).isOne();
        assertThat(leader.depth().deadLetters()).isZero();
    }

    @Test
    void shouldNeitherCopyNorForgetLettersInADryRun() {
        lead(3);
        kill(List.of("a", "b"), "broken");
        noteRedriven(1, "");
        source.append(List.of("c"));
        rejectAll("broken");
        List<Long> before = List.of(source.entries(), topic.log.entries());

        Page counted = letters.preview(new LetterScan("work", 0, Action.COUNT, START, 10, Set.of(), Set.of(), null, ""))
                .join();

        assertThat(counted.matched()).isOne();
        assertThat(List.of(source.entries(), topic.log.entries())).isEqualTo(before);
        assertThat(step(Action.COUNT, START, 10).matched()).isEqualTo(2);
        assertThat(List.of(source.entries(), topic.log.entries())).isNotEqualTo(before);
    }

    private void lead(int featureLevel) {
        level = featureLevel;
        leader = source.queue(0, QueuePolicy.DEFAULT);
        letters = new DeadLetters(
                new DeadLetters.Environment(
                        () -> level,
                        () -> clock.millis() * 1_000_000,
                        Runnable::run,
                        Runnable::run,
                        Waits.REAL,
                        copied -> {}),
                SOURCE,
                source.machine,
                leader,
                topic,
                (queue, policy, record, dead) -> sink.accept(queue, policy, record, dead));
    }

    /** Lets upgrading, copying, adoption and expiry each have a turn. */
    private void tick() {
        for (int i = 0; i < 4; i++) {
            clock.advance(Duration.ofSeconds(10));
            leader.tick();
            letters.tick();
        }
    }

    private void kill(List<String> keys, String cause) {
        source.append(keys);
        rejectAll(cause);
        tick();
    }

    private void rejectAll(String cause) {
        LeaseRequest request = new LeaseRequest("worker", 0, 500, 1 << 20, Set.of(), Set.of(), false);
        for (List<Leased> leased = leader.lease(request).join();
                !leased.isEmpty();
                leased = leader.lease(request).join()) {
            leader.settle(leased.stream()
                            .map(one -> new Settlement(
                                    Settlement.Kind.REJECT, 0, one.from(), one.to(), one.token(), Duration.ZERO, cause))
                            .toList())
                    .join();
        }
    }

    private void noteRedriven(long before, String ranges) {
        topic.notes.add(GroupOffset.newBuilder()
                .setTopicId(Wire.topicId(topic.id()))
                .setOffset(before)
                .setMetadata(ranges)
                .build());
    }

    private Page step(Action action, ByteBuffer cursor, int max) {
        return letters.scan(new LetterScan("work", 0, action, cursor, max, Set.of(), Set.of(), null, ""))
                .join();
    }

    private List<Page> scanAll(Action action) {
        return Stream.iterate(
                        step(action, START, 1_000),
                        Objects::nonNull,
                        page -> page.cursor().hasRemaining() ? step(action, page.cursor(), 1_000) : null)
                .toList();
    }

    private List<String> listed() {
        return scanAll(Action.LIST).stream().flatMap(DeadLettersTest::keys).toList();
    }

    private Stream<String> select(Set<Position> ids, Set<String> jobIds, @Nullable ByteBuffer key, String cause) {
        return keys(letters.scan(new LetterScan("work", 0, Action.SHOW, START, 10, ids, jobIds, key, cause))
                .join());
    }

    private static Stream<String> keys(Page page) {
        return page.letters().stream()
                .map(letter -> UTF_8.decode(letter.record().key()).toString());
    }

    private Record recordAt(long offset) {
        return RecordBatch.at(new BatchReader(source.machine).at(offset), 0)
                .records()
                .iterator()
                .next();
    }

    private void appendValue(ByteBuffer value, Compression compression) {
        source.appender.append(batch(value, compression)).join();
    }

    private static ByteBuffer batch(ByteBuffer value, Compression compression) {
        RecordBatchBuilder batch = new RecordBatchBuilder(compression, 256);
        batch.append(1, UTF_8.encode("big"), value, List.of());
        return batch.build();
    }

    private static ByteBuffer random(int size) {
        byte[] bytes = new byte[size];
        new SplittableRandom(size).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
