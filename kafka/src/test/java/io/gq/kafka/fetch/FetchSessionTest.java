package io.gq.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.FetchService.IdlePartition;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.BatchRanges;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class FetchSessionTest {
    private static final int PARTITIONS = 1000;

    private final long[] ends = new long[PARTITIONS];
    private final long[] positions = new long[PARTITIONS];
    private final Map<Integer, Runnable> watches = new HashMap<>();
    private FetchSession session = open();
    private long nowNanos;
    private int failing = -1;

    @Test
    void shouldReadAndReportOnlyThePartitionsThatChanged() {
        assertThat(fetch(PARTITIONS)).hasSize(PARTITIONS);
        assertThat(fetch(PARTITIONS)).isEmpty();
        FetchSession.Active waiting = session.active(nowNanos);
        assertThat(waiting.partitions()).hasSize(FetchSession.UNPARKED);
        assertThat(waiting.change()).isNotDone();

        append(7);

        assertThat(waiting.change()).isDone();
        assertThat(session.active(nowNanos).partitions()).hasSize(FetchSession.UNPARKED + 1);
        assertThat(fetch(PARTITIONS)).containsExactly(7);
        assertThat(fetch(PARTITIONS)).isEmpty();
        assertThat(watches).hasSize(PARTITIONS - FetchSession.UNPARKED).doesNotContainKey(7);
    }

    @Test
    void shouldServeBacklogsInTurnWhenAResponseHoldsOnlyOne() {
        fetch(PARTITIONS);
        for (int i = 0; i < 5; i++) {
            List.of(1, 2, 3).forEach(this::append);
        }
        IntStream.range(0, 6).forEach(i -> fetch(1));
        assertThat(Arrays.copyOfRange(positions, 1, 4)).containsOnly(2);
    }

    @Test
    void shouldReadIdlePartitionsAgainAfterAWhile() {
        fetch(PARTITIONS);
        nowNanos += FetchSession.RECHECK.toNanos();
        assertThat(session.active(nowNanos).partitions()).hasSize(PARTITIONS);
    }

    @Test
    void shouldRepeatAnErrorAndReportItsEnd() {
        fetch(PARTITIONS);
        failing = 3;
        watches.getOrDefault(3, () -> {}).run();
        assertThat(fetch(PARTITIONS)).containsExactly(3);
        assertThat(fetch(PARTITIONS)).containsExactly(3);
        failing = -1;
        assertThat(fetch(PARTITIONS)).containsExactly(3);
        assertThat(fetch(PARTITIONS)).isEmpty();
    }

    @Test
    void shouldKeepNoWatchOfAForgottenPartitionOrAfterItsEnd() {
        fetch(PARTITIONS);
        Runnable late = watches.getOrDefault(3, () -> {});
        session.update(List.of(), List.of(key(3)));
        late.run();
        assertThat(watches).isNotEmpty().doesNotContainKey(3);
        assertThat(session.active(nowNanos).partitions()).hasSize(FetchSession.UNPARKED);

        session.close();
        fetch(PARTITIONS);
        assertThat(watches).isEmpty();
    }

    @Test
    void shouldDeliverEveryRecordWhateverTheOrderOfAppendsFetchesAndForgetting() {
        Seeds.check(20, seeds -> {
            session.close();
            session = open();
            for (int step = 0; step < 300; step++) {
                int partition = seeds.between(0, 60);
                switch (seeds.between(0, 4)) {
                    case 0 -> fetch(seeds.between(0, 4));
                    case 1 -> {
                        session.update(List.of(), List.of(key(partition)));
                        append(partition);
                        fetch(1);
                        session.update(List.of(wanted(partition)), List.of());
                    }
                    default -> append(partition);
                }
            }
            List<Integer> news = fetch(PARTITIONS);
            while (!news.isEmpty()) {
                news = fetch(PARTITIONS);
            }
            assertThat(positions).isEqualTo(ends);
        });
    }

    private FetchSession open() {
        FetchSession opened = new FetchSession();
        opened.update(IntStream.range(0, PARTITIONS).mapToObj(this::wanted).toList(), List.of());
        return opened;
    }

    private void append(int partition) {
        ends[partition]++;
        watches.getOrDefault(partition, () -> {}).run();
    }

    /** Reads one record from each of the first partitions that have one, and returns the partitions of the response. */
    private List<Integer> fetch(int recordsMax) {
        List<PartitionResult> results = new ArrayList<>();
        int records = 0;
        for (WantedPartition wanted : session.active(nowNanos).partitions()) {
            results.add(read(wanted, records < recordsMax));
            records += results.get(results.size() - 1).hasRecords() ? 1 : 0;
        }
        List<PartitionResult> news = session.news(
                results,
                (idle, changed) -> {
                    assertThat(watches.put(idle.partition(), changed)).isNull();
                    return () -> watches.remove(idle.partition());
                },
                nowNanos);
        for (PartitionResult result : news) {
            if (result.hasRecords()) {
                positions[result.key().partition()]++;
                session.update(List.of(wanted(result.key().partition())), List.of());
            }
        }
        return news.stream().map(result -> result.key().partition()).toList();
    }

    private PartitionResult read(WantedPartition wanted, boolean hasRoom) {
        int partition = wanted.key().partition();
        long end = ends[partition];
        PartitionData data = new PartitionData().setHighWatermark(end).setRecords(MemoryRecords.EMPTY);
        if (partition == failing) {
            return new PartitionResult(wanted.key(), data.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()), null);
        }
        if (wanted.offset() == end) {
            return new PartitionResult(
                    wanted.key(), data, new IdlePartition(TopicSpec.named("t"), partition, end, end, null));
        }
        return new PartitionResult(
                wanted.key(), hasRoom ? data.setRecords(new BatchRanges(List.of(ByteBuffer.allocate(1)))) : data, null);
    }

    private WantedPartition wanted(int partition) {
        return new WantedPartition(key(partition), positions[partition], 1, 0);
    }

    private static WantedPartition.Key key(int partition) {
        return new WantedPartition.Key("t", Uuid.ZERO_UUID, partition);
    }
}
