package io.gq.partition.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.gq.partition.table.MemoryRows;
import io.gq.testing.Seeds;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LeaseTableTest {

    @Test
    void shouldAnswerAsAScanWouldAndLeaveEarlierTreesUnchanged() {
        Seeds.check(100, seeds -> {
            TreeMap<Long, Lease> model = new TreeMap<>();
            LeaseTree tree = LeaseTree.BY_OFFSET;
            for (int step = 0; step < 200; step++) {
                LeaseTree earlier = tree;
                List<Lease> earlierLeases = List.copyOf(model.values());
                long offset = seeds.between(0, 60);
                if (seeds.oneIn(3)) {
                    tree = tree.without(lease(offset, 0, Lease.Kind.FRESH));
                    model.remove(offset);
                } else {
                    Lease lease = lease(offset, seeds.between(0, 100), seeds.pick(List.of(Lease.Kind.values())));
                    tree = tree.with(lease);
                    model.put(offset, lease);
                }
                assertThat(earlier.startingIn(0, Long.MAX_VALUE)).isEqualTo(earlierLeases);
                assertMatches(tree, model, seeds.between(0, 60), seeds.between(0, 100));
            }
        });
    }

    private static void assertMatches(LeaseTree tree, NavigableMap<Long, Lease> model, long offset, long nowMs) {
        Map.Entry<Long, Lease> floor = model.floorEntry(offset);
        assertThat(tree.floor(offset)).isEqualTo(floor == null ? null : floor.getValue());
        assertThat(tree.firstOffset(offset))
                .isEqualTo(model.ceilingKey(offset) == null ? Long.MAX_VALUE : model.ceilingKey(offset));
        assertThat(tree.startingIn(offset, offset + 9))
                .isEqualTo(List.copyOf(model.subMap(offset, offset + 9).values()));
        assertThat(tree.firstExpiryMs())
                .isEqualTo(model.values().stream().mapToLong(Lease::untilMs).reduce(Long.MAX_VALUE, Math::min));
        assertThat(tree.expired(nowMs))
                .isEqualTo(model.values().stream()
                        .filter(lease -> lease.untilMs() <= nowMs)
                        .toList());
        assertThat(tree.holdingSuspects())
                .isEqualTo(model.values().stream().filter(Lease::holdsSuspects).toList());
    }

    @Test
    void shouldFindTheLeasesOfAWorkerOrCallAsAScanWould() {
        Seeds.check(100, seeds -> {
            LeaseTable table = new LeaseTable(new MemoryRows(new Object()), new QueueKeys(0));
            for (int step = 0; step < 100; step++) {
                long from = seeds.between(0, 60);
                long to = from + seeds.between(1, 6);
                String worker = "w" + seeds.between(0, 2);
                long call = seeds.between(0, 2);
                table.take(from, to, lease -> true);
                if (!seeds.oneIn(3)) {
                    table.add(new Lease(from, to, 1, 1, worker, call, Lease.Kind.FRESH, ""));
                }
                List<Lease> all = table.overlapping(0, Long.MAX_VALUE);
                int max = seeds.between(1, 20);
                assertThat(table.ofWorker(worker, max))
                        .isEqualTo(all.stream()
                                .filter(lease -> lease.worker().equals(worker))
                                .limit(max)
                                .toList());
                assertThat(table.ofCall(call, max))
                        .isEqualTo(all.stream()
                                .filter(lease -> lease.call() == call)
                                .limit(max)
                                .toList());
            }
        });
    }

    @Test
    void shouldAllocateLittleMoreForADraftWithAThousandTimesTheLeases() {
        long few = bytesPerDraft(100);

        assertThat(bytesPerDraft(100_000)).isLessThan(5 * few);
    }

    private static long bytesPerDraft(int leases) {
        LeaseTable table = new LeaseTable(new MemoryRows(new Object()), new QueueKeys(0));
        for (int i = 0; i < leases; i++) {
            table.add(lease(2L * i, i, Lease.Kind.TRACKED));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 100; i++) {
            LeaseTable draft = new LeaseTable(table);
            long offset = 2L * (i * leases / 100);
            List<Lease> settled = draft.take(offset, offset + 1, lease -> true);
            draft.add(lease(2L * leases + i, 0, Lease.Kind.TRACKED));
            if (settled.size() != 1 || draft.records() != leases) {
                throw new AssertionError("offset " + offset + " was not replaced");
            }
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / 100;
    }

    private static Lease lease(long offset, long untilMs, Lease.Kind kind) {
        return new Lease(offset, offset + 1, 1, untilMs, "worker", 0, kind, "");
    }
}
