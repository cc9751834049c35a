package io.gq.it;

import static io.gq.it.cluster.Topics.batch;
import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.core.ErrorCode;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.ReadLevel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Trouble of one node: what it is pointed at, its ports, its disk. Mostly clusters of one, so that nobody else can mend it. */
@Tag("node")
class NodeTroubleTest {

    /** Whole again before each test that asks for it. */
    private static final ClusterFixture LONE = ClusterFixture.named("lone")
            .profile(Profile.SHIPPED)
            .nodes(1)
            .set("topics.replicas", "1")
            .build();

    private final List<ClusterFixture> clusters = new ArrayList<>();

    @AfterAll
    static void closeLone() {
        LONE.close();
    }

    @AfterEach
    void closeClusters() {
        clusters.forEach(ClusterFixture::close);
    }

    @Test
    void shouldRefuseToStartWhenPortIsInUse() throws IOException {
        ClusterFixture cluster = single("port-in-use");
        int port = cluster.node(1).ports().grpc();
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));

            assertRefusesToStart(cluster.node(1), ErrorCode.ADDRESS_IN_USE, Integer.toString(port));
        }
    }

    @Test
    void shouldRefuseToStartWhenDataDirectoryIsBad() {
        ClusterFixture first = lone();
        FixtureBroker second = single("data-dir-second").node(1);

        // in use by a running broker
        second.set("data_dir", first.node(1).dataDir().toString());
        assertRefusesToStart(
                second, ErrorCode.DATA_DIR_IN_USE, first.node(1).dataDir().toString());

        // of another node
        first.node(1).terminate();
        ClusterFixture two = keep(ClusterFixture.named("data-dir-other-node")
                .profile(Profile.SHIPPED)
                .nodes(2)
                .build());
        two.node(2).set("data_dir", first.node(1).dataDir().toString());
        assertRefusesToStart(two.node(2), ErrorCode.DATA_DIR_MISMATCH, "2");
    }

    @Test
    void shouldRefuseToJoinWhenDataDirectoryIsOfAnotherCluster() {
        ClusterFixture one = lone();
        ClusterFixture other = keep(ClusterFixture.named("cluster-other")
                .profile(Profile.SHIPPED)
                .nodes(2)
                .build());
        other.node(1).start();
        other.node(1).awaitReady();

        // node 2 brings a disk that belongs to the first cluster: it was node 2 there
        ClusterFixture donor = keep(ClusterFixture.named("cluster-donor")
                .profile(Profile.SHIPPED)
                .nodes(2)
                .build());
        donor.node(2).set("controllers", "1@" + one.node(1).address());
        donor.node(2).start();
        donor.node(2).awaitReady();
        donor.node(2).terminate();
        other.node(2).set("data_dir", donor.node(2).dataDir().toString());

        assertRefusesToStart(other.node(2), ErrorCode.CLUSTER_MISMATCH, "cluster");

        // whose controller answers when node 2 is back in the first cluster
        other.node(1).pause();
        other.node(2).start();
        other.node(2).awaitReady();
        other.node(1).resume();
        assertThat(other.node(2).awaitExit()).as("exit code").isNotZero();
        assertThat(other.node(2).output()).contains(ErrorCode.CLUSTER_MISMATCH.name());
    }

    @Test
    void shouldNameNearestKeyWhenSettingIsUnknown() {
        FixtureBroker broker = single("unknown-key").node(1);
        broker.set("storage.disk_reserve_byte", "1GB");

        broker.start();

        assertThat(broker.awaitExit()).isNotZero();
        assertThat(broker.output()).contains("storage.disk_reserve_byte").contains("storage.disk_reserve_bytes");
    }

    @Test
    void shouldRefuseToStartWhenValueIsInvalid() {
        FixtureBroker broker = single("invalid-value").node(1);
        broker.set("max_message_size", "9GB");

        broker.start();

        assertThat(broker.awaitExit()).isNotZero();
        assertThat(broker.output()).contains("max_message_size").contains("9GB").contains("expected");
    }

    @Test
    void shouldRefuseProduceWhenReserveIsAboveFreeSpace() {
        ClusterFixture cluster = lone();
        Topics topics = new Topics(cluster);
        topics.create("reserved", 1, 1);
        topics.append("reserved", 0, bytes("before"));
        cluster.node(1).terminate();
        cluster.node(1).set("storage.disk_reserve_bytes", "1000TB");
        cluster.node(1).start();
        cluster.node(1).awaitReady();

        ProduceResponse refused = await("produce refused")
                .atMost(Duration.ofSeconds(10))
                .until(() -> topics.produce("reserved", 0, batch(bytes("x"))), ProduceResponse::hasError);

        assertThat(refused.getError().getName()).isEqualTo(ErrorCode.DISK_FULL.name());
        try (RawClient client = new RawClient(cluster.node(1).address())) {
            assertThat(client.dump("reserved", 0, ReadLevel.READ_LEVEL_LEADER).rows())
                    .hasSize(1);
        }
        Tool.Run table = new AdminTool(cluster).run("describe-cluster");
        assertThat(table.exit()).isEqualTo(10);
        assertThat(table.out()).contains("UNHEALTHY", "FULL", "The disk of broker 1 is full");
        assertThat(new AdminTool(cluster).run("describe-cluster", "-o", "json").out())
                .contains("\"disk_full\":true", "\"healthy\":false");
        cluster.node(1).terminate();
        cluster.node(1).set("storage.disk_reserve_bytes", "16MB");
    }

    @Test
    void shouldCutTailWhenItIsTorn() throws IOException {
        ClusterFixture cluster = lone();
        Topics topics = new Topics(cluster);
        topics.create("torn", 1, 1);
        for (int i = 0; i < 20; i++) {
            topics.append("torn", 0, bytes("whole " + i));
        }
        String group = topics.groupId("torn", 0);
        topics.writeSegments("torn");
        cluster.node(1).kill();
        List<Path> segments = DataFiles.segments(cluster.node(1).dataDir(), group);
        Path last = segments.get(segments.size() - 1);
        byte[] held = DataFiles.read(last);
        int end = DataFiles.indexOf(held, bytes("whole 19"), 0) + "whole 19".length() + 1;
        // what a write that was under way at a power cut leaves: the beginning of a batch nobody was told of
        DataFiles.overwrite(last, end, java.util.Arrays.copyOf(held, 70));

        cluster.startAll();

        try (RawClient client = new RawClient(cluster.node(1).address())) {
            assertThat(client.dump("torn", 0, ReadLevel.READ_LEVEL_LEADER).rows())
                    .hasSize(20);
        }
        assertThat(topics.append("torn", 0, bytes("after"))).isEqualTo(20);
    }

    @Test
    void shouldStopCleanlyAndComeBackWhenTerminated() {
        ClusterFixture cluster = lone();
        Topics topics = new Topics(cluster);
        topics.create("kept", 2, 1);
        topics.append("kept", 1, bytes("kept"));

        assertThat(cluster.node(1).terminate()).as("exit code").isIn(0, 143);
        cluster.startAll();

        try (RawClient client = new RawClient(cluster.node(1).address())) {
            assertThat(client.dump("kept", 1, ReadLevel.READ_LEVEL_LEADER).rows())
                    .hasSize(1);
        }
    }

    private static ClusterFixture lone() {
        LONE.startAll();
        return LONE;
    }

    private ClusterFixture single(String name) {
        return keep(ClusterFixture.named(name)
                .profile(Profile.SHIPPED)
                .nodes(1)
                .set("topics.replicas", "1")
                .build());
    }

    private ClusterFixture keep(ClusterFixture cluster) {
        clusters.add(cluster);
        return cluster;
    }

    private static void assertRefusesToStart(FixtureBroker broker, ErrorCode code, String value) {
        broker.start();
        assertThat(broker.awaitExit()).as("exit code").isNotZero();
        assertThat(broker.output()).contains(code.label()).contains(code.name()).contains(value);
    }
}
