package io.gq.chaos.check;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks permissions that are granted once and withdrawn once. A broker may lag, so it may reject a permission, then accept it,
 * and then reject it for good. Only a rejection that follows an acceptance shows that the broker has applied the withdrawal.
 */
public final class AccessCheck {

    /** One request with a user's token. */
    public record Probe(int broker, String user, long startNs, long endNs, boolean accepted) {}

    /**
     * @param probes in order for each broker, which receives one at a time
     * @param withdrawingNs by user, just before the withdrawal was first requested
     * @param settledNs from this time on, every broker has applied all of these withdrawals
     */
    public record History(List<Probe> probes, Map<String, Long> withdrawingNs, long settledNs) {}

    private record View(int broker, String user) {}

    private final CheckResult.Builder result = new CheckResult.Builder();
    private final Set<View> accepted = new HashSet<>();
    private final Map<View, Probe> withdrawalSeen = new HashMap<>();
    private final History history;

    private AccessCheck(History history) {
        this.history = history;
    }

    public static CheckResult run(History history) {
        AccessCheck check = new AccessCheck(history);
        history.probes().forEach(check::probe);
        check.result.expectSome("withdrawals that a broker was seen to apply", check.withdrawalSeen.size());
        return check.result.build();
    }

    private void probe(Probe probe) {
        View view = new View(probe.broker(), probe.user());
        boolean withdrawn = probe.endNs() >= history.withdrawingNs().getOrDefault(probe.user(), Long.MAX_VALUE);
        if (probe.accepted()) {
            accepted.add(view);
            if (withdrawalSeen.containsKey(view)) {
                add(FindingKind.ACCESS_AFTER_WITHDRAWAL, probe + " follows " + withdrawalSeen.get(view) + ".");
            } else if (withdrawn && probe.startNs() >= history.settledNs()) {
                add(FindingKind.ACCESS_AFTER_WITHDRAWAL, probe + " started after all brokers had caught up.");
            }
        } else if (accepted.contains(view)) {
            if (withdrawn) {
                withdrawalSeen.putIfAbsent(view, probe);
            } else {
                add(FindingKind.ACCESS_LOST, probe + " follows an acceptance, and precedes the withdrawal.");
            }
        }
    }

    private void add(FindingKind kind, String message) {
        result.add(kind, TopicPartition.CONTROLLER, -1, message);
    }
}
