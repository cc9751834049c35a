package io.gq.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

/**
 * A broker's pod.
 *
 * @param revision of the template from which it was created
 * @param state the value of its label {@link #STATE_LABEL}, or empty
 */
record BrokerPod(String name, String uid, int node, String revision, Phase phase, String state) {

    /** The chart's admission policy reads this label. */
    static final String STATE_LABEL = "gq/state";

    /** In the order in which outdated pods are replaced. */
    enum Phase {
        /** The broker's process is not running: the pod is pending, or waits for a restart after a crash. */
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
                labels.path(STATE_LABEL).asText());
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
        return broker.path("state").has("running") ? Phase.UNREADY : Phase.STOPPED;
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
