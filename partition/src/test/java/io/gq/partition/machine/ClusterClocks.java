package io.gq.partition.machine;

import io.gq.core.NodeId;
import io.gq.core.time.ClockAgreement;
import io.gq.testing.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The wall clocks of brokers 1 to n, each as far from the true time as the test sets it. */
final class ClusterClocks {

    private final Map<NodeId, Duration> ahead = new TreeMap<>();
    private Duration passed = Duration.ZERO;

    ClusterClocks(int brokers) {
        for (int node = 1; node <= brokers; node++) {
            ahead.put(new NodeId(node), Duration.ZERO);
        }
    }

    void pass(Duration time) {
        passed = passed.plus(time);
    }

    void set(int node, Duration aheadOfTrueTime) {
        ahead.put(new NodeId(node), aheadOfTrueTime);
    }

    Instant trueTime() {
        return ManualClock.START.plus(passed);
    }

    InstantSource clock(int node) {
        return () -> trueTime().plus(ahead.get(new NodeId(node)));
    }

    /** What a process that starts now on the broker makes of it; the brokers hear each other all the time. */
    ClockAgreement agreement(int node) {
        TreeSet<NodeId> others = new TreeSet<>(ahead.keySet());
        others.remove(new NodeId(node));
        return new ClockAgreement(
                clock(node),
                () -> passed.toNanos(),
                () -> others,
                other -> Optional.of(
                        new ClockAgreement.Reading(clock(other.value()).millis(), passed.toNanos())),
                Duration.ofMinutes(5),
                Duration.ofMinutes(5));
    }
}
