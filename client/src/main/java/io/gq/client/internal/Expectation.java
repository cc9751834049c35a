package io.gq.client.internal;

import io.gq.core.service.Identity;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;

/** The identities that every attempt of a call names. They are attached to its method, which passes through all routing and retries. */
record Expectation(List<Identity> identities) {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of(Identity.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    /** Adds to what the method is already bound to. */
    static <Q, R> MethodDescriptor<Q, R> bind(MethodDescriptor<Q, R> method, List<Identity> identities) {
        if (identities.isEmpty()) {
            return method;
        }
        List<Identity> all = new ArrayList<>(identities);
        if (method.getSchemaDescriptor() instanceof Expectation earlier) {
            all.addAll(0, earlier.identities());
        }
        return method.toBuilder().setSchemaDescriptor(new Expectation(all)).build();
    }

    /** Returns a channel that sends what is bound to the method. */
    static Channel channel(Channel channel, MethodDescriptor<?, ?> method) {
        if (!(method.getSchemaDescriptor() instanceof Expectation expected)) {
            return channel;
        }
        Metadata headers = new Metadata();
        expected.identities().forEach(identity -> headers.put(HEADER, identity.encode()));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
