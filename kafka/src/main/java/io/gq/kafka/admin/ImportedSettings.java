package io.gq.kafka.admin;

import io.gq.core.service.TieringSettings;
import io.gq.core.service.TopicService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * The settings of a topic in another cluster, translated to gq. Values that the topic inherits are included, because the
 * two clusters may have different defaults.
 *
 * @param notes one sentence for each setting that was changed, or that was set and has no equivalent
 */
public record ImportedSettings(Map<String, String> values, List<String> notes) {

    private static final String MESSAGE_SIZE = "max_message_size";
    private static final Set<String> SIZES = Set.of(MESSAGE_SIZE, "segment_bytes");

    /** The upper limit is a setting of the brokers, so only they can apply it. */
    private static final long MESSAGE_BYTES_MIN = 1 << 10;

    public static ImportedSettings of(Config source) {
        ImportedSettings settings = new ImportedSettings(new TreeMap<>(), new ArrayList<>());
        ConfigEntry remote = source.get("remote.storage.enable");
        boolean tiered = remote != null && Boolean.parseBoolean(remote.value());
        source.entries().stream()
                .filter(entry -> entry.value() != null)
                .sorted(Comparator.comparing(ConfigEntry::name))
                .forEach(entry -> settings.add(entry, tiered));
        // This spelling works at every feature level.
        if (TopicSettings.NO_CLEANUP.equals(settings.values.get("cleanup_policy"))) {
            settings.values.putAll(Map.of("cleanup_policy", "delete", "retention_ms", "-1", "retention_bytes", "-1"));
            settings.notes.add("The empty cleanup.policy becomes cleanup_policy=delete with unlimited retention.");
        }
        return settings;
    }

    private void add(ConfigEntry entry, boolean tiered) {
        String setting = entry.name() + "=" + entry.value();
        try {
            TopicSettings.toGq(Map.of(entry.name(), entry.value())).forEach((key, value) -> {
                if (!tiered && TieringSettings.ALL.contains(key)) {
                    return; // they have no effect in the source, and older brokers would reject them
                }
                if (!key.startsWith(TopicService.KAFKA_SETTING_PREFIX)) {
                    String copied = key.equals(MESSAGE_SIZE)
                            ? Long.toString(Math.max(MESSAGE_BYTES_MIN, Long.parseLong(value)))
                            : value;
                    values.put(key, copied);
                    if (SIZES.contains(key) && !copied.equals(entry.value())) {
                        notes.add(setting + " is outside gq's range and becomes " + key + "=" + copied + ".");
                    }
                } else if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                    notes.add(setting + " is not copied, because it has no effect in gq.");
                }
            });
        } catch (InvalidConfigurationException e) {
            if (!entry.isDefault()) {
                notes.add(setting + " is not copied, because gq does not support it.");
            }
        }
    }
}
