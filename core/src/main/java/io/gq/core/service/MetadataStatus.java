package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Set;

/** The result of {@link ClusterService#confirmMetadata}. */
public enum MetadataStatus {
    /** The broker already had every acknowledged change. */
    CURRENT,
    /** The broker has every acknowledged change, but lacked some when the confirmation started. */
    CAUGHT_UP,
    /**
     * The controller did not respond, and most of its voters are down or unreachable. The broker still reaches a majority of some partition, so
     * clients may depend on it. It lacks what may have changed since the controller last responded.
     */
    LAST_KNOWN,
    /** The controller did not respond, and another broker is the better choice: this one should reach it, or has no partition to serve. */
    CUT_OFF,
    /** The controller has not responded since the broker started, so the broker may still be replaying old changes. */
    REPLAYING;

    private static final Set<ErrorCode> ABSENCES = Set.of(
            ErrorCode.UNKNOWN_TOPIC,
            ErrorCode.UNKNOWN_TOPIC_ID,
            ErrorCode.UNKNOWN_PARTITION,
            ErrorCode.UNKNOWN_BROKER,
            ErrorCode.UNKNOWN_QUEUE,
            ErrorCode.UNKNOWN_ROUTE,
            ErrorCode.UNKNOWN_USER,
            ErrorCode.UNKNOWN_TOKEN,
            ErrorCode.UNKNOWN_TENANT,
            ErrorCode.UNKNOWN_ISSUER);

    public boolean confirmed() {
        return this == CURRENT || this == CAUGHT_UP;
    }

    /** @throws BrokerException NOT_READY unless the status is a confirmed one */
    public void requireConfirmed() {
        if (!confirmed()) {
            throw unconfirmed();
        }
    }

    /** Whether the error reports that the metadata lacks something, which is final only if the metadata is confirmed. */
    public static boolean isAbsence(ErrorCode code) {
        return ABSENCES.contains(code);
    }

    /** The retriable error that replaces an absence or a listing. */
    public static BrokerException unconfirmed() {
        return new BrokerException(
                ErrorCode.NOT_READY,
                "This broker has not confirmed its metadata with the controller, so it cannot tell what exists."
                        + " Retry, or use another broker.");
    }
}
