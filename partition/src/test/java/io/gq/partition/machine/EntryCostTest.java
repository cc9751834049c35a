package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which entries of a partition with a queue an event loop may apply. */
final class EntryCostTest {
    private final DirectQueue queue = new DirectQueue(Feature.LEVEL_KNOWN);

    @Test
    void shouldApplyASmallDeliveryFromMemory() {
        queue.append(1, 3);
        assertThat(lastAppliesFromMemory()).isTrue();
        List<Leased> leased = queue.lease("worker", 3);
        assertThat(lastAppliesFromMemory()).isTrue();
        queue.acknowledge(leased);
        assertThat(lastAppliesFromMemory()).isTrue();
    }

    @Test
    void shouldLeaveLargeAndRareEntriesToThePool() {
        assertThat(lastAppliesFromMemory()).as("opening the queue").isFalse();
        queue.append(10, 20);
        Leased leased = queue.lease("worker", 200).get(0);
        assertThat(lastAppliesFromMemory()).isFalse();
        queue.settle(Settlement.Kind.RETRY, leased, leased.from(), leased.from() + 1);
        assertThat(lastAppliesFromMemory()).isFalse();
    }

    @Test
    void shouldLeaveEveryEntryToThePoolWhileRowsAreOnlyOnDisk() throws IOException {
        queue.serve(DirectQueue.inOrder(false, true));
        queue.append(50, 20);
        queue.lease("worker", 1);
        queue.group.machine.checkpoint();
        queue.restart();

        queue.append(1, 1);

        assertThat(lastAppliesFromMemory()).isFalse();
    }

    private boolean lastAppliesFromMemory() {
        DirectGroup group = queue.group;
        return group.machine.appliesFromMemory(
                group.log.get(group.log.size() - 1).command());
    }
}
