package io.gq.controller.balance;

import io.gq.controller.balance.Layout.Group;
import io.gq.controller.balance.Layout.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/**
 * Evens out replica counts, and then bytes, always from the fullest broker to the emptiest. It terminates because each change lowers the
 * variance of the counts, or keeps it and lowers the variance of the bytes.
 */
final class ReplicaLeveling {

    /** Two brokers are even if they differ by no more than this, or by a fifth of the mean. */
    private static final long BYTES_TOLERANCE = 64L << 20;

    private static final long GAIN_BYTES_MIN = 1L << 20;
    /** How many replicas are compared for one move. More would improve only the choice, not the counts. */
    private static final int SAMPLE = 48;

    private final List<Host> hosts;
    private int sampled;

    ReplicaLeveling(Layout layout) {
        this.hosts = layout.hosts;
    }

    void run() {
        double meanBytes = hosts.stream()
                .filter(Host::gives)
                .mapToLong(host -> host.bytes)
                .average()
                .orElse(0);
        long tolerance = Math.max(BYTES_TOLERANCE, (long) (meanBytes / 5));
        boolean changed = true;
        while (changed) {
            changed = level(host -> host.replicas, 1, this::moveReplica)
                    || level(host -> host.bytes, tolerance, ReplicaLeveling::moveBytes);
        }
    }

    private boolean level(ToLongFunction<Host> load, long tolerance, BiPredicate<Host, Host> transfer) {
        boolean[][] failed = new boolean[hosts.size()][hosts.size()];
        List<Host> sources = new ArrayList<>(hosts.stream().filter(Host::gives).toList());
        Comparator<Host> byLoad = Comparator.comparingLong(load);
        boolean changed = false;
        while (!sources.isEmpty()) {
            Host from = Collections.max(sources, byLoad);
            Host to = hosts.stream()
                    .filter(host -> host.takes() && !failed[from.index][host.index])
                    .min(byLoad)
                    .orElse(from);
            if (load.applyAsLong(from) - load.applyAsLong(to) <= tolerance) {
                sources.remove(from);
            } else if (transfer.test(from, to)) {
                changed = true;
            } else {
                failed[from.index][to.index] = true;
            }
        }
        return changed;
    }

    /** Prefers a replica that moves anyway, then one that spreads its topic, then one whose size also evens out the bytes. */
    private boolean moveReplica(Host from, Host to) {
        List<Group> sample = new ArrayList<>(SAMPLE);
        int size = from.movable.size();
        for (int i = 0; i < size && sample.size() < SAMPLE; i++) {
            Group group = from.movable.get(Math.floorMod(sampled++, size));
            if (group.mayMove(from, to)) {
                sample.add(group);
            }
        }
        if (sample.isEmpty()) {
            return false;
        }
        long idealBytes = (from.bytes - to.bytes) / (from.replicas - to.replicas);
        Collections.min(
                        sample,
                        Comparator.<Group, Boolean>comparing(
                                        group -> group.partition.replicas().contains(from.node))
                                .thenComparingInt(group ->
                                        Math.max(-2, group.topicReplicas[to.index] - group.topicReplicas[from.index]))
                                .thenComparingLong(group -> Math.abs(group.bytes - idealBytes)))
                .move(from, to);
        return true;
    }

    /** Moves a large replica, in exchange for the smallest one if the counts would otherwise diverge. */
    private static boolean moveBytes(Host from, Host to) {
        Group back = null;
        if (from.replicas <= to.replicas) {
            back = to.movable.stream()
                    .filter(group -> group.mayMove(to, from))
                    .min(Comparator.comparingLong(group -> group.bytes))
                    .orElse(null);
            if (back == null || !from.takes()) {
                return false;
            }
        }
        long backBytes = back == null ? 0 : back.bytes;
        Group best = null;
        long bestGain = GAIN_BYTES_MIN;
        for (Group group : from.movable) {
            long shifted = group.bytes - backBytes;
            long gain = Math.min(shifted, from.bytes - to.bytes - shifted);
            boolean worthCopying = gain >= (group.bytes + backBytes) / 8;
            if (gain > bestGain && worthCopying && group.mayMove(from, to)) {
                best = group;
                bestGain = gain;
            }
        }
        if (best == null) {
            return false;
        }
        best.move(from, to);
        if (back != null) {
            back.move(to, from);
        }
        return true;
    }
}
