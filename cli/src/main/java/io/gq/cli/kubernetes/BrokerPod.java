package io.gq.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Instant;

/**
 * A broker's pod.
 *
 * @param revision of the template from which it was created
 * @param state the value of its label {@link #STATE_LABEL}, or empty
 * @param labelled whether it has the label {@link #CLUSTER_LABEL}
 */
record BrokerPod(
        String name,
        String uid,
        int node,
        String revision,
        Phase phase,
        String state,
        boolean labelled,
        Instant created) {

    /** The chart's admission policy reads this label. */
    static final String STATE_LABEL = "gq/state";

    /** The chart's Services select by this label, which pods of the 0.4.0 chart lack. */
    static final String CLUSTER_LABEL = "gq/cluster";

    /** In the order in which outdated pods are replaced. */
    enum Phase {
        /** The pod is pending, or its broker has crashed and has not passed the startup probe since. */
        STOPPED,
        UNREADY,
        READY,
        TERMINATING
    }

    static BrokerPod of(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        JsonNode labels = metadata.path("labels");
        return new BrokerPod(
                metadata.path("name").asText(),
                metadata.path("uid").asText(),
                labels.path("apps.kubernetes.io/pod-index").asInt(),
                labels.path("controller-revision-hash").asText(),
                phase(pod),
                labels.path(STATE_LABEL).asText(),
                labels.has(CLUSTER_LABEL),
                Instant.parse(metadata.path("creationTimestamp").asText()));
    }

    private static Phase phase(JsonNode pod) {
        if (pod.path("metadata").has("deletionTimestamp")) {
            return Phase.TERMINATING;
        }
        if (item(pod.at("/status/conditions"), "type", "Ready")
                .path("status")
                .asText()
                .equals("True")) {
            return Phase.READY;
        }
        JsonNode broker = item(pod.at("/status/containerStatuses"), "name", "broker");
        boolean restarting = broker.path("restartCount").asInt() > 0
                && !broker.path("started").asBoolean(true);
        return broker.path("state").has("running") && !restarting ? Phase.UNREADY : Phase.STOPPED;
    }

    private static JsonNode item(JsonNode list, String field, String value) {
        for (JsonNode item : list) {
            if (item.path(field).asText().equals(value)) {
                return item;
            }
        }
        return MissingNode.getInstance();
    }
}
