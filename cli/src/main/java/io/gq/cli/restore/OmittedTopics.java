package io.gq.cli.restore;

import io.gq.cli.store.format.Manifest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

    public static List<Map<String, Object>> json(List<Manifest.Omitted> topics) {
        return topics.stream().map(OmittedTopics::json).toList();
    }

    private static Map<String, Object> json(Manifest.Omitted topic) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", topic.name());
        json.put("reason", reason(topic));
        json.put("last_point", topic.lastPoint() == 0 ? null : topic.lastPoint());
        return json;
    }

    private static String reason(Manifest.Omitted topic) {
        return topic.unavailable() ? "unavailable" : "excluded";
    }
}
