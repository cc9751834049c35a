package io.gq.controller.topic;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.TopicName;
import io.gq.core.route.Route;
import java.util.Map;

/** What cannot be combined with log compaction. Each check throws a {@link BrokerException}. */
public final class CompactionRules {

    private CompactionRules() {}

    /** @param settings all that the topic sets after the change */
    public static void checkTopic(ClusterImage image, String topic, Map<String, String> settings) {
        TopicConfig config = TopicConfig.inForce(settings, TopicConfig.DEFAULTS);
        Cleanup cleanup = config.cleanup();
        if (cleanup.compactionLagMsMax() != TopicConfig.UNLIMITED
                && cleanup.compactionLagMsMax() < cleanup.compactionLagMsMin()) {
            throw invalid("max_compaction_lag_ms: " + cleanup.compactionLagMsMax()
                    + " (expected: -1, or at least min_compaction_lag_ms: " + cleanup.compactionLagMsMin() + ")");
        }
        if (!cleanup.compacts()) {
            if (!cleanup.deletes() && image.featureLevel() < Feature.NO_CLEANUP.level()) {
                throw invalid("A topic without a cleanup policy needs feature level " + Feature.NO_CLEANUP.level()
                        + "; run gq-admin finalize-upgrade once every broker is upgraded, or use unlimited retention.");
            }
            return;
        }
        if (image.featureLevel() < Feature.COMPACTION.level()) {
            throw invalid("Log compaction needs feature level " + Feature.COMPACTION.level()
                    + "; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        if (config.deduplicationEnabled()) {
            throw invalid("Topic '" + topic + "' cannot be both compacted and deduplicated, because a key could not"
                    + " return to an earlier value. Turn one of them off.");
        }
        for (Route route : image.routes()) {
            if (route.definition().deadLetterTopic().equals(topic)) {
                throw invalid("Topic '" + topic + "' cannot be compacted, because it stores the dead letters of route '"
                        + route.name() + "'.");
            }
        }
        for (TopicImage source : image.topics()) {
            for (QueueImage queue : source.queues()) {
                if (queue.policy().deadLetterTopic().equals(topic)) {
                    throw invalid(
                            "Topic '" + topic + "' cannot be compacted, because it stores the dead letters of queue '"
                                    + queue.name() + "'.");
                }
            }
        }
    }

    /** A dead-letter topic must not be compacted. If it is missing, brokers must be allowed to create it. */
    public static void checkDeadLetterTopic(ClusterImage image, String topic) {
        if (image.topic(topic).isEmpty()) {
            TopicName.checkAutoCreation(topic);
        }
        boolean compacted = image.topic(topic)
                .map(found -> TopicConfig.inForce(found.config(), TopicConfig.DEFAULTS))
                .filter(config -> config.cleanup().compacts())
                .isPresent();
        if (compacted) {
            throw invalid("Topic '" + topic + "' is compacted and would lose dead letters that share a key."
                    + " Choose another dead-letter topic.");
        }
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_CONFIG, message);
    }
}
