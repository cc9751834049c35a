package io.gq.cli.mirror;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;

/** The ways in which a copy can cease to be a prefix of its source. */
final class Divergence {

    private Divergence() {}

    static BrokerException deleted(String topic) {
        return of("Topic " + topic + " was deleted in the source.");
    }

    static BrokerException recreated(String topic) {
        return of("Topic " + topic + " was deleted and created again in the source.");
    }

    static BrokerException truncated(TopicPartition partition, long copyEnd, long sourceEnd) {
        return of("The source has truncated " + partition + ": it ends at offset " + sourceEnd + ", and the copy at "
                + copyEnd + ".");
    }

    static BrokerException expired(TopicPartition partition, long copyEnd, long sourceStart) {
        return of("The source deleted " + range(partition, copyEnd, sourceStart)
                + " before they were copied. Use --skip-expired to continue without them.");
    }

    static String range(TopicPartition partition, long from, long to) {
        return "offsets " + from + " to " + (to - 1) + " of " + partition;
    }

    static BrokerException differs(TopicPartition partition, long offset, String how) {
        return of("The record at offset " + offset + " of " + partition + " " + how + ".");
    }

    static BrokerException of(String message) {
        return new BrokerException(ErrorCode.SOURCE_DIVERGED, message);
    }
}
