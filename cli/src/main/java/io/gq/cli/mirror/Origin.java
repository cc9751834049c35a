package io.gq.cli.mirror;

import io.gq.client.admin.TopicDescription;
import io.gq.core.source.SourceCluster;

/** The text with which a copy remembers its source, so that a later run resumes it and never writes to another topic. */
final class Origin {

    private static final String PREFIX = "kafka:";

    private Origin() {}

    static String of(String clusterId, SourceCluster.Topic topic) {
        return PREFIX + clusterId + "/" + topic.id();
    }

    static boolean isImported(TopicDescription topic) {
        return topic.source().startsWith(PREFIX);
    }

    static boolean isFrom(String clusterId, TopicDescription topic) {
        return topic.source().startsWith(PREFIX + clusterId + "/");
    }
}
