package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.RAFT_TAKES;
import static io.gq.partition.machine.DirectQueue.bytes;
import static io.gq.partition.machine.DirectQueue.offsets;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** How much of a queue goes on at a time, and who gets what. */
@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3})
class PartitionLimitsTest {

    private final DirectQueue direct;
    private final DirectGroup group;
    private final ManualClock clock;
    private final Map<Long, Leased> held = new HashMap<>();
    private QueueLeader queue;

    PartitionLimitsTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        clock = direct.clock;
        queue = limited(QueueLimits.NONE);
    }

    private QueueLeader limited(QueueLimits limits) {
        return direct.serve(POLICY.withLimits(limits));
    }

    /** A record for each letter, which is its key. */
    private void append(String keys, RecordHeader... headers) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 256);
        for (int i = 0; i < keys.length(); i++) {
            builder.append(clock.millis(), bytes(keys.substring(i, i + 1)), bytes("value"), List.of(headers));
        }
        direct.append(appender -> appender.append(builder.build()));
    }

    private List<Long> lease(int max, String... tags) {
        List<Long> offsets = new ArrayList<>();
        for (Leased leased : queue.lease(new LeaseRequest("w", 0, max, 1 << 20, Set.of(tags), Set.of(), false))
                .join()) {
            for (long offset = leased.from(); offset < leased.to(); offset++) {
                offsets.add(offset);
                held.put(offset, leased);
            }
        }
        return offsets;
    }

    private void settle(Settlement.Kind kind, long offset) {
        long token = held.get(offset).token();
        assertThat(queue.settle(List.of(settlement(kind, new OffsetRange(offset, offset + 1), token, "")))
                        .join())
                .containsExactly(List.of());
    }

    @Test
    void shouldGiveOutNoMoreOfAKeyThanItsLimitAndPassOnToOthers() {
        queue = limited(QueueLimits.ofKeys(2));
        append("aaaaaabab");

        assertThat(lease(100)).as("two of a, two of b").containsExactly(0L, 1L, 6L, 8L);
        assertThat(lease(100)).isEmpty();
        assertThat(queue.available()).isFalse();

        settle(Settlement.Kind.ACKNOWLEDGE, 0);
        assertThat(lease(100)).containsExactly(2L);
        settle(Settlement.Kind.RETRY, 1);
        assertThat(lease(100))
                .as("one that waits for its next try leaves its place to others")
                .containsExactly(3L);
        settle(Settlement.Kind.ACKNOWLEDGE, 2);
        clock.advance(Duration.ofSeconds(2));
        assertThat(lease(100)).as("the earliest first").containsExactly(1L);
    }

    @Test
    void shouldTakeManySmallRecordsInEntriesThatARaftLogTakes() {
        queue = limited(QueueLimits.ofKeys(2));
        for (int i = 0; i < 6; i++) {
            append("a".repeat(6_000));
        }
        append("b");
        int before = group.log.size();

        List<Long> given = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            given.addAll(lease(100));
        }
        assertThat(given).containsExactly(0L, 1L, 36_000L);
        assertThat(group.log.subList(before, group.log.size()))
                .allMatch(entry -> entry.command().remaining() < RAFT_TAKES);
    }

    @Test
    void shouldKeepLimitsThroughARestart() throws Exception {
        queue = limited(QueueLimits.ofKeys(2));
        append("aaaa");
        assertThat(lease(1)).containsExactly(0L);
        group.machine.checkpoint();
        group.restart();
        group.lead();
        queue = limited(QueueLimits.ofKeys(2));

        assertThat(lease(100)).containsExactly(1L);
        settle(Settlement.Kind.ACKNOWLEDGE, 0);
        assertThat(lease(100)).containsExactly(2L);
    }

    @Test
    void shouldGiveOutOneOfAKeyEverySoOften() {
        queue = limited(new QueueLimits(0, Rate.NONE, 0, Rate.of("2/s")));
        append("aaaaab");

        assertThat(lease(100)).containsExactly(0L, 5L);
        int given = 1;
        for (int tenths = 0; tenths < 15; tenths++) {
            clock.advance(Duration.ofMillis(100));
            given += lease(100).size();
        }
        assertThat(given).as("of a, within 1.5 s").isBetween(3, 4);
    }

    @Test
    void shouldHoldTheLimitsOfTheWholeQueue() {
        queue = limited(new QueueLimits(3, Rate.NONE, 0, Rate.NONE));
        append("abcdef");
        assertThat(lease(2)).containsExactly(0L, 1L);
        assertThat(lease(100)).containsExactly(2L);
        assertThat(lease(100)).isEmpty();
        settle(Settlement.Kind.ACKNOWLEDGE, 1);
        assertThat(lease(100)).containsExactly(3L);
    }

    @Test
    void shouldTakeAFixedShareOfTheLimitsOfSeveralPartitions() {
        append("a".repeat(20));
        queue.policy(POLICY.withLimits(new QueueLimits(7, Rate.NONE, 0, Rate.NONE)), 3);
        queue.tick();
        assertThat(lease(100)).as("the first partition has the remainder").hasSize(3);

        queue.policy(POLICY.withLimits(new QueueLimits(0, Rate.of("10/s"), 0, Rate.NONE)), 3);
        assertThat(lease(100)).hasSize(1);
        clock.advance(Duration.ofMillis(299));
        assertThat(lease(100)).isEmpty();
        clock.advance(Duration.ofMillis(1));
        assertThat(lease(100)).hasSize(1);
    }

    @Test
    void shouldGiveOutSoManyASecondOverTheWholeQueue() {
        queue = limited(new QueueLimits(0, Rate.of("50/s"), 0, Rate.NONE));
        append("a".repeat(200));
        int given = lease(100).size();
        for (int tenths = 0; tenths < 20; tenths++) {
            clock.advance(Duration.ofMillis(100));
            given += lease(100).size();
        }
        assertThat(given).as("within 2 s, and a moment's worth at first").isBetween(100, 111);
    }

    @Test
    void shouldGiveRecordsOnlyToWorkersThatHaveTheirTags() {
        queue = limited(QueueLimits.ofKeys(100));
        append("ab", new RecordHeader(BrokerHeaders.TAGS, bytes("gpu,eu")));
        append("c");
        append("d", new RecordHeader(BrokerHeaders.TAGS, bytes("eu")));

        assertThat(lease(100)).containsExactly(2L);
        assertThat(lease(100, "gpu")).isEmpty();
        assertThat(lease(1, "gpu", "eu", "fast")).containsExactly(0L);
        assertThat(lease(100, "eu")).containsExactly(3L);
        assertThat(lease(100, "gpu", "eu")).containsExactly(1L);
    }
}
