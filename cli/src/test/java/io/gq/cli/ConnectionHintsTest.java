package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.fake.FakeCluster;
import io.gq.testing.TestCertificates;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ConnectionHintsTest {

    private static final String LIST = "list-topics --timeout 1s -o json --bootstrap";

    private final AdminRuns admin = new AdminRuns();

    @Test
    void shouldNameTheOptionForEachMistakeWithTls(@TempDir Path dir) throws Exception {
        TestCertificates ours = TestCertificates.make(Files.createDirectory(dir.resolve("ours")), "broker");
        TestCertificates foreign = TestCertificates.make(Files.createDirectory(dir.resolve("foreign")), "alice");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(GrpcSslContexts.forServer(
                                ours.certFile("broker").toFile(),
                                ours.keyFile("broker").toFile())
                        .trustManager(ours.caFile().toFile())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build())
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        try (FakeCluster plaintext = FakeCluster.start(1)) {
            assertThat(admin.run(LIST, address)).contains("--tls-ca FILE (GQ_TLS_CA)");
            assertThat(admin.run(LIST, address, "--tls-ca", foreign.caFile()))
                    .contains("--tls-ca (GQ_TLS_CA) must name the CA");
            assertThat(admin.run(LIST, address, "--tls-ca", ours.caFile())).contains("--tls-cert and --tls-key");
            assertThat(admin.run(LIST, plaintext.bootstrap(), "--tls-ca", ours.caFile()))
                    .contains("omit --tls-ca");
        } finally {
            server.shutdownNow().awaitTermination();
        }
        assertThat(admin.run(LIST, address)).contains("--bootstrap (GQ_BOOTSTRAP)");
    }
}
