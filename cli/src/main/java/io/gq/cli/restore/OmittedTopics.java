package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.JsonObject;
import java.util.List;

/** Describes the topics that a restore point lacks, in the same way for every command. */
public final class OmittedTopics {

    private OmittedTopics() {}

    public static String text(List<Manifest.Omitted> topics) {
        return RestorePlanner.names(topics.stream()
                .map(topic -> topic.name() + " (" + reason(topic) + "; "
                        + (topic.lastPoint() == 0 ? "no earlier copy" : "last copied in point " + topic.lastPoint())
                        + ")")
                .toList());
    }

    public static List<JsonObject> json(List<Manifest.Omitted> topics) {
        return topics.stream().map(OmittedTopics::json).toList();
    }

    private static JsonObject json(Manifest.Omitted topic) {
        return JsonObject.of("name", topic.name())
                .with("reason", reason(topic))
                .with("last_point", topic.lastPoint() == 0 ? null : topic.lastPoint());
    }

    private static String reason(Manifest.Omitted topic) {
        return topic.unavailable() ? "unavailable" : "excluded";
    }
}
