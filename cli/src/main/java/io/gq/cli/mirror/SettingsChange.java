package io.gq.cli.mirror;

import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.core.ErrorCode;
import io.gq.core.service.TieringSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * How a copy is to be created or altered.
 *
 * @param topic has only the settings to write
 */
record SettingsChange(NewTopic topic, List<String> unset, CopySettings settings) {

    boolean isEmpty() {
        return topic.config().isEmpty() && unset.isEmpty();
    }

    /**
     * Returns this change, and then those to try while the brokers reject the settings. They leave out what the source has and this cluster
     * may lack: a higher batch limit, an object store, or both. What {@code --config} sets is never left out.
     */
    List<SettingsChange> attempts() {
        List<SettingsChange> attempts = new ArrayList<>(List.of(this));
        if (isFromSource(CopySettings.MESSAGE_SIZE)) {
            attempts.add(withBrokersBatchLimit());
        }
        if (TieringSettings.ALL.stream().anyMatch(this::isFromSource)
                && !TieringSettings.isTiered(settings.overrides().config())) {
            attempts.addAll(
                    attempts.stream().map(SettingsChange::withoutTiering).toList());
        }
        return attempts;
    }

    private boolean isFromSource(String key) {
        return topic.config().containsKey(key) && !settings.overrides().config().containsKey(key);
    }

    private SettingsChange withoutTiering() {
        Map<String, String> config = new HashMap<>(topic.config());
        config.keySet().removeIf(key -> TieringSettings.ALL.contains(key) && isFromSource(key));
        return new SettingsChange(
                new NewTopic(topic.name(), topic.partitions(), topic.replicas(), config), unset, settings);
    }

    private SettingsChange withBrokersBatchLimit() {
        Map<String, String> config = new HashMap<>(topic.config());
        config.remove(CopySettings.MESSAGE_SIZE);
        List<String> removed = new ArrayList<>(unset);
        removed.add(CopySettings.MESSAGE_SIZE);
        return new SettingsChange(
                new NewTopic(topic.name(), topic.partitions(), topic.replicas(), config), removed, settings);
    }

    /** Makes the call with each of the {@link #attempts}, until the brokers accept the settings. */
    <T> T apply(Function<SettingsChange, T> call) {
        Iterator<SettingsChange> attempts = attempts().iterator();
        while (true) {
            try {
                return call.apply(attempts.next());
            } catch (GqException e) {
                if (e.code() != ErrorCode.INVALID_CONFIG || !attempts.hasNext()) {
                    throw e;
                }
            }
        }
    }
}
