package io.gq.partition.state.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of leases, ordered by their first offset. A change copies one path, so a leader's draft can share the applied tree, and
 * each subtree summarizes what the leader asks for in every entry. It is a treap whose priorities are hashes of the offsets.
 */
final class LeaseTree {

    static final LeaseTree EMPTY = new LeaseTree(null);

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

    private final @Nullable Node root;

    private LeaseTree(@Nullable Node root) {
        this.root = root;
    }

    /** Scatters offsets that are consecutive or evenly spaced. */
    private static long priority(long offset) {
        long mixed = offset * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** Replaces a lease with the same first offset. */
    LeaseTree with(Lease lease) {
        return new LeaseTree(insert(root, lease));
    }

    private static Node insert(@Nullable Node node, Lease lease) {
        if (node == null) {
            return Node.of(lease, null, null);
        }
        if (lease.from() < node.lease.from()) {
            Node left = insert(node.left, lease);
            return left.outranks(node) ? left.withRight(node.withLeft(left.right)) : node.withLeft(left);
        }
        if (lease.from() > node.lease.from()) {
            Node right = insert(node.right, lease);
            return right.outranks(node) ? right.withLeft(node.withRight(right.left)) : node.withRight(right);
        }
        return Node.of(lease, node.left, node.right);
    }

    LeaseTree without(long from) {
        return new LeaseTree(remove(root, from));
    }

    private static @Nullable Node remove(@Nullable Node node, long from) {
        if (node == null) {
            return null;
        }
        if (from == node.lease.from()) {
            return join(node.left, node.right);
        }
        return from < node.lease.from()
                ? node.withLeft(remove(node.left, from))
                : node.withRight(remove(node.right, from));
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

    /** {@code Long.MAX_VALUE} if there is no lease. */
    long firstOffset() {
        long first = Long.MAX_VALUE;
        for (Node node = root; node != null; node = node.left) {
            first = node.lease.from();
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
        return collect(root, from, to, node -> true, lease -> true, new ArrayList<>());
    }

    /** In order. */
    List<Lease> expired(long nowMs) {
        return select(node -> node.untilMsMin <= nowMs, lease -> lease.untilMs() <= nowMs);
    }

    /** In order. */
    List<Lease> holdingSuspects() {
        return select(Node::holdsSuspects, Lease::holdsSuspects);
    }

    private List<Lease> select(Predicate<Node> anyMatches, Predicate<Lease> matches) {
        return collect(root, Long.MIN_VALUE, Long.MAX_VALUE, anyMatches, matches, new ArrayList<>());
    }

    private static List<Lease> collect(
            @Nullable Node node,
            long from,
            long to,
            Predicate<Node> anyMatches,
            Predicate<Lease> matches,
            List<Lease> found) {
        if (node != null && anyMatches.test(node)) {
            long start = node.lease.from();
            if (from < start) {
                collect(node.left, from, to, anyMatches, matches, found);
            }
            if (from <= start && start < to && matches.test(node.lease)) {
                found.add(node.lease);
            }
            if (start < to) {
                collect(node.right, from, to, anyMatches, matches, found);
            }
        }
        return found;
    }
}
