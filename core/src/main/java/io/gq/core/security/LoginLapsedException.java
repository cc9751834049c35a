package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** LOGIN_EXPIRED, because a JWT has reached its expiry. That is routine, so requests that are already running may finish. */
public final class LoginLapsedException extends BrokerException {

    private static final long serialVersionUID = 1L;

    public LoginLapsedException() {
        super(ErrorCode.LOGIN_EXPIRED, "The token has expired.");
    }
}
