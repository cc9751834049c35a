package io.gq.partition.leader.tier;

import io.gq.core.objects.ObjectStore;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.TieredLog;
import io.gq.partition.state.tier.ExtentTable;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares a listing of a partition's objects with its catalogue. It reports damaged objects whose records are local, and deletes what earlier
 * leaders uploaded but did not catalogue. This replica has applied every entry of their terms, and no later entry can add their extents, so
 * the result does not depend on a clock or on whether it is still the only leader. Used once, on a thread that may wait.
 */
final class Sweep {

    /** Bounds the memory. An eviction confirms the extents beyond it, and the next sweep deletes the orphans beyond it. */
    private static final int EXTENTS_MAX = 50_000;

    /** A read of the catalogue holds up the partition's entries. */
    private static final int PAGE = 1_000;

    /** @param startOffset the high watermark when the term started */
    record Term(long number, long startOffset) {}

    private final PartitionStateMachine machine;
    private final TieredLog log;
    private final Term term;
    private final long adoptedMs;
    private final Map<ExtentName, Extent> unconfirmed = new HashMap<>();
    private final List<ExtentName> orphans = new ArrayList<>();

    private @Nullable ExtentName foreign;

    /** @param adoptedMs as {@link StoreClaim#adoptedMs} */
    Sweep(PartitionStateMachine machine, Term term, long adoptedMs) {
        this.machine = machine;
        this.log = machine.tiers();
        this.term = term;
        this.adoptedMs = adoptedMs;
    }

    /** Returns an object which shows that this replica is stale, in which case it has changed nothing. */
    Optional<ExtentName> run() {
        readLocalExtents();
        log.objects().list(this::visit);
        // A replica that was closed and deleted has no rows, so everything looked like an orphan.
        if (machine.leaderTerm() != term.number()) {
            return Optional.empty();
        }
        if (foreign == null) {
            unconfirmed.values().forEach(log::suspect);
            orphans.forEach(log.objects()::delete);
        }
        return Optional.ofNullable(foreign);
    }

    private void readLocalExtents() {
        List<Extent> page = log.catalogue().from(machine.localStartOffset(), PAGE);
        while (!page.isEmpty() && unconfirmed.size() < EXTENTS_MAX) {
            page.forEach(extent -> unconfirmed.put(extent.name(), extent));
            page = log.catalogue().from(page.get(page.size() - 1).endOffset(), PAGE);
        }
    }

    private void visit(ExtentName name, ObjectStore.Entry listed) {
        Extent local = unconfirmed.get(name);
        if (local != null && log.objects().damageIn(listed, local).isEmpty()) {
            unconfirmed.remove(name);
        }
        if (log.catalogue().contains(name)) {
            return;
        }
        boolean givenUp = adoptedMs > 0 && listed.modified().toEpochMilli() <= adoptedMs;
        if (!givenUp && isForeign(name)) {
            foreign = name;
        } else if (name.term() < term.number() && orphans.size() < EXTENTS_MAX) {
            orphans.add(name);
        }
    }

    /**
     * Whether no leader in this replica's history can have uploaded the object. A leader uploads only committed records, and starts where an
     * extent ends, or else no later than the local start.
     */
    private boolean isForeign(ExtentName name) {
        long first = name.firstOffset();
        if (name.term() < term.number() && first >= term.startOffset()) {
            return first >= machine.logStartOffset();
        }
        ExtentTable catalogue = log.catalogue();
        return first > machine.localStartOffset()
                && first != catalogue.uploadedEnd()
                && catalogue.from(first, 1).stream().noneMatch(extent -> extent.firstOffset() == first);
    }
}
