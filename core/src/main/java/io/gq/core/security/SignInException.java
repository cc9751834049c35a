package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** A browser could not sign in. The message is meant for its user, who is not authenticated, so only {@link #detail} has the cause. */
public final class SignInException extends BrokerException {

    private static final long serialVersionUID = 1L;

    /** What the user is told. */
    public enum Reason {
        EXPIRED(ErrorCode.UNAUTHENTICATED, "The sign-in has expired, or was started elsewhere. Try again."),
        DENIED(ErrorCode.UNAUTHENTICATED, "The identity provider denied the sign-in, or it was cancelled."),
        REJECTED(ErrorCode.UNAUTHENTICATED, "The cluster does not accept this identity. The audit log has the reason."),
        FAILED(ErrorCode.UNAUTHENTICATED, "The identity provider rejected the request. The audit log has the reason."),
        MISCONFIGURED(
                ErrorCode.INVALID_CONFIG, "Single sign-on is not set up correctly. The audit log has the reason."),
        UNAVAILABLE(ErrorCode.NOT_READY, "The broker cannot reach the identity provider. Try again later.");

        private final ErrorCode code;
        private final String message;

        Reason(ErrorCode code, String message) {
            this.code = code;
            this.message = message;
        }
    }

    private final Reason reason;
    private final String detail;

    /** @param detail for the audit log; never a code, token or secret */
    public SignInException(Reason reason, String detail) {
        super(reason.code, reason.message);
        this.reason = reason;
        this.detail = detail;
    }

    public Reason reason() {
        return reason;
    }

    public String detail() {
        return detail;
    }
}
