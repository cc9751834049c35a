package io.gq.broker.config;

import java.time.Duration;

/**
 * What the controller's leader does without an operator.
 *
 * @param rereplicateAfter how long a broker may be down before its replicas and vote move to others; zero for never
 */
public record ScalingConfig(boolean rebalanceOnJoin, Duration rereplicateAfter) {

    public ScalingConfig {
        new Checks("scaling.")
                .range("rereplicate_after", rereplicateAfter, "0s", "365d")
                .done();
    }
}
