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
import java.util.function.Consumer;

/** Adds a connection's bearer value to each call, and reports when the broker asks for a new login. */
final class BearerInterceptor implements ClientInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final String header;
    private final Consumer<GqException> onExpired;

    BearerInterceptor(String bearer, Consumer<GqException> onExpired) {
        this.header = "Bearer " + bearer;
        this.onExpired = onExpired;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                headers.put(AUTHORIZATION, header);
                super.start(watching(listener), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> watching(ClientCall.Listener<R> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.UNAVAILABLE) {
                    GqException reason = Errors.fromCall("call", status.asRuntimeException(trailers));
                    if (reason.code() == ErrorCode.LOGIN_EXPIRED) {
                        onExpired.accept(reason);
                    }
                }
                super.onClose(status, trailers);
            }
        };
    }
}
