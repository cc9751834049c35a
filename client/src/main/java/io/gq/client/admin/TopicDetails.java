package io.gq.client.admin;

import java.util.List;

/** A topic's metadata together with the status reported by its replicas. */
public record TopicDetails(TopicDescription topic, List<ReplicaDescription> replicas) {

    public TopicDetails {
        replicas = List.copyOf(replicas);
    }
}
