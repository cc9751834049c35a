package io.gq.partition.state.queue;

import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A queue's leases, as ranges. They are kept on the heap as well as in rows, because workers, not the backlog, determine their number. */
final class LeaseTable {

    private LeaseTree leases = LeaseTree.BY_OFFSET;
    private LeaseTree byWorker = LeaseTree.BY_WORKER;
    private LeaseTree byCall = LeaseTree.BY_CALL;

    /** The starts of the ranges that changed since the last save, and whether each had a row then. */
    private final Map<Long, Boolean> changed = new HashMap<>();

    private long records;

    LeaseTable(Rows rows, QueueKeys keys) {
        for (Row row : rows.scan(keys.leases, Integer.MAX_VALUE)) {
            Lease lease = Lease.decode(row);
            index(lease);
            records += lease.size();
        }
    }

    LeaseTable(LeaseTable original) {
        leases = original.leases;
        byWorker = original.byWorker;
        byCall = original.byCall;
        records = original.records;
    }

    long records() {
        return records;
    }

    LeaseTree tree() {
        return leases;
    }

    List<Lease> ofWorker(String worker, int max) {
        return byWorker.range(lease -> lease.worker().compareTo(worker), max);
    }

    List<Lease> ofCall(long call, int max) {
        return byCall.range(lease -> Long.compare(lease.call(), call), max);
    }

    /** The first leased offset at or after {@code from}; {@code Long.MAX_VALUE} if there is none. */
    long firstOffset(long from) {
        return at(from) != null ? from : leases.firstOffset(from);
    }

    @Nullable
    Lease at(long offset) {
        Lease floor = leases.floor(offset);
        return floor != null && floor.to() > offset ? floor : null;
    }

    private @Nullable Lease startingAt(long offset) {
        Lease floor = leases.floor(offset);
        return floor != null && floor.from() == offset ? floor : null;
    }

    /** The leases with records in the range, in offset order. */
    List<Lease> overlapping(long from, long to) {
        if (from >= to) {
            return List.of();
        }
        Lease first = at(from);
        return leases.startingIn(first == null ? from : first.from(), to);
    }

    /** Adds a lease on offsets that have none. */
    void add(Lease lease) {
        if (lease.size() > 0) {
            Lease before = at(lease.from() - 1);
            boolean continues =
                    before != null && before.over(lease.from(), lease.to()).equals(lease);
            put(continues ? lease.over(before.from(), lease.to()) : lease);
            records += lease.size();
        }
    }

    /** Removes the parts of matching leases that lie in a range, and returns them in offset order. */
    List<Lease> take(long from, long to, Predicate<Lease> matches) {
        List<Lease> taken = new ArrayList<>();
        for (Lease lease : overlapping(from, to)) {
            if (matches.test(lease)) {
                leases = leases.without(lease);
                byWorker = byWorker.without(lease);
                byCall = byCall.without(lease);
                changed.putIfAbsent(lease.from(), true);
                if (lease.from() < from) {
                    put(lease.over(lease.from(), from));
                }
                if (lease.to() > to) {
                    put(lease.over(to, lease.to()));
                }
                Lease part = lease.over(Math.max(from, lease.from()), Math.min(to, lease.to()));
                records -= part.size();
                taken.add(part);
            }
        }
        return taken;
    }

    /** If it replaces a lease, that one has the same worker and call. */
    private void put(Lease lease) {
        changed.putIfAbsent(lease.from(), startingAt(lease.from()) != null);
        index(lease);
    }

    private void index(Lease lease) {
        leases = leases.with(lease);
        byWorker = byWorker.with(lease);
        byCall = byCall.with(lease);
    }

    void save(Rows rows, QueueKeys keys) {
        changed.forEach((from, stored) -> {
            Lease lease = startingAt(from);
            if (lease != null && stored) {
                rows.put(QueueKeys.of(keys.leases, from), lease.encode());
            } else if (lease != null) {
                rows.insert(QueueKeys.of(keys.leases, from), lease.encode());
            } else if (stored) {
                rows.delete(QueueKeys.of(keys.leases, from));
            }
        });
        changed.clear();
    }
}
