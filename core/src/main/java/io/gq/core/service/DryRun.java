package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** How a dry run ends when it reaches its first change. */
public final class DryRun {

    private DryRun() {}

    public static BrokerException passed() {
        return new BrokerException(ErrorCode.DRY_RUN_PASSED, "The request is valid, and nothing was changed.");
    }
}
