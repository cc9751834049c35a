package io.gq.partition.state.queue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, ordered set of leases. A change copies one path, so a leader's draft can share the applied tree, and each subtree
 * summarizes what the leader asks for in every entry. It is a treap whose priorities are hashes of the offsets.
 */
final class LeaseTree {
    /** Only this order supports the searches by offset. */
    static final LeaseTree BY_OFFSET = new LeaseTree(Comparator.comparingLong(Lease::from), null);

    static final LeaseTree BY_WORKER =
            new LeaseTree(Comparator.comparing(Lease::worker).thenComparingLong(Lease::from), null);
    static final LeaseTree BY_CALL =
            new LeaseTree(Comparator.comparingLong(Lease::call).thenComparingLong(Lease::from), null);

    private record Node(
            Lease lease, @Nullable Node left, @Nullable Node right, long untilMsMin, boolean holdsSuspects) {

        static Node of(Lease lease, @Nullable Node left, @Nullable Node right) {
            return new Node(
                    lease,
                    left,
                    right,
                    Math.min(lease.untilMs(), Math.min(firstExpiryMs(left), firstExpiryMs(right))),
                    lease.holdsSuspects()
                            || (left != null && left.holdsSuspects)
                            || (right != null && right.holdsSuspects));
        }

        Node withLeft(@Nullable Node child) {
            return of(lease, child, right);
        }

        Node withRight(@Nullable Node child) {
            return of(lease, left, child);
        }

        boolean outranks(Node other) {
            return priority(lease.from()) > priority(other.lease.from());
        }
    }

    private final Comparator<Lease> order;
    private final @Nullable Node root;

    private LeaseTree(Comparator<Lease> order, @Nullable Node root) {
        this.order = order;
        this.root = root;
    }

    /** Scatters offsets that are consecutive or evenly spaced. */
    private static long priority(long offset) {
        long mixed = offset * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** Replaces a lease that has the same place in the order. */
    LeaseTree with(Lease lease) {
        return new LeaseTree(order, insert(root, lease));
    }

    private Node insert(@Nullable Node node, Lease lease) {
        if (node == null) {
            return Node.of(lease, null, null);
        }
        int side = order.compare(lease, node.lease);
        if (side < 0) {
            Node left = insert(node.left, lease);
            return left.outranks(node) ? left.withRight(node.withLeft(left.right)) : node.withLeft(left);
        }
        if (side > 0) {
            Node right = insert(node.right, lease);
            return right.outranks(node) ? right.withLeft(node.withRight(right.left)) : node.withRight(right);
        }
        return Node.of(lease, node.left, node.right);
    }

    LeaseTree without(Lease lease) {
        return new LeaseTree(order, remove(root, lease));
    }

    private @Nullable Node remove(@Nullable Node node, Lease lease) {
        if (node == null) {
            return null;
        }
        int side = order.compare(lease, node.lease);
        if (side == 0) {
            return join(node.left, node.right);
        }
        return side < 0 ? node.withLeft(remove(node.left, lease)) : node.withRight(remove(node.right, lease));
    }

    private static @Nullable Node join(@Nullable Node low, @Nullable Node high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.outranks(high) ? low.withRight(join(low.right, high)) : high.withLeft(join(low, high.left));
    }

    /** The last lease that starts at or before the offset. */
    @Nullable
    Lease floor(long offset) {
        Lease found = null;
        for (Node node = root; node != null; node = node.lease.from() <= offset ? node.right : node.left) {
            if (node.lease.from() <= offset) {
                found = node.lease;
            }
        }
        return found;
    }

    /** The start of the first lease that starts at or after the offset; {@code Long.MAX_VALUE} if there is none. */
    long firstOffset(long from) {
        long first = Long.MAX_VALUE;
        for (Node node = root; node != null; node = node.lease.from() < from ? node.right : node.left) {
            first = node.lease.from() < from ? first : node.lease.from();
        }
        return first;
    }

    /** {@code Long.MAX_VALUE} if there is no lease. */
    long firstExpiryMs() {
        return firstExpiryMs(root);
    }

    private static long firstExpiryMs(@Nullable Node node) {
        return node == null ? Long.MAX_VALUE : node.untilMsMin;
    }

    /** The leases that start in the range, in order. */
    List<Lease> startingIn(long from, long to) {
        return range(lease -> lease.from() < from ? -1 : lease.from() < to ? 0 : 1, Integer.MAX_VALUE);
    }

    /**
     * Returns the first {@code max} leases of a range.
     *
     * @param side negative for the leases before the range, and positive for those after it
     */
    List<Lease> range(ToIntFunction<Lease> side, int max) {
        List<Lease> found = new ArrayList<>();
        collect(root, side, max, found);
        return found;
    }

    private static void collect(@Nullable Node node, ToIntFunction<Lease> sides, int max, List<Lease> found) {
        if (node != null && found.size() < max) {
            int side = sides.applyAsInt(node.lease);
            if (side >= 0) {
                collect(node.left, sides, max, found);
            }
            if (side == 0 && found.size() < max) {
                found.add(node.lease);
            }
            if (side <= 0) {
                collect(node.right, sides, max, found);
            }
        }
    }

    /** In order. */
    List<Lease> expired(long nowMs) {
        return select(root, node -> node.untilMsMin <= nowMs, lease -> lease.untilMs() <= nowMs, new ArrayList<>());
    }

    /** In order. */
    List<Lease> holdingSuspects() {
        return select(root, Node::holdsSuspects, Lease::holdsSuspects, new ArrayList<>());
    }

    private static List<Lease> select(
            @Nullable Node node, Predicate<Node> anyMatches, Predicate<Lease> matches, List<Lease> found) {
        if (node != null && anyMatches.test(node)) {
            select(node.left, anyMatches, matches, found);
            if (matches.test(node.lease)) {
                found.add(node.lease);
            }
            select(node.right, anyMatches, matches, found);
        }
        return found;
    }
}
