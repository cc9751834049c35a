package io.gq.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The brokers' StatefulSet.
 *
 * @param observed whether the status reflects the current specification
 * @param revision of the current pod template
 * @param available the pods that have been ready for {@code minReadySeconds}
 */
record BrokerSet(String name, int replicas, boolean observed, String revision, int available, List<BrokerPod> pods) {

    static BrokerSet of(JsonNode set, JsonNode podList) {
        String uid = set.at("/metadata/uid").asText();
        List<BrokerPod> pods = new ArrayList<>();
        for (JsonNode pod : podList.path("items")) {
            if (pod.at("/metadata/ownerReferences").findValuesAsText("uid").contains(uid)) {
                pods.add(BrokerPod.of(pod));
            }
        }
        return new BrokerSet(
                set.at("/metadata/name").asText(),
                set.at("/spec/replicas").asInt(),
                set.at("/status/observedGeneration").asLong()
                        == set.at("/metadata/generation").asLong(),
                set.at("/status/updateRevision").asText(),
                set.at("/status/availableReplicas").asInt(),
                List.copyOf(pods));
    }
}
