package io.gq.cli.mirror;

import io.gq.client.admin.TopicDescription;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.TieringSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the settings of a copy are derived from. The copy stores it in its annotations, so that {@code promote} can tell an override from
 * a setting that has changed in the source.
 */
record CopySettings(Map<String, String> source, Overrides overrides) {

    static final String DURABILITY = "durability";
    static final String MESSAGE_SIZE = "max_message_size";

    private static final String SOURCE_PREFIX = "source.";
    private static final String OVERRIDE_PREFIX = "override.";
    private static final String REPLICAS = "replicas";

    /** Returns empty for a copy that was made below feature level 4. */
    static Optional<CopySettings> storedIn(TopicDescription copy) {
        return Optional.ofNullable(copy.annotations().get(REPLICAS))
                .map(replicas -> new CopySettings(
                        below(SOURCE_PREFIX, copy),
                        new Overrides(Integer.parseInt(replicas), below(OVERRIDE_PREFIX, copy))));
    }

    private static Map<String, String> below(String prefix, TopicDescription copy) {
        Map<String, String> values = new HashMap<>();
        copy.annotations().forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                values.put(key.substring(prefix.length()), value);
            }
        });
        return values;
    }

    /** Returns the annotations that replace what the copy has stored. */
    Map<String, String> annotations(TopicDescription copy) {
        Map<String, String> annotations = new HashMap<>();
        copy.annotations().keySet().stream()
                .filter(key -> key.startsWith(SOURCE_PREFIX) || key.startsWith(OVERRIDE_PREFIX))
                .forEach(key -> annotations.put(key, ""));
        source.forEach((key, value) -> annotations.put(SOURCE_PREFIX + key, value));
        overrides.config().forEach((key, value) -> annotations.put(OVERRIDE_PREFIX + key, value));
        annotations.put(REPLICAS, Integer.toString(overrides.replicas()));
        return annotations;
    }

    Map<String, String> wanted() {
        Map<String, String> wanted = new TreeMap<>(source);
        wanted.putAll(overrides.config());
        return wanted;
    }

    /** Only gq has this setting. */
    static boolean isGq(Map<String, String> source) {
        return source.containsKey(DURABILITY);
    }

    /** Returns a sentence for each setting in which the copy differs from the source. */
    List<String> differences(TopicDescription copy) {
        List<String> differences = new ArrayList<>();
        boolean untiered = TieringSettings.isTiered(source) && !TieringSettings.isTiered(copy.config());
        if (untiered) {
            differences.add(
                    "The source is tiered and the copy is not, so the brokers' disks must hold all of its records."
                            + (overrides.config().containsKey(TieringSettings.TIERED)
                                    ? ""
                                    : " Tiering needs tiering.location on the brokers."));
        }
        new TreeMap<>(source).forEach((key, original) -> {
            String actual = copy.config().getOrDefault(key, original);
            if (actual.equals(original) || (untiered && TieringSettings.ALL.contains(key))) {
                return;
            }
            boolean overridden = overrides.config().containsKey(key);
            if (overridden || !key.equals(MESSAGE_SIZE) || Long.parseLong(actual) > Long.parseLong(original)) {
                differences.add(key + " is " + actual + " here and " + original + " in the source"
                        + (overridden ? ", because of --config." : "."));
            } else if (Long.parseLong(original) > Long.parseLong(actual) + RecordBatch.LENGTH_PREFIX_BYTES) {
                // Kafka's default exceeds gq's by the length prefix of a batch, which is not worth a note.
                differences.add("New batches are limited to " + actual + " bytes instead of " + original
                        + ". To allow more, raise max_message_size on the brokers.");
            }
        });
        return differences;
    }
}
