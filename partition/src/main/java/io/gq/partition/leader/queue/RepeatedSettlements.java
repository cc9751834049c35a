package io.gq.partition.leader.queue;

import io.gq.core.queue.Settlement;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.Settled;
import io.gq.partition.state.queue.Settled.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Distinguishes a settlement that has already taken effect from one whose lease was lost. Reads the applied state, and may wait for the disk. */
record RepeatedSettlements(QueueContext context) {

    static boolean isRepeatable(Settlement.Kind kind) {
        return !outcomes(kind).isEmpty();
    }

    /** Removes from each settlement's rejected offsets those that the same kind of settlement has ended under the same lease. */
    List<List<OffsetRange>> lost(List<Settlement> settlements, List<List<OffsetRange>> rejected) {
        Map<Long, List<Settled>> byToken = new HashMap<>();
        settlements.forEach(settlement -> byToken.put(settlement.token(), new ArrayList<>()));
        settled(range -> byToken.containsKey(range.token()))
                .forEach(range -> byToken.computeIfAbsent(range.token(), token -> new ArrayList<>())
                        .add(range));
        return IntStream.range(0, settlements.size())
                .mapToObj(i -> without(
                        rejected.get(i),
                        byToken.getOrDefault(settlements.get(i).token(), List.of()),
                        settlements.get(i).kind()))
                .toList();
    }

    /**
     * Whether the worker has settled all of these offsets in the same way, under any lease. If it has leased a failed record again and lost
     * that lease, the expiry had the effect that another failure would have.
     */
    boolean areRepeats(String worker, List<Settlement> settlements) {
        List<Settled> own = settled(range -> range.worker() == Settled.hash(worker));
        return settlements.stream()
                .allMatch(one -> without(List.of(new OffsetRange(one.from(), one.to())), own, one.kind())
                        .isEmpty());
    }

    /** In offset order. */
    private List<Settled> settled(Predicate<Settled> filter) {
        List<Settled> found = context.read(queue -> queue.settled(filter)).orElse(List.of());
        return found.stream()
                .sorted(Comparator.comparingLong(range -> range.offsets().from()))
                .toList();
    }

    private static List<OffsetRange> without(List<OffsetRange> ranges, List<Settled> settled, Settlement.Kind kind) {
        Set<Outcome> outcomes = outcomes(kind);
        List<OffsetRange> rest = new ArrayList<>();
        for (OffsetRange range : ranges) {
            long from = range.from();
            for (Settled earlier : settled) {
                OffsetRange offsets = earlier.offsets();
                if (offsets.from() >= range.to()) {
                    break;
                }
                if (offsets.to() > from && outcomes.contains(earlier.outcome())) {
                    if (offsets.from() > from) {
                        rest.add(new OffsetRange(from, offsets.from()));
                    }
                    from = offsets.to();
                }
            }
            if (from < range.to()) {
                rest.add(new OffsetRange(from, range.to()));
            }
        }
        return rest;
    }

    private static Set<Outcome> outcomes(Settlement.Kind kind) {
        return switch (kind) {
            case ACKNOWLEDGE -> Set.of(Outcome.ACKNOWLEDGED);
            case RELEASE -> Set.of(Outcome.RELEASED);
            case RETRY -> Set.of(Outcome.RETRIED, Outcome.BURIED); // the failure of the last attempt buries a record
            case REJECT -> Set.of(Outcome.BURIED);
            case EXTEND, START, CANCEL, RUN_NOW, UNRECEIVED, UNRECEIVED_AFTER -> Set.of();
        };
    }
}
