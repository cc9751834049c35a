package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Why a broker could not be greeted, in words that a person can act upon. */
final class Unreachable {

    private Unreachable() {}

    /** @param tls whether the client talks TLS */
    static GqException reason(BrokerAddress address, boolean tls, Throwable failure) {
        GqException told = Errors.fromCall("connect to " + address, failure);
        boolean silent = switch (told.code()) {
            case BROKER_UNAVAILABLE, TIMEOUT, OUTCOME_UNKNOWN, INTERNAL -> true;
            default -> false; // the broker answered, and said why it refuses
        };
        if (!silent) {
            return told;
        }
        String why = words(address, tls, Errors.unwrap(failure)).orElse(String.valueOf(told.getMessage()));
        return new GqException(ErrorCode.BROKER_UNAVAILABLE, why, told);
    }

    private static Optional<String> words(BrokerAddress address, boolean tls, Throwable failure) {
        String where = "connect to " + address + ": ";
        boolean refusedTls = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return Optional.of(where + "the host name does not resolve");
            } else if (cause instanceof NoRouteToHostException) {
                return Optional.of(where + "no route to the host");
            } else if (cause instanceof ConnectException) {
                boolean refused = String.valueOf(cause.getMessage()).contains("refused");
                return Optional.of(where + (refused ? "connection refused" : "no response"));
            } else if (cause instanceof NotSslRecordException) {
                return Optional.of(where + "the client uses TLS, but the listener is plaintext");
            } else if (cause instanceof CertificateException rejected) {
                return Optional.of(where + "the broker's certificate " + fault(rejected));
            } else if (cause instanceof Http2Exception
                    || String.valueOf(cause.getMessage())
                            .matches("(?is).*(ALPN negotiation|no_application_protocol).*")) {
                return Optional.of(where + "the listener does not speak gRPC; this may be an HTTP port");
            }
            refusedTls |= cause instanceof SSLException;
        }
        Status.Code code = Status.fromThrowable(failure).getCode();
        if (code == Status.Code.DEADLINE_EXCEEDED) {
            return Optional.of(where + "timed out");
        }
        if (code != Status.Code.UNAVAILABLE) {
            return Optional.empty();
        }
        if (refusedTls) {
            return Optional.of(where + "the TLS handshake failed (" + alert(failure)
                    + "); check whether the listener requires a client certificate from its CA");
        }
        return Optional.of(
                where + "the broker closed the connection" + (tls ? "" : "; check whether the listener requires TLS"));
    }

    private static String fault(CertificateException rejected) {
        String fault = "was rejected: " + rejected.getMessage();
        for (Throwable cause = rejected; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "is not valid at this time (" + cause.getMessage() + ")";
            } else if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
                fault = "is not signed by a CA that the client trusts";
            }
        }
        return fault;
    }

    /** OpenSSL's messages have the form {@code error:CODE:LIBRARY:FUNCTION:REASON}. */
    private static String alert(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage()).replaceFirst("^error:.*:", "");
    }
}
