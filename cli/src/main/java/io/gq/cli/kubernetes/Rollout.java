package io.gq.cli.kubernetes;

import io.gq.cli.kubernetes.BrokerPod.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Decides which outdated pod to replace next. A running broker is stopped only while all others are available. */
final class Rollout {

    sealed interface Step {}

    record Evict(BrokerPod pod) implements Step {}

    /** Bypasses the disruption budget, which would keep several crashing pods from ever receiving their fix. */
    record Delete(BrokerPod pod) implements Step {}

    record Wait(String reason) implements Step {}

    /** Broken pods come first, because the change may be their repair. */
    private static final Comparator<BrokerPod> ORDER =
            Comparator.comparing(BrokerPod::phase).thenComparing(BrokerPod::node, Comparator.reverseOrder());

    private Rollout() {}

    static Step next(BrokerSet set) {
        if (!set.observed() || set.pods().stream().anyMatch(pod -> pod.node() > set.replicas())) {
            return new Wait("Waiting for Kubernetes to apply a change of the StatefulSet.");
        }
        BrokerPod next = set.pods().stream()
                .filter(pod -> !pod.revision().equals(set.revision()))
                .min(ORDER)
                .orElse(null);
        if (next == null) {
            return new Wait("No pod is outdated.");
        }
        if (next.phase() == Phase.TERMINATING) {
            return new Wait("Waiting for " + next.name() + " to stop.");
        }
        if (next.phase() == Phase.STOPPED || set.replicas() == 1) {
            return new Delete(next);
        }
        List<String> unready = IntStream.rangeClosed(1, set.replicas())
                .filter(node -> node != next.node() && !ready(set, node))
                .mapToObj(node -> set.name() + "-" + node)
                .toList();
        if (!unready.isEmpty()) {
            return new Wait(next.name() + " restarts when these pods are ready: " + String.join(", ", unready) + ".");
        }
        if (set.available() < set.replicas() - (next.phase() == Phase.READY ? 0 : 1)) {
            return new Wait(next.name() + " restarts when the other pods have been ready for minReadySeconds.");
        }
        return new Evict(next);
    }

    private static boolean ready(BrokerSet set, int node) {
        return set.pods().stream().anyMatch(pod -> pod.node() == node && pod.phase() == Phase.READY);
    }
}
