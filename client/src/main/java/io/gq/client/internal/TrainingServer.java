package io.gq.client.internal;

import com.google.protobuf.ByteString;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AllocateProducerIdResponse;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.BrokerInfo;
import io.gq.proto.v1.CreateTopicResponse;
import io.gq.proto.v1.DescribeClusterResponse;
import io.gq.proto.v1.DescribeTopicResponse;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.HelloResponse;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.ListTopicsResponse;
import io.gq.proto.v1.MetadataResponse;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.TopicInfo;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.function.Function;

/** Returns fixed responses on a loopback port, so that the CLI can record its class archive without a cluster. */
public final class TrainingServer implements AutoCloseable {

    private static final String HOST = "127.0.0.1";
    private static final String CLUSTER = "training";
    private static final TopicInfo TOPIC = TopicInfo.newBuilder()
            .setName("logs")
            .setId(ByteString.copyFromUtf8("0123456789abcdef"))
            .putConfig("retention_ms", "1000")
            .addPartitions(PartitionInfo.newBuilder()
                    .setLeader(1)
                    .setLeaderTerm(1)
                    .addReplicas(1)
                    .setGroupId(new UUID(0, 1).toString()))
            .build();

    private final Server server;

    public TrainingServer() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], 0))
                .directExecutor()
                .addService(broker())
                .addService(admin())
                .addService(queues())
                .build()
                .start();
    }

    public String address() {
        return HOST + ":" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private ServerServiceDefinition broker() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(BrokerGrpc.SERVICE_NAME);
        respond(
                service,
                BrokerGrpc.getHelloMethod(),
                request -> HelloResponse.newBuilder()
                        .setClusterId(CLUSTER)
                        .setNodeId(1)
                        .setApiVersionMax(Integer.MAX_VALUE)
                        .build());
        respond(
                service,
                BrokerGrpc.getMetadataMethod(),
                request -> MetadataResponse.newBuilder()
                        .setClusterId(CLUSTER)
                        .setImageVersion(1)
                        .addBrokers(self())
                        .addTopics(TOPIC)
                        .build());
        respond(
                service,
                BrokerGrpc.getAllocateProducerIdMethod(),
                request ->
                        AllocateProducerIdResponse.newBuilder().setProducerId(1).build());
        respond(
                service,
                BrokerGrpc.getProduceMethod(),
                request -> ProduceResponse.newBuilder()
                        .setCorrelationId(request.getCorrelationId())
                        .build());
        return service.build();
    }

    private ServerServiceDefinition admin() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(AdminGrpc.SERVICE_NAME);
        respond(
                service,
                AdminGrpc.getCreateTopicMethod(),
                request -> CreateTopicResponse.newBuilder().setTopic(TOPIC).build());
        respond(
                service,
                AdminGrpc.getListTopicsMethod(),
                request -> ListTopicsResponse.newBuilder().addTopics(TOPIC).build());
        respond(
                service,
                AdminGrpc.getDescribeTopicMethod(),
                request -> DescribeTopicResponse.newBuilder().setTopic(TOPIC).build());
        respond(
                service,
                AdminGrpc.getDescribeClusterMethod(),
                request -> DescribeClusterResponse.newBuilder()
                        .setClusterId(CLUSTER)
                        .setControllerId(1)
                        .addBrokers(self())
                        .build());
        return service.build();
    }

    private BrokerInfo self() {
        return BrokerInfo.newBuilder()
                .setNodeId(1)
                .setAlive(true)
                .setEndpoint(Endpoint.newBuilder().setHost(HOST).setPort(server.getPort()))
                .build();
    }

    private static ServerServiceDefinition queues() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(QueuesGrpc.SERVICE_NAME);
        respond(service, QueuesGrpc.getListMethod(), request -> ListQueuesResponse.getDefaultInstance());
        return service.build();
    }

    /** A unary call is a stream of one request, so one kind of handler serves both. */
    private static <Q, R> void respond(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method, Function<Q, R> response) {
        service.addMethod(method, ServerCalls.asyncBidiStreamingCall(out -> new StreamObserver<Q>() {
            @Override
            public void onNext(Q request) {
                out.onNext(response.apply(request));
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                out.onCompleted();
            }
        }));
    }
}
