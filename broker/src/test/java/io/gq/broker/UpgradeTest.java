package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.LocalDisk;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.BrokerVersion;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.FinalizeUpgradeResponse;
import io.gq.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the first feature level whose brokers all run this version, in this process. */
@Timeout(120)
@Tag("slow")
class UpgradeTest {

    private static final String CLUSTER = "0b7c1f5e-6a57-4c1e-9a44-5d5a0e1d7a11";
    private static final FinalizeUpgradeRequest FINALIZE = FinalizeUpgradeRequest.getDefaultInstance();
    private static final FinalizeUpgradeRequest PLAN =
            FINALIZE.toBuilder().setValidateOnly(true).build();

    private final int[] ports = {0, Ports.free(), Ports.free(), Ports.free()};

    @Test
    void shouldFinalizeOnceEveryBrokerIsHeardAndMarkEveryDirectory(@TempDir Path dir) throws Exception {
        foundAtFirstLevel(dir);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", ports[2])
                .usePlaintext()
                .build();
        try (Broker one = new Broker(config(dir, 1));
                Broker two = new Broker(config(dir, 2));
                Broker three = new Broker(config(dir, 3))) {
            one.start();
            two.start();
            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> assertThat(plan(channel).getError().getMessage())
                            .contains("broker 3 is unreachable")
                            .doesNotContain("broker 1", "broker 2"));
            assertThatThrownBy(() -> admin(channel).finalizeUpgrade(FINALIZE))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("broker 3 is unreachable");
            assertThat(marks(dir)).containsOnly("gq-data-directory 1");

            three.start();
            await().atMost(Duration.ofSeconds(60)).until(() -> !plan(channel).hasError());
            assertThat(plan(channel).getBrokersList())
                    .extracting(BrokerVersion::getNodeId, BrokerVersion::getFeatureLevel)
                    .containsExactly(level(1), level(2), level(3));
            assertThat(marks(dir)).containsOnly("gq-data-directory 1");

            assertThat(admin(channel).finalizeUpgrade(FINALIZE).getFeatureLevel())
                    .isEqualTo(Feature.LEVEL_KNOWN);
            assertThat(marks(dir)).containsOnly("gq-data-directory 2");
            assertThat(admin(channel).finalizeUpgrade(FINALIZE).getFeatureLevel())
                    .isEqualTo(Feature.LEVEL_KNOWN);
            assertThat(admin(channel)
                            .describeCluster(DescribeClusterRequest.getDefaultInstance())
                            .getFeatureLevel())
                    .isEqualTo(Feature.LEVEL_KNOWN);
        } finally {
            channel.shutdownNow();
        }
    }

    private static org.assertj.core.groups.Tuple level(int node) {
        return org.assertj.core.groups.Tuple.tuple(node, Feature.LEVEL_KNOWN);
    }

    private static FinalizeUpgradeResponse plan(ManagedChannel channel) {
        return admin(channel).finalizeUpgrade(PLAN);
    }

    private static AdminGrpc.AdminBlockingStub admin(ManagedChannel channel) {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    private static List<String> marks(Path dir) throws IOException {
        List<String> marks = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            marks.add(Files.readAllLines(dir.resolve(node + "/gq.meta")).get(0));
        }
        return marks;
    }

    private static void foundAtFirstLevel(Path dir) {
        List<DataDirectory> directories = IntStream.rangeClosed(1, 3)
                .mapToObj(node ->
                        DataDirectory.open(new LocalDisk(), dir.resolve("" + node), new NodeId(node), new Random(node)))
                .toList();
        List<PeerId> founders = directories.stream().map(DataDirectory::peer).toList();
        for (DataDirectory directory : directories) {
            directory.found(CLUSTER, founders, Feature.LEVEL_FIRST);
            directory.close();
        }
    }

    private BrokerConfig config(Path dir, int node) {
        String controllers = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> n + "@127.0.0.1:" + ports[n])
                .collect(Collectors.joining(","));
        return ConfigLoader.load(
                        new BrokerFlags(
                                Optional.empty(),
                                Optional.of("" + node),
                                Optional.of(dir.resolve("" + node).toString()),
                                List.of(
                                        "controllers=" + controllers,
                                        "listeners.grpc.bind=127.0.0.1:" + ports[node],
                                        "listeners.raft.bind=127.0.0.1:0",
                                        "listeners.raft_replicated.bind=127.0.0.1:0",
                                        "listeners.controller.bind=127.0.0.1:0",
                                        "listeners.http.bind=127.0.0.1:0",
                                        "shutdown.transfer_timeout=1s")),
                        Map.of())
                .config();
    }
}
