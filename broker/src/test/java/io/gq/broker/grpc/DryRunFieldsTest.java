package io.gq.broker.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterConfigRequest;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.ConfigResponse;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.CreateTopicResponse;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadResponse;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DryRunFieldsTest {

    private final List<String> served = new CopyOnWriteArrayList<>();

    @Test
    void shouldKeepDryRunsFromRealEndpointsThatIgnoreTheField() throws Exception {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        new DryRunMethods(careless("dry")).serveWith(careless("real")).forEach(builder::addService);
        Server server = builder.build().start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try {
            for (boolean dry : List.of(true, false)) {
                served.clear();

                var topic = AdminGrpc.newBlockingStub(channel)
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setValidateOnly(dry)
                                .build());
                var letters = QueuesGrpc.newBlockingStub(channel)
                        .discard(ResolveDeadLettersRequest.newBuilder()
                                .setDryRun(dry)
                                .build());
                var settings = ConfigGrpc.newBlockingStub(channel)
                        .alter(AlterConfigRequest.newBuilder()
                                .setChange(ConfigChange.newBuilder().setValidateOnly(dry))
                                .build());

                assertThat(served)
                        .hasSameSizeAs(List.of(topic, letters, settings))
                        .containsOnly(dry ? "dry" : "real");
            }
            served.clear();
            var unused = LoadsGrpc.newBlockingStub(channel).validate(ValidateLoadRequest.getDefaultInstance());
            assertThat(served).containsExactly("dry");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void shouldNotStartIfAMethodWithTheFieldHasNoDryEndpoint() {
        assertThatThrownBy(() -> new DryRunMethods(List.of()).serveWith(careless("real")))
                .hasMessageContaining("gq.v1.Admin/", "no unary endpoint");
    }

    private List<BindableService> careless(String name) {
        return List.of(
                new AdminGrpc.AdminImplBase() {
                    @Override
                    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> out) {
                        respond(name, out, CreateTopicResponse.getDefaultInstance());
                    }
                },
                new QueuesGrpc.QueuesImplBase() {
                    @Override
                    public void discard(
                            ResolveDeadLettersRequest request, StreamObserver<ResolveDeadLettersResponse> out) {
                        respond(name, out, ResolveDeadLettersResponse.getDefaultInstance());
                    }
                },
                new ConfigGrpc.ConfigImplBase() {
                    @Override
                    public void alter(AlterConfigRequest request, StreamObserver<ConfigResponse> out) {
                        respond(name, out, ConfigResponse.getDefaultInstance());
                    }
                },
                new LoadsGrpc.LoadsImplBase() {
                    @Override
                    public void validate(ValidateLoadRequest request, StreamObserver<ValidateLoadResponse> out) {
                        respond(name, out, ValidateLoadResponse.getDefaultInstance());
                    }
                });
    }

    private <R> void respond(String name, StreamObserver<R> out, R response) {
        served.add(name);
        out.onNext(response);
        out.onCompleted();
    }
}
