package io.gq.broker.amqp;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpPeerGrpc;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Serves the links of other brokers. */
final class AmqpPeerEndpoint extends AmqpPeerGrpc.AmqpPeerImplBase {

    private final ImageHolder images;
    private final QueueHost host;

    AmqpPeerEndpoint(ImageHolder images, QueueHost host) {
        this.images = images;
        this.host = host;
    }

    @Override
    public StreamObserver<AmqpRequest> link(StreamObserver<AmqpResponse> out) {
        LinkCall call = new LinkCall(out);
        ((ServerCallStreamObserver<AmqpResponse>) out).setOnCancelHandler(call::ended);
        return call;
    }

    private final class LinkCall implements StreamObserver<AmqpRequest> {
        private final StreamObserver<AmqpResponse> out;

        /** Used only by gRPC's callbacks, which do not overlap. */
        private @Nullable HostLink link;

        private boolean closed; // guarded by this

        LinkCall(StreamObserver<AmqpResponse> out) {
            this.out = out;
        }

        @Override
        public void onNext(AmqpRequest request) {
            if (link != null) {
                host.handle(link, request);
                return;
            }
            try {
                if (!request.getHello().getClusterId().equals(images.current().clusterId())) {
                    throw new BrokerException(
                            ErrorCode.CLUSTER_MISMATCH, "The stream was opened by a broker of another cluster.");
                }
                link = host.accept(new NodeId(request.getHello().getNodeId()), this::send, this::abort);
            } catch (RuntimeException e) {
                abort(ErrorMapping.toBrokerException(e));
            }
        }

        private synchronized void send(AmqpResponse response) {
            if (!closed) {
                out.onNext(response);
            }
        }

        private synchronized void abort(BrokerException cause) {
            if (!closed) {
                closed = true;
                out.onError(ErrorMapping.toStatus(cause));
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended();
        }

        @Override
        public void onCompleted() {
            abort(new BrokerException(ErrorCode.INVALID_REQUEST, "A link ends only by being cancelled."));
            ended();
        }

        void ended() {
            if (link != null) {
                host.close(link, null);
            }
        }
    }
}
