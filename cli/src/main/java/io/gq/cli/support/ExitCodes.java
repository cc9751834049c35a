package io.gq.cli.support;

import io.gq.client.GqException;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** What the commands exit with. Stable for ever. */
public final class ExitCodes {

    public static final int OK = 0;
    public static final int ERROR = 1;
    public static final int USAGE = 2;
    public static final int NOT_FOUND = 3;
    public static final int TIMEOUT = 5;
    public static final int UNHEALTHY = 10;

    /** For the foot of each help text. */
    public static final String HELP = "Exit codes: 0 ok, 1 error, 2 usage, 3 not found, 5 timeout, 10 unhealthy.";

    private ExitCodes() {}

    public static int of(BrokerException failure) {
        if (failure.code().kind() == ErrorCode.Kind.NOT_FOUND) {
            return NOT_FOUND;
        }
        Throwable origin = failure instanceof GqException ? failure : failure.getCause();
        boolean late = origin instanceof GqException known ? known.deadlineOver() : failure.code() == ErrorCode.TIMEOUT;
        return late ? TIMEOUT : ERROR;
    }
}
