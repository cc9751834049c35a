package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.BiConsumer;

/** Adds a connection's bearer value to each call, and reports when the broker asks for a new login. */
final class BearerInterceptor implements ClientInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> LOGIN_ID =
            Metadata.Key.of("gq-login-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final String PREFIX = "Bearer ";

    private final String loginId;
    private final BiConsumer<String, GqException> onExpired;
    private volatile String header;

    /**
     * @param loginId empty unless the value will be replaced
     * @param onExpired receives the value that has expired
     */
    BearerInterceptor(String bearer, String loginId, BiConsumer<String, GqException> onExpired) {
        this.header = PREFIX + bearer;
        this.loginId = loginId;
        this.onExpired = onExpired;
    }

    String value() {
        return header.substring(PREFIX.length());
    }

    void replace(String bearer) {
        header = PREFIX + bearer;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                String sent = header;
                headers.put(AUTHORIZATION, sent);
                if (!loginId.isEmpty()) {
                    headers.put(LOGIN_ID, loginId);
                }
                super.start(watching(listener, sent), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> watching(ClientCall.Listener<R> listener, String sent) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                // A stream that the broker could not renew ends alone, and its successor has the new value.
                if (status.getCode() == Status.Code.UNAVAILABLE && sent.equals(header)) {
                    GqException reason = Errors.fromCall("call", status.asRuntimeException(trailers));
                    if (reason.code() == ErrorCode.LOGIN_EXPIRED) {
                        onExpired.accept(value(), reason);
                    }
                }
                if (status.getCode() == Status.Code.UNAUTHENTICATED && !sent.equals(header)) {
                    // Callers treat this as a broken connection, and repeat the call with the new value.
                    super.onClose(Status.UNAVAILABLE.withDescription("the previous token was revoked"), new Metadata());
                } else {
                    super.onClose(status, trailers);
                }
            }
        };
    }
}
