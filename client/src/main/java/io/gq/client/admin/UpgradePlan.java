package io.gq.client.admin;

import io.gq.client.GqException;
import java.util.List;
import java.util.Optional;

/**
 * The status of a cluster upgrade.
 *
 * @param featureLevel the cluster's current feature level
 * @param knownLevel the highest level that any broker supports, which finalizing would enable
 * @param brokers the brokers that must support that level
 * @param refusal why the upgrade cannot be finalized, naming the blocking brokers; otherwise empty
 */
public record UpgradePlan(
        int featureLevel, int knownLevel, List<BrokerVersion> brokers, Optional<GqException> refusal) {

    public UpgradePlan {
        brokers = List.copyOf(brokers);
    }

    /**
     * The version reported by a broker.
     *
     * @param version its gq version, or empty if unknown
     * @param featureLevel the highest feature level it supports, or 0 if unknown
     */
    public record BrokerVersion(int node, String version, int featureLevel) {}

    /** Returns true if the cluster is already at the highest level that its brokers support. */
    public boolean finalized() {
        return featureLevel >= knownLevel;
    }
}
