package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueId;
import io.gq.core.store.StateStore;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.table.TableMemory;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a queue costs whose first record is stuck while workers go on behind it. */
@Tag("slow")
class QueueHolesTest {

    private static final QueueId QUEUE = new QueueId(new UUID(5, 5));
    private static final int HOLES = 1_000_000;
    private static final int AT_ONCE = 1_000;
    private static final int CHECKPOINT_EVERY = 100;

    @Test
    void shouldKeepNothingForAMillionClosedHoles() throws IOException {
        MemoryStateStore store = new MemoryStateStore();
        PartitionTables table = new PartitionTables(PartitionWorkload.GROUP, store);
        table.load();
        table.upgrade(0);
        long index = 1;
        apply(table, index, List.of(new QueueStep.Open(0, 1)));
        apply(
                table,
                ++index,
                List.of(new QueueStep.Grant(OffsetRange.of(0), "stuck", 0, Long.MAX_VALUE, false, false)));
        long most = 0;
        for (long from = 1; from < 2L * HOLES; from += 2 * AT_ONCE) {
            long token = ++index;
            apply(
                    table,
                    token,
                    List.of(new QueueStep.Grant(
                            new OffsetRange(from, from + 2 * AT_ONCE), "w", 0, Long.MAX_VALUE, false, false)));
            for (int first = 0; first < 2; first++) { // each second record, then those between
                List<QueueStep> steps = new ArrayList<>();
                for (long offset = from + first; offset < from + 2 * AT_ONCE; offset += 2) {
                    steps.add(new QueueStep.Acknowledge(OffsetRange.of(offset), token, ""));
                }
                apply(table, ++index, steps);
                if (from / (2 * AT_ONCE) % CHECKPOINT_EVERY == CHECKPOINT_EVERY - 1 - first) {
                    TableMemory memory = table.scheduler().memory();
                    most = Math.max(most, memory.changedBytes() + memory.cachedBytes());
                    checkpoint(table, store);
                }
            }
        }
        checkpoint(table, store);

        PartitionTables opened = new PartitionTables(PartitionWorkload.GROUP, store);
        opened.load();

        assertThat(opened.digest()).isEqualTo(table.digest());
        assertThat(opened.queues().read(QUEUE, queue -> queue.head().next())).hasValue(2L * HOLES + 1);
        assertThat(opened.queues().firstHeldOffset()).hasValue(0);
        assertThat(most).isBetween(1L, 1L << 20);
        assertThat(table.queues().read(QUEUE, queue -> queue.leases().size())).hasValue(1);
        assertThat(opened.rows().scan(new byte[] {'q'}, 10))
                .as("only the stuck lease")
                .hasSize(1);
    }

    private static void checkpoint(PartitionTables table, StateStore store) throws IOException {
        StateStore.Batch batch = store.batch(PartitionWorkload.GROUP);
        table.save(batch);
        table.rows().writeChanges(batch);
        store.commit(batch);
        table.rows().saved();
    }

    private static void apply(PartitionTables table, long index, List<QueueStep> steps) {
        table.queues().apply(new QueueCommand(QUEUE, index, steps), index, index, 0, Long.MAX_VALUE);
    }
}
