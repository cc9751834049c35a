package io.gq.broker.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** Whether a service makes changes. A second instance in mode DRY serves dry runs, so that they pass through the checks of the real call. */
public enum RunMode {
    REAL,
    DRY;

    /**
     * Marks the point between a request's last check and its first effect.
     *
     * @throws BrokerException DRY_RUN_PASSED in a dry run
     */
    public void beforeChange() {
        if (this == DRY) {
            throw passed();
        }
    }

    static BrokerException passed() {
        return new BrokerException(ErrorCode.DRY_RUN_PASSED, "The request is valid, and nothing was changed.");
    }
}
