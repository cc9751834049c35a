package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.core.service.ConfigService;
import io.gq.proto.v1.NodeSettings;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one broker.
 *
 * @param error why the broker did not respond, in which case there are no settings
 */
public record BrokerSettings(int node, List<Setting> settings, Optional<GqException> error) {

    public BrokerSettings {
        settings = List.copyOf(settings);
    }

    /**
     * One setting.
     *
     * @param value the value in effect, or {@code (hidden)} for a secret
     * @param origin {@code default}, a file and line, an environment variable, a flag, or {@code set-config}
     * @param startupValue the value that a reset restores
     */
    public record Setting(String key, String value, String origin, String startupValue, boolean needsRestart) {

        /** Returns true if the value was set at run time, and will be lost when the broker restarts. */
        public boolean overridden() {
            return origin.equals(ConfigService.RUNTIME_ORIGIN);
        }
    }

    static BrokerSettings of(NodeSettings node) {
        return new BrokerSettings(
                node.getNodeId(),
                node.getSettingsList().stream()
                        .map(s -> new Setting(
                                s.getKey(), s.getValue(), s.getOrigin(), s.getStartupValue(), s.getNeedsRestart()))
                        .toList(),
                node.hasError() ? Optional.of(Errors.fromWire(node.getError())) : Optional.empty());
    }
}
