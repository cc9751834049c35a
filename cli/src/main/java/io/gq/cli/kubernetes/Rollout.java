package io.gq.cli.kubernetes;

import io.gq.cli.kubernetes.BrokerPod.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Decides which outdated pod to replace next. A running broker is stopped only while all others are available. */
final class Rollout {

    sealed interface Step {}

    record Evict(BrokerPod pod) implements Step {}

    /**
     * Bypasses the disruption budget, which would keep several crashing pods from ever receiving their fix. They are deleted together,
     * because one alone may lack the majority to become ready.
     */
    record Delete(List<BrokerPod> pods) implements Step {}

    record Wait(String reason) implements Step {}

    /** Broken pods come first, because the change may be their repair. */
    private static final Comparator<BrokerPod> ORDER =
            Comparator.comparing(BrokerPod::phase).thenComparing(BrokerPod::node, Comparator.reverseOrder());

    private Rollout() {}

    static Step next(BrokerSet set) {
        if (!set.observed() || set.pods().stream().anyMatch(pod -> pod.node() > set.replicas())) {
            return new Wait("Waiting for Kubernetes to apply a change of the StatefulSet.");
        }
        BrokerPod next =
                set.pods().stream().filter(pod -> !updated(set, pod)).min(ORDER).orElse(null);
        if (next == null) {
            return new Wait("No pod is outdated.");
        }
        if (next.phase() == Phase.TERMINATING) {
            return new Wait("Waiting for " + next.name() + " to stop.");
        }
        if (set.replicas() == 1) {
            return new Delete(List.of(next));
        }
        if (next.phase() == Phase.STOPPED) {
            return replaceStopped(set);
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

    /** A stopped broker may recover with its old template, so it keeps that while the new one may be broken. */
    private static Step replaceStopped(BrokerSet set) {
        List<BrokerPod> stopped = set.pods().stream()
                .filter(pod -> !updated(set, pod) && pod.phase() == Phase.STOPPED)
                .toList();
        List<String> unproven = IntStream.rangeClosed(1, set.replicas())
                .filter(node -> !ready(set, node) && !keepsOldTemplate(set, node))
                .mapToObj(node -> set.name() + "-" + node)
                .toList();
        List<BrokerPod> replaced = stopped.stream()
                .filter(pod -> unproven.isEmpty() || rolledBack(set, pod))
                .toList();
        if (!replaced.isEmpty()) {
            return new Delete(replaced);
        }
        String names = String.join(" ", stopped.stream().map(BrokerPod::name).toList());
        return new Wait("Stopped pods are replaced when these updated pods are ready: " + String.join(", ", unproven)
                + ". If only the update can repair them, run: kubectl delete pod " + names);
    }

    /** A missing or terminating pod returns with the new template. */
    private static boolean keepsOldTemplate(BrokerSet set, int node) {
        return set.pods().stream()
                .anyMatch(pod -> pod.node() == node && !updated(set, pod) && pod.phase() != Phase.TERMINATING);
    }

    /** Whether a broker has been running with the current template since before this outdated pod was created. */
    private static boolean rolledBack(BrokerSet set, BrokerPod outdated) {
        return set.pods().stream()
                .anyMatch(pod -> updated(set, pod)
                        && pod.phase() != Phase.STOPPED
                        && pod.created().isBefore(outdated.created()));
    }

    private static boolean updated(BrokerSet set, BrokerPod pod) {
        return pod.revision().equals(set.revision());
    }

    private static boolean ready(BrokerSet set, int node) {
        return set.pods().stream().anyMatch(pod -> pod.node() == node && pod.phase() == Phase.READY);
    }
}
