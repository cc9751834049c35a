package io.gq.testing.history;

import io.gq.core.TopicPartition;
import io.gq.testing.history.RouteHistory.Copy;
import io.gq.testing.history.RouteHistory.Original;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** Checks that a route copied each record exactly once to each of its targets, in the order of its source partition. */
public final class RouteCheck {

    private record Delivery(String origin, String target) {}

    private record Lane(TopicPartition source, TopicPartition target) {}

    private final CheckResult.Builder result = new CheckResult.Builder();
    private final Map<String, Original> originals = new HashMap<>();
    private final Map<Delivery, Copy> delivered = new HashMap<>();
    private final Map<Lane, Long> highestOrigin = new HashMap<>();

    private RouteCheck() {}

    public static CheckResult run(RouteHistory history) {
        RouteCheck check = new RouteCheck();
        history.originals().forEach(original -> check.originals.put(origin(original), original));
        history.copies().stream().sorted(Comparator.comparingLong(Copy::offset)).forEach(check::copy);
        history.originals().forEach(check::completeness);
        check.result.expectSome("routed records", history.copies().size());
        return check.result.build();
    }

    private void copy(Copy copy) {
        Original original = originals.get(copy.origin());
        String target = copy.partition().topic();
        if (original == null) {
            add(FindingKind.ROUTE_WRONG_COPY, copy, "has no original");
            return;
        }
        if (!original.value().equals(copy.value()) || !original.targets().contains(target)) {
            add(FindingKind.ROUTE_WRONG_COPY, copy, "does not match " + original);
            return;
        }
        Copy first = delivered.putIfAbsent(new Delivery(copy.origin(), target), copy);
        if (first != null) {
            add(FindingKind.ROUTE_DUPLICATED, copy, "repeats " + first);
            return;
        }
        long highest =
                highestOrigin.merge(new Lane(original.partition(), copy.partition()), original.offset(), Math::max);
        if (highest > original.offset()) {
            add(FindingKind.ROUTE_ORDER, copy, "follows the copy of offset " + highest);
        }
    }

    private void completeness(Original original) {
        for (String target : new TreeSet<>(original.targets())) {
            if (!delivered.containsKey(new Delivery(origin(original), target))) {
                result.add(
                        FindingKind.ROUTE_LOST,
                        original.partition(),
                        original.offset(),
                        original.value() + " has no copy in " + target + ".");
            }
        }
    }

    private void add(FindingKind kind, Copy copy, String what) {
        result.add(kind, copy.partition(), copy.offset(), copy + " " + what + ".");
    }

    private static String origin(Original original) {
        return original.partition().topic() + "/" + original.partition().partition() + "/" + original.offset();
    }
}
