package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.inOrder;
import static io.gq.partition.machine.DirectQueue.offsets;
import static io.gq.partition.machine.DirectQueue.settledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.testing.ManualClock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that keep the order of a key, or heed priorities. */
@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3})
class PartitionQueueOrderTest {

    private final DirectQueue direct;
    private final DirectGroup group;
    private final ManualClock clock;
    private QueueLeader queue;

    PartitionQueueOrderTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        clock = direct.clock;
        queue = direct.serve(POLICY);
    }

    @Test
    void shouldGiveOutOneRecordOfAKeyAtATime() {
        queue = direct.serve(inOrder(true, false));
        direct.appendKeys("a", "a", "b", "-", "a", "-", "b");

        List<Leased> first = direct.lease("one", 10);
        assertThat(offsets(first)).containsExactly(0L, 2L, 3L, 5L);
        first.forEach(one ->
                assertThat(one.batches()).as("sent once").isSameAs(first.get(0).batches()));
        assertThat(direct.lease("two", 10)).isEmpty();

        direct.acknowledge(first.subList(0, 1));
        List<Leased> second = direct.lease("two", 10);
        assertThat(offsets(second)).containsExactly(1L);
        direct.settle(Settlement.Kind.RETRY, second.get(0), 1, 2);
        assertThat(direct.lease("two", 10))
                .as("the key waits for the next attempt")
                .isEmpty();
        clock.advance(Duration.ofSeconds(2));
        second = direct.lease("two", 10);
        assertThat(offsets(second)).containsExactly(1L);
        direct.settle(Settlement.Kind.REJECT, second.get(0), 1, 2);
        assertThat(offsets(direct.lease("two", 10)))
                .as("a dead one is passed over")
                .containsExactly(4L);
        assertThat(queue.depth().ready()).as("the last one of b").isOne();
    }

    @Test
    void shouldKeepTheOrderOfAKeyThroughARestart() throws Exception {
        queue = direct.serve(inOrder(true, false));
        direct.appendKeys("a", "a", "a", "b");
        List<Leased> first = direct.lease("one", 10);
        direct.acknowledge(first.subList(0, 1));
        group.machine.checkpoint();
        group.restart();
        group.lead();
        queue = direct.serve(inOrder(true, false));

        List<Leased> second = direct.lease("two", 10);

        assertThat(offsets(second)).as("3 is with a worker").containsExactly(1L);
    }

    @Test
    void shouldGiveOutTheHighestPriorityFirstAndInItByOffset() {
        queue = direct.serve(inOrder(false, true));
        direct.appendKeys("a", "b5", "c9", "d5", "e0", "f9");
        queue.tick();

        assertThat(offsets(direct.lease("one", 1))).containsExactly(2L);
        direct.appendKeys("g7");
        queue.tick();
        assertThat(offsets(direct.lease("one", 3))).containsExactly(5L, 6L, 1L);
        assertThat(offsets(direct.lease("one", 10))).containsExactly(3L, 0L, 4L);
    }

    @Test
    void shouldLetNoPriorityOvertakeItsOwnKey() {
        queue = direct.serve(inOrder(true, true));
        direct.appendKeys("a", "b1", "a9", "c5");

        List<Leased> first = direct.lease("one", 10);
        assertThat(offsets(first)).containsExactly(3L, 1L, 0L);
        direct.acknowledge(first);
        assertThat(offsets(direct.lease("one", 10))).containsExactly(2L);
    }

    @Test
    void shouldLookOnlySoFarAheadWhereAKeyHoldsUpItsOwn() {
        queue = direct.serve(inOrder(true, false));
        String[] same = new String[3_000];
        Arrays.fill(same, "a");
        for (int i = 0; i < 4; i++) {
            direct.appendKeys(same);
        }
        Leased first = direct.lease("one", 10).get(0);
        while (queue.available()) {
            assertThat(direct.lease("two", 10)).isEmpty();
        }
        assertThat(settledFrom(group.machine, DirectQueue.ID, 0)).isEmpty();
        assertThat(queue.depth().ready() + queue.depth().leased()).isEqualTo(12_000);

        direct.acknowledge(List.of(first));
        assertThat(offsets(direct.lease("two", 10))).containsExactly(1L);
    }
}
