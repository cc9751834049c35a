package io.gq.broker.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import io.gq.core.tls.TlsFiles;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.gq.testing.TestCertificates;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class GrpcFrontDoorTest {

    @Test
    void shouldNameThePortWhenItIsTaken() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            String taken = f.address().toString();
            assertThatThrownBy(() -> new FrontDoorFixture("listeners.grpc.bind=" + taken).close())
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ADDRESS_IN_USE))
                    .hasMessageContaining(taken + " (listeners.grpc.bind)")
                    .hasMessageContaining("port " + f.address().port() + " is already in use");
        }
    }

    @Test
    void shouldSayWhatIsWrongWhenTheAddressIsNotThisMachines() {
        assertThatThrownBy(() -> new FrontDoorFixture("insecure=true", "listeners.grpc.bind=192.0.2.1:45678").close())
                .hasMessageContaining("an address of this machine");
        assertThatThrownBy(() ->
                        new FrontDoorFixture("insecure=true", "listeners.grpc.bind=no-such-host.invalid:45678").close())
                .hasMessageContaining("a host that resolves");
    }

    @Test
    void shouldReportHealthForTheServerAndItsService() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(f.channel());
            HealthCheckRequest broker =
                    HealthCheckRequest.newBuilder().setService("gq.v1.Broker").build();
            assertThat(health.check(broker).getStatus()).isEqualTo(ServingStatus.SERVING);
            f.door.serving(false);
            assertThat(health.check(broker).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
            assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                    .isEqualTo(ServingStatus.NOT_SERVING);
        }
    }

    @Test
    void shouldDescribeItsServicesByReflection() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            ServerReflectionResponse services = reflect(
                    f.channel(),
                    ServerReflectionRequest.newBuilder().setListServices("").build());
            assertThat(services.getListServicesResponse().getServiceList().stream()
                            .map(ServiceResponse::getName))
                    .contains("gq.v1.Broker", "grpc.health.v1.Health");
            ServerReflectionResponse file = reflect(
                    f.channel(),
                    ServerReflectionRequest.newBuilder()
                            .setFileContainingSymbol("gq.v1.Broker.Produce")
                            .build());
            assertThat(file.getFileDescriptorResponse().getFileDescriptorProtoCount())
                    .isPositive();
        }
    }

    @Test
    void shouldCloseAConnectionAboveTheLimitAndTakeOneAgainWhenAnotherIsGone() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("server.connections_max=2")) {
            ManagedChannel first = f.channel();
            hello(first);
            hello(f.channel());
            assertThatThrownBy(() -> hello(f.channel())).isInstanceOf(StatusRuntimeException.class);
            hello(first);

            first.shutdownNow();
            await().untilAsserted(() -> hello(f.channel()));
        }
    }

    @Test
    void shouldRefuseHeadersAboveTheLimit() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("server.header_bytes_max=2KB")) {
            Metadata large = new Metadata();
            large.put(Metadata.Key.of("x-large", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(4000));
            BrokerGrpc.BrokerBlockingStub stub = BrokerGrpc.newBlockingStub(f.channel())
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(large));
            assertThatThrownBy(() -> stub.hello(HelloRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void shouldRefuseWithOurErrorWhenTheAuthorizerDoesNotAllowTheMethod() throws Exception {
        Authorizer nobody = admitting(principal -> {
            throw new BrokerException(ErrorCode.UNAUTHORIZED, "not admitted");
        });
        try (FrontDoorFixture f = new FrontDoorFixture(nobody)) {
            StatusRuntimeException e = catchThrowableOfType(StatusRuntimeException.class, () -> hello(f.channel()));
            assertThat(ErrorMapping.toBrokerException(e).code()).isEqualTo(ErrorCode.UNAUTHORIZED);
            assertThat(e.getTrailers()).isNotNull();
        }
    }

    @Test
    void shouldKnowTheCallerByItsCertificateWhenTlsIsRequired(@TempDir Path dir) throws Exception {
        TestCertificates certificates = TestCertificates.make(dir, "server", "broker2", "alice");
        TlsFiles broker2 = certificates.files("broker2");
        AtomicReference<Principal> seen = new AtomicReference<>();
        Authorizer recording = admitting(seen::set);
        try (FrontDoorFixture f = new FrontDoorFixture(
                recording,
                "listeners.grpc.protocol=tls",
                "listeners.grpc.tls.cert_file=" + certificates.certFile("server"),
                "listeners.grpc.tls.key_file=" + certificates.keyFile("server"),
                "listeners.grpc.tls.ca_file=" + certificates.caFile(),
                "peer_identities=broker1,broker2")) {
            helloOverTls(f, broker2);
            assertThat(seen.get()).hasToString("broker:broker2");
            helloOverTls(f, certificates.files("alice"));
            assertThat(seen.get()).hasToString("user:alice");
            seen.set(null);
            assertThatThrownBy(() -> hello(f.channel())).isInstanceOf(StatusRuntimeException.class);
            assertThat(seen).hasNullValue();
        }
    }

    private static void hello(ManagedChannel channel) {
        BrokerGrpc.newBlockingStub(channel)
                .withDeadlineAfter(5, TimeUnit.SECONDS)
                .hello(HelloRequest.getDefaultInstance());
    }

    private static void helloOverTls(FrontDoorFixture f, TlsFiles tls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "localhost", f.address().port())
                .sslContext(TlsContexts.client(tls))
                .build();
        try {
            hello(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ServerReflectionResponse reflect(ManagedChannel channel, ServerReflectionRequest request)
            throws Exception {
        CompletableFuture<ServerReflectionResponse> answer = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse value) {
                        answer.complete(value);
                    }

                    @Override
                    public void onError(Throwable t) {
                        answer.completeExceptionally(t);
                    }

                    @Override
                    public void onCompleted() {
                        answer.completeExceptionally(new AssertionError("no answer"));
                    }
                });
        requests.onNext(request);
        ServerReflectionResponse response = answer.get(10, TimeUnit.SECONDS);
        requests.onCompleted();
        return response;
    }

    private static Authorizer admitting(Consumer<Principal> admission) {
        return new Authorizer() {
            @Override
            public boolean allows(Principal principal, Operation operation, Resource resource) {
                return true;
            }

            @Override
            public void admit(Principal principal) {
                admission.accept(principal);
            }
        };
    }
}
