package io.gq.controller.membership;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.proto.v1.BrokerRun;
import io.gq.proto.v1.RaiseFeatureLevel;
import java.util.Optional;
import java.util.TreeMap;

/** What all brokers of the cluster understand: grows when all have said that they know more, and never shrinks. */
public final class FeatureLevels {

    private FeatureLevels() {}

    /**
     * Raises the cluster's level. Whoever asks has heard from each broker that it knows the level; a broker that started anew since may be
     * another version, so the command names the runs that were heard.
     */
    public static Decision raise(ClusterImage image, RaiseFeatureLevel command, long timestampMs) {
        if (command.getFeatureLevel() <= image.featureLevel()) {
            return Decision.accepted(image);
        }
        TreeMap<Integer, Long> said = new TreeMap<>();
        for (BrokerRun run : command.getBrokersList()) {
            said.put(run.getNodeId(), run.getProcessEpoch());
        }
        TreeMap<Integer, Long> registered = new TreeMap<>();
        for (BrokerImage broker : image.brokers()) {
            registered.put(broker.node().value(), broker.processEpoch());
        }
        if (!said.equals(registered)) {
            return Decision.refused(
                    image,
                    ErrorCode.UPGRADE_UNFINISHED,
                    "a broker started while feature level " + command.getFeatureLevel()
                            + " was being finalized (checked: " + said + ", now registered: " + registered
                            + "); try again");
        }
        return Decision.accepted(image.change(timestampMs)
                .featureLevel(command.getFeatureLevel())
                .build());
    }

    /**
     * Why a broker of another version cannot be in the cluster; empty where it can.
     *
     * @param levelKnown the highest it knows; 0, as the first release tells, is the first
     */
    public static Optional<String> refusal(int node, int levelKnown, int clusterLevel) {
        int known = Math.max(Feature.LEVEL_FIRST, levelKnown);
        return known >= clusterLevel
                ? Optional.empty()
                : Optional.of("broker " + node + " supports feature levels up to " + known
                        + ", but the cluster was finalized at level " + clusterLevel
                        + " and cannot be downgraded; start a newer gq on this node");
    }
}
