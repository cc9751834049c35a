package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the settings of running brokers. Any broker serves the whole cluster, and no quorum is needed. A change is held in
 * memory and lasts until its broker restarts. Implementations are thread-safe and do not block, and every call is safe to retry.
 */
public interface ConfigService {

    /** The {@link Setting#origin} of a value that was changed at run time. */
    String RUNTIME_ORIGIN = "set-config";

    /**
     * Returns all settings of each broker, ordered by node id. Fails with UNKNOWN_BROKER.
     *
     * @param nodes empty for all brokers
     */
    CompletableFuture<List<BrokerSettings>> describe(Principal principal, Set<NodeId> nodes);

    /**
     * Validates a change on each broker and then applies it. If any broker rejects it, nothing changes and the call fails with
     * INVALID_CONFIG or RESTART_REQUIRED. An unreachable broker does not stop the others; its result carries the error.
     *
     * @param nodes empty for all brokers
     * @return the settings that the change names, with their new values
     */
    CompletableFuture<List<BrokerSettings>> alter(Principal principal, Set<NodeId> nodes, Change change);

    /** @param reset the keys to return to their startup values */
    record Change(Map<String, String> set, Set<String> reset, boolean validateOnly) {}

    /** @param error why the broker did not respond, in which case there are no settings */
    record BrokerSettings(
            NodeId node, List<Setting> settings, @Nullable BrokerException error) {}

    /**
     * @param value the value in effect, or {@code (hidden)} for a secret
     * @param origin {@code default}, a file and line, an environment variable, a flag or {@link #RUNTIME_ORIGIN}
     * @param startupValue the value that a reset restores
     */
    record Setting(String key, String value, String origin, String startupValue, boolean needsRestart) {}
}
