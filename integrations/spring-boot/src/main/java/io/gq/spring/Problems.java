package io.gq.spring;

import io.gq.client.GqException;
import java.security.cert.CertificateException;

/** Describes a failed call for an operator, with the properties that can cause it. */
final class Problems {

    private Problems() {}

    static String describe(Throwable failure) {
        if (!(failure instanceof GqException call)) {
            return failure.toString();
        }
        if (Failures.chain(call).stream().anyMatch(CertificateException.class::isInstance)) {
            return "The broker's certificate is not trusted: " + call.getMessage()
                    + " (check gq.tls.ca, and that the certificate is valid for the broker's host name)";
        }
        String hint = switch (call.code()) {
            case BROKER_UNAVAILABLE -> "check that the brokers are running, and gq.bootstrap and gq.tls";
            case UNAUTHENTICATED -> "check gq.token, gq.token-file, gq.oauth, or gq.user and its password";
            case LOGIN_EXPIRED -> "check that gq.token-file or the provider in gq.oauth supplies a valid token";
            default -> call.hint();
        };
        return call.code() + ": " + call.getMessage() + (hint.isEmpty() ? "" : " (" + hint + ")");
    }
}
