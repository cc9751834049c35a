package io.gq.broker.grpc;

import com.google.protobuf.Message;
import io.gq.broker.security.MethodTable;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.TopicName;
import io.gq.core.service.ClusterService;
import io.gq.core.service.DryRunNames;
import io.gq.core.service.MetadataStatus;
import io.gq.proto.v1.DeleteRecordsRequest;
import io.gq.proto.v1.DescribeTopicRequest;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a broker whose metadata is behind from listing too little, or from reporting something as absent. An administrative call starts after
 * a confirmation, which a listing and a dry run require. Any other call causes one only if it fails with an absence.
 */
record MetadataInterceptor(ClusterService cluster) implements ServerInterceptor {

    /** Services and methods, as prefixes. */
    private static final List<String> ADMINISTRATIVE = List.of(
            "gq.v1.Admin/",
            "gq.v1.Security/",
            "gq.v1.Issuers/",
            "gq.v1.Routes/",
            "gq.v1.Exchanges/",
            "gq.v1.Moves/",
            "gq.v1.Queues/Create",
            "gq.v1.Queues/Alter",
            "gq.v1.Queues/Delete");

    private static final String LIST_QUEUES = "gq.v1.Queues/List";

    /** Operators need these while the controller has no quorum, so they do not wait for it. */
    private static final Set<String> DIAGNOSTIC =
            Set.of("gq.v1.Admin/DescribeCluster", "gq.v1.Admin/RecoverPartition", "gq.v1.Admin/VerifyPartition");

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = DryRunNames.real(call.getMethodDescriptor().getFullMethodName());
        if (MethodTable.access(method).orElse(null) == MethodTable.Access.BROKER) {
            return next.startCall(call, headers);
        }
        if (method.equals(LIST_QUEUES)
                || (!DIAGNOSTIC.contains(method) && ADMINISTRATIVE.stream().anyMatch(method::startsWith))) {
            return new ConfirmedFirst<>(call, method, cluster.confirmMetadata()).start(next, headers);
        }
        return next.startCall(new ConfirmedIfAbsent<>(call, cluster), headers);
    }

    /** A preview never reaches the controller, without which the real request would fail. Deleting records does not need it. */
    private static boolean previewsMetadata(Object request) {
        return request instanceof Message message
                && !(request instanceof DeleteRecordsRequest)
                && DryRunMethods.isDry(message);
    }

    private static boolean isAbsence(Status status, Metadata trailers) {
        return status.getCode() == Status.Code.NOT_FOUND
                && MetadataStatus.isAbsence(
                        ErrorMapping.fromStatus(status, trailers).code());
    }

    /** Delays the call by not requesting its message. */
    private static final class ConfirmedFirst<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final String method;
        private final CompletableFuture<MetadataStatus> confirmation;
        private volatile boolean absenceAllowed;
        private volatile boolean rejected;

        ConfirmedFirst(ServerCall<Q, A> call, String method, CompletableFuture<MetadataStatus> confirmation) {
            super(call);
            this.method = method;
            this.confirmation = confirmation;
        }

        ServerCall.Listener<Q> start(ServerCallHandler<Q, A> handler, Metadata headers) {
            return new SimpleForwardingServerCallListener<>(handler.startCall(this, headers)) {
                @Override
                public void onMessage(Q request) {
                    received(request);
                    super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    if (rejected) {
                        SessionCall.fail(ConfirmedFirst.this.delegate(), MetadataStatus.unconfirmed());
                    } else {
                        super.onHalfClose();
                    }
                }
            };
        }

        private MetadataStatus metadata() {
            return confirmation.getNow(MetadataStatus.REPLAYING);
        }

        private void received(Q request) {
            MetadataStatus status = metadata();
            // Diagnostic tools look for the coordinator's topic, which a cluster without groups lacks.
            absenceAllowed = status.confirmed()
                    || (request instanceof DescribeTopicRequest topic && TopicName.isInternal(topic.getName()));
            rejected = !status.confirmed()
                    && (UnconfirmedListings.rejects(method, request, status) || previewsMetadata(request));
        }

        @Override
        public void sendMessage(A response) {
            if (metadata().confirmed()) {
                super.sendMessage(response);
            } else if (UnconfirmedListings.foundNothing(response)) {
                rejected = true;
            } else {
                super.sendMessage(UnconfirmedListings.marked(response));
            }
        }

        @Override
        public void request(int messages) {
            Completions.whenDone(confirmation, (status, failure) -> super.request(messages));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (rejected || (!absenceAllowed && isAbsence(status, trailers))) {
                SessionCall.fail(delegate(), MetadataStatus.unconfirmed());
            } else {
                super.close(status, trailers);
            }
        }
    }

    private static final class ConfirmedIfAbsent<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final ClusterService cluster;
        private final long startVersion;

        ConfirmedIfAbsent(ServerCall<Q, A> call, ClusterService cluster) {
            super(call);
            this.cluster = cluster;
            this.startVersion = cluster.metadataVersion();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isAbsence(status, trailers)) {
                super.close(status, trailers);
                return;
            }
            Completions.whenDone(cluster.confirmMetadata(), (metadata, failure) -> {
                if (metadata == MetadataStatus.CURRENT && cluster.metadataVersion() == startVersion) {
                    super.close(status, trailers);
                } else {
                    SessionCall.fail(delegate(), MetadataStatus.unconfirmed());
                }
            });
        }
    }
}
