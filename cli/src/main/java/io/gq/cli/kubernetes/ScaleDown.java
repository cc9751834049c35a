package io.gq.cli.kubernetes;

import io.gq.client.admin.ScalingStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides whether brokers may be stopped for good. */
final class ScaleDown {

    static final String UNKNOWN = "unknown";
    private static final String DRAINED = "drained";
    private static final String ABSENT = "absent";

    private ScaleDown() {}

    /** Returns the value of {@link BrokerPod#STATE_LABEL}. A broker that was removed or has not joined is absent. */
    static String state(ScalingStatus status, int node) {
        return status.broker(node)
                .map(member -> member.state().toLowerCase(Locale.ROOT))
                .orElse(ABSENT);
    }

    /** Returns why the set cannot shrink to this size and what to do, or empty if it can. */
    static Optional<String> obstacle(BrokerSet set, int replicas, ScalingStatus status, String namespace) {
        List<Integer> undrained = IntStream.rangeClosed(replicas + 1, set.replicas())
                .filter(node -> !List.of(DRAINED, ABSENT).contains(state(status, node)))
                .boxed()
                .toList();
        if (undrained.isEmpty()) {
            return Optional.empty();
        }
        String commands = undrained.stream()
                .map(node -> "\n  kubectl exec -n " + namespace + " " + set.name() + "-1 -c broker -- gq-admin drain "
                        + node + " --yes")
                .collect(Collectors.joining());
        return Optional.of("Going from " + set.replicas() + " to " + replicas
                + " brokers would stop brokers that are not drained. To keep them, set replicas to " + set.replicas()
                + ". To remove them, run this first:" + commands);
    }
}
