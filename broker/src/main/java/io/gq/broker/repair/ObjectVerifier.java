package io.gq.broker.repair;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.objects.ObjectStore;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import io.gq.partition.tier.PartitionObjects;
import io.gq.proto.v1.ObjectCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition's catalogue with the object store. A listing has no order, so it is matched against one window of the catalogue at a
 * time. Each window is read before its listing, and so has only objects whose upload is complete. Used once, on a thread that may wait.
 */
final class ObjectVerifier {

    static final int WINDOW_EXTENTS = 50_000;

    /** A read of the catalogue holds up the partition's entries. */
    private static final int PAGE_EXTENTS = 1_000;

    private static final int DAMAGE_MAX = 100;

    /** The first extents that end after an offset. */
    interface Catalogue {
        List<Extent> from(long offset, int max);
    }

    private final Catalogue catalogue;
    private final PartitionObjects objects;
    private final LongSupplier logStart;
    private final BooleanSupplier timedOut;
    private final Predicate<Extent> repair;
    private final ObjectCheck.Builder result = ObjectCheck.newBuilder();

    /** @param repair receives each damaged extent, and returns whether any of its records are local */
    ObjectVerifier(
            Catalogue catalogue,
            PartitionObjects objects,
            LongSupplier logStart,
            BooleanSupplier timedOut,
            Predicate<Extent> repair) {
        this.repair = repair;
        this.catalogue = catalogue;
        this.objects = objects;
        this.logStart = logStart;
        this.timedOut = timedOut;
    }

    /** @param read also verifies the checksum of every chunk */
    ObjectCheck run(boolean read, int windowExtents) {
        result.setRead(read);
        try {
            long from = 0;
            while (from < Long.MAX_VALUE) {
                List<Extent> window = window(from, windowExtents);
                long to = window.size() < windowExtents
                        ? Long.MAX_VALUE
                        : window.get(window.size() - 1).endOffset();
                Map<ExtentName, ObjectStore.Entry> listed = list(window, from, to);
                window.forEach(extent -> check(extent, listed.get(extent.name())));
                from = to;
            }
        } catch (BrokerException e) {
            result.setError(String.valueOf(e.getMessage()));
        }
        return result.build();
    }

    private List<Extent> window(long from, int extentsMax) {
        List<Extent> window = new ArrayList<>();
        List<Extent> page;
        do {
            long next = window.isEmpty() ? from : window.get(window.size() - 1).endOffset();
            page = catalogue.from(next, Math.min(PAGE_EXTENTS, extentsMax - window.size()));
            window.addAll(page);
        } while (!page.isEmpty() && window.size() < extentsMax);
        return window;
    }

    /** Returns the window's objects, and counts the others that start in its range. */
    private Map<ExtentName, ObjectStore.Entry> list(List<Extent> window, long from, long to) {
        Set<ExtentName> wanted = window.stream().map(Extent::name).collect(Collectors.toSet());
        Map<ExtentName, ObjectStore.Entry> listed = new HashMap<>();
        objects.list((name, entry) -> {
            if (wanted.contains(name)) {
                listed.put(name, entry);
            } else if (from <= name.firstOffset() && name.firstOffset() < to && !isCatalogued(name)) {
                result.setUncatalogued(result.getUncatalogued() + 1);
            }
        });
        return listed;
    }

    private boolean isCatalogued(ExtentName name) {
        return catalogue.from(name.firstOffset(), 1).stream()
                .anyMatch(extent -> extent.name().equals(name));
    }

    private void check(Extent extent, ObjectStore.@Nullable Entry listed) {
        if (timedOut.getAsBoolean()) {
            throw new BrokerException(
                    ErrorCode.TIMEOUT, "The time limit was reached at offset " + extent.firstOffset() + ".");
        }
        if (isExpired(extent)) {
            return;
        }
        Optional<String> damage = damage(extent, listed);
        if (isExpired(extent) || (damage.isPresent() && !isCatalogued(extent.name()))) {
            return; // its object may have been deleted or replaced during the check
        }
        result.setObjects(result.getObjects() + 1).setBytes(result.getBytes() + extent.objectBytes());
        damage.ifPresent(sentence -> {
            result.setDamaged(result.getDamaged() + 1);
            boolean repairs = repair.test(extent);
            if (result.getDamageCount() < DAMAGE_MAX) {
                result.addDamage(sentence + " It holds offsets " + extent.firstOffset() + " to "
                        + (extent.endOffset() - 1) + "."
                        + (repairs
                                ? " The leader keeps those that are still on the disks, to upload them again."
                                : ""));
            }
        });
    }

    private boolean isExpired(Extent extent) {
        return extent.endOffset() <= logStart.getAsLong();
    }

    private Optional<String> damage(Extent extent, ObjectStore.@Nullable Entry listed) {
        return objects.damageIn(listed, extent)
                .or(() -> result.getRead() ? objects.damageAnywhere(extent) : Optional.empty());
    }
}
