package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.RAFT_TAKES;
import static io.gq.partition.machine.DirectQueue.inOrder;
import static io.gq.partition.machine.DirectQueue.offsets;
import static io.gq.partition.machine.DirectQueue.range;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.OffsetRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** However much is settled at a time, Raft takes it. */
@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3})
class PartitionQueueEntriesTest {

    private final DirectQueue direct;
    private final DirectGroup group;
    private QueueLeader queue;

    PartitionQueueEntriesTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        queue = direct.serve(POLICY);
    }

    @Test
    void shouldSpreadManyFailuresOverEntriesThatARaftLogTakes() {
        direct.append(40, 100);
        List<Settlement> all = new ArrayList<>();
        while (queue.available()) {
            direct.lease("w", 400)
                    .forEach(leased -> all.add(
                            settlement(Settlement.Kind.RETRY, range(leased), leased.token(), "x".repeat(2_000))));
        }
        int before = group.log.size();

        assertThat(queue.settle(all).join()).hasSameSizeAs(all).allMatch(List::isEmpty);

        assertThat(queue.depth().waiting()).isEqualTo(4_000);
        assertThat(group.log.subList(before, group.log.size()))
                .hasSizeGreaterThan(5)
                .allMatch(entry -> entry.command().remaining() < RAFT_TAKES);
    }

    @Test
    void shouldSpreadLongResultsOverEntriesThatARaftLogTakes() {
        direct.append(4, 100);
        List<Settlement> all = new ArrayList<>();
        for (Leased leased : direct.lease("w", 400)) {
            for (long offset = leased.from(); offset < leased.to(); offset++) {
                OffsetRange one = new OffsetRange(offset, offset + 1);
                all.add(settlement(Settlement.Kind.ACKNOWLEDGE, one, leased.token(), "ü".repeat(4_000)));
            }
        }
        int before = group.log.size();

        assertThat(queue.settle(all).join()).hasSize(400).allMatch(List::isEmpty);

        assertThat(queue.depth().acknowledged()).isEqualTo(400);
        assertThat(group.log.subList(before, group.log.size()))
                .allMatch(entry -> entry.command().remaining() < RAFT_TAKES);
    }

    @Test
    void shouldGiveManyExpiredRecordsUpInEntriesThatARaftLogTakes() {
        queue = direct.serve(inOrder(true, false));
        String[] timesToLive = new String[6_000];
        Arrays.fill(timesToLive, "1");
        timesToLive[0] = "";
        direct.appendAsking(BrokerHeaders.TIME_TO_LIVE, timesToLive);

        long given = 0;
        for (int i = 0; i < 60; i++) {
            given += offsets(direct.lease("w", 2_000)).size();
        }
        assertThat(given).isOne();
        assertThat(group.log).allMatch(entry -> entry.command().remaining() < RAFT_TAKES);
        assertThat(queue.depth().ready()).isZero();
    }

    @Test
    void shouldSayOfManyFailuresInOnePieceWhichCameTooLate() {
        direct.append(1, 300);
        Leased leased = direct.lease("w", 300).get(0);
        direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 120, 130);
        Settlement failed = settlement(Settlement.Kind.RETRY, range(leased), leased.token(), "x".repeat(500));

        assertThat(queue.settle(List.of(failed, failed)).join()).hasSize(2).satisfies(refused -> {
            assertThat(refused.get(0))
                    .flatExtracting(DirectQueue::offsets)
                    .hasSize(10)
                    .contains(120L, 129L);
            assertThat(refused.get(1)).flatExtracting(DirectQueue::offsets).hasSize(300);
        });
    }
}
