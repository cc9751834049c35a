package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.core.CoordinatorTopic;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReadLevel;
import io.gq.testing.FileDamage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * All machines went down at once: a topic with durability=replicated may have forgotten records everywhere, and of one with
 * durability=fsync two replicas are damaged. gq-admin recover-partitions opens both with what is left.
 */
@Tag("cluster")
class RecoverPartitionsTest {

    private static final String TOPIC = "replicated";
    private static final String SYNCED = "synced";

    @Test
    @Tag("long")
    void shouldOpenThePartitionWithTheMostCompleteReplicasWhenAnOperatorAcceptsTheLoss() {
        // with small payload in the Raft log as well there would be less to lose
        try (ClusterFixture cluster = ClusterFixture.named("recover")
                .profile(Profile.SHIPPED)
                .set("append.inline_bytes_max", "0")
                .build()) {
            Topics topics = new Topics(cluster);
            AdminTool admin = new AdminTool(cluster);
            cluster.brokers().forEach(broker -> broker.bootAs("first"));
            cluster.startAll();
            topics.create(TOPIC, 1, 3, Map.of("durability", "replicated"));
            topics.create(SYNCED, 1, 3);
            for (int i = 0; i < 20; i++) {
                topics.append(TOPIC, 0, bytes(record(i)));
                topics.append(SYNCED, 0, bytes(record(i)));
            }
            topics.awaitReplicasEqual(TOPIC);
            topics.awaitReplicasEqual(SYNCED);
            String group = topics.groupId(TOPIC, 0);

            cluster.killAll();
            losePayload(cluster.node(1), group, record(8));
            loseEndOfRaftLog(cluster.node(2), group);
            losePayload(cluster.node(3), group, record(19));
            loseRecordedEnds(cluster.node(2));
            loseRecordedEnds(cluster.node(3));
            cluster.brokers().forEach(broker -> broker.bootAs("second"));
            startDistrusted(cluster.node(1), 1);
            startDistrusted(cluster.node(2), 2);

            Tool.Run refused = await("both running brokers to respond")
                    .atMost(Duration.ofSeconds(60))
                    .until(
                            () -> admin.run("recover-partitions", TOPIC, "0", "--yes"),
                            run -> run.err().contains("[3]"));
            assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
            assertThat(refused.err()).contains("GQ-1002 NO_QUORUM").contains("--allow-missing");

            startDistrusted(cluster.node(3), 2);
            awaitPlan(admin, TOPIC, "0"); // a broker reports distrusted replicas before it responds to the others
            Tool.Run why = admin.run("why-no-leader", SYNCED, "0");
            assertThat(why.out())
                    .contains("the replicas on nodes [2, 3] are damaged")
                    .contains("gq-admin recover-partitions synced 0");
            refused = admin.run("recover-partitions");
            assertThat(refused.exit()).as(refused.toString()).isEqualTo(2);
            assertThat(refused.out()).contains("partition replicated-0").contains("Records below offset 19 are kept");
            assertThat(refused.out()).contains("partition synced-0").contains("Records below offset 20 are kept");
            assertThat(refused.err()).contains("--yes is required");

            Tool.Run done = admin.run("recover-partitions", "--yes", "-o", "json");
            assertThat(done.exit()).as(done.toString()).isZero();
            assertThat(done.out())
                    .contains("\"most_complete\":3,\"kept_end_offset\":19")
                    .contains("\"recovered\":true,\"leader\":3")
                    .contains("\"most_complete\":1,\"kept_end_offset\":20");
            assertThat(topics.append(SYNCED, 0, bytes("after"))).isEqualTo(20);
            topics.awaitReplicasEqual(SYNCED);
            assertThat(values(cluster.node(2), SYNCED))
                    .startsWith(records(20))
                    .endsWith("after")
                    .hasSize(21);
            assertThat(topics.append(TOPIC, 0, bytes("after"))).isEqualTo(19);
            topics.awaitReplicasEqual(TOPIC);
            assertThat(values(cluster.node(1), TOPIC)).isEqualTo(values(cluster.node(3), TOPIC));
            assertThat(values(cluster.node(3), TOPIC))
                    .startsWith(records(19))
                    .endsWith("after")
                    .hasSize(20);
            assertThat(cluster.node(1).output()).as("it was not trusted").contains("rejoined group=" + group);
            assertThat(cluster.node(2).output()).doesNotContain("rejoined group=" + group);

            refused = admin.run("recover-partitions", TOPIC, "0", "--yes");
            assertThat(refused.exit()).as(refused.toString()).isEqualTo(1);
            assertThat(refused.err()).contains("GQ-1407 NOTHING_TO_RECOVER");
            assertThat(admin.run("recover-partitions", "--yes").exit()).isZero();

            // the end of processes only: nobody is asked again
            cluster.killAll();
            cluster.startAll();
            assertThat(topics.append(TOPIC, 0, bytes("more"))).isEqualTo(20);
            topics.awaitReplicasEqual(TOPIC);

            giveUpOneMachine(cluster, topics, admin);
            recoverMetadata(cluster, topics, admin);
        }
    }

    @Test
    @Tag("long")
    void shouldFindAPartitionOfTheCoordinatorThatNeedsRecovery() {
        try (ClusterFixture cluster = ClusterFixture.named("recover-coordinator")
                .profile(Profile.SHIPPED)
                .start()) {
            Topics topics = new Topics(cluster);
            AdminTool admin = new AdminTool(cluster);
            topics.create(SYNCED, 1, 3);
            topics.append(SYNCED, 0, bytes("first"));
            Tool.Run consumed = admin.gq("consume", SYNCED, "--group", "readers", "--from-beginning", "--max", "1");
            assertThat(consumed.exit()).as(consumed.toString()).isZero();
            topics.leader(CoordinatorTopic.NAME, 0);
            topics.awaitReplicasEqual(CoordinatorTopic.NAME);
            String group = topics.groupId(CoordinatorTopic.NAME, 0);

            cluster.brokers().forEach(FixtureBroker::terminate); // so that the entries are in the group's own files
            FileDamage.flipLastByte(openRaftLog(groupDirectory(cluster.node(2), "raft", group)));
            FileDamage.flipLastByte(openRaftLog(groupDirectory(cluster.node(3), "raft", group)));
            cluster.node(1).start();
            startDistrusted(cluster.node(2), 1);
            startDistrusted(cluster.node(3), 1);

            await("recovery")
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(
                                    admin.run("recover-partitions", "--yes").err())
                            .contains("recovered @coordinator-0"));
            topics.leader(CoordinatorTopic.NAME, 0);
        }
    }

    @Test
    @Tag("long")
    void shouldRecoverEverythingFromOneBrokerWhenTheOthersAreWipedOrReturnWithMore() {
        try (ClusterFixture cluster = ClusterFixture.named("recover-survivor")
                .profile(Profile.SHIPPED)
                .start()) {
            Topics topics = new Topics(cluster);
            AdminTool admin = new AdminTool(cluster);
            FixtureBroker survivor = cluster.node(1);
            List<FixtureBroker> others = List.of(cluster.node(2), cluster.node(3));
            topics.create(SYNCED, 1, 3);
            topics.create(TOPIC, 1, 3, Map.of("durability", "replicated"));
            topics.append(SYNCED, 0, bytes("first"));
            topics.append(TOPIC, 0, bytes("first"));
            assertThat(consumeOne(admin)).contains("first");
            List.of(SYNCED, TOPIC, CoordinatorTopic.NAME).forEach(topics::awaitReplicasEqual);
            int partitions = 2 + topics.info(CoordinatorTopic.NAME).getPartitionsCount();

            others.forEach(FixtureBroker::kill);
            others.forEach(FixtureBroker::wipe);
            others.forEach(FixtureBroker::start);
            awaitPlan(admin, "--controller", "--allow-missing");
            Tool.Run refused = admin.run("recover-partitions", "--controller", "--yes");
            assertThat(refused.err()).contains("GQ-1002 NO_QUORUM").contains("from node 1 alone with --allow-missing");
            recover(admin, "--controller", "--allow-missing");
            awaitPlans(admin, partitions, "--allow-missing");
            recover(admin, "--allow-missing");
            cluster.awaitReady();
            assertThat(topics.append(SYNCED, 0, bytes("second"))).isEqualTo(1);
            assertThat(consumeOne(admin)).as("the group's offset is kept").contains("second");
            List.of(SYNCED, TOPIC, CoordinatorTopic.NAME).forEach(topics::awaitReplicasEqual);

            survivor.kill();
            assertThat(topics.append(SYNCED, 0, bytes("lost"))).isEqualTo(2);
            assertThat(topics.append(SYNCED, 0, bytes("lost too"))).isEqualTo(3);
            await("the controller to place no replica on the dead broker")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> admin.run("create-topic", "lost", "--replicas", "3", "--dry-run")
                            .err()
                            .contains("1 to 2"));
            topics.create("lost", 1, 2);
            others.forEach(FixtureBroker::kill);
            survivor.start();
            awaitPlan(admin, "--controller", "--survivor", "1");
            recover(admin, "--controller", "--survivor", "1");
            awaitPlans(admin, partitions, "--survivor", "1");
            assertThat(admin.run("recover-partitions", "--allow-missing", "--yes")
                            .err())
                    .as("brokers that are merely down are not abandoned")
                    .contains("nothing to recover");
            assertThat(awaitPlan(admin, SYNCED, "0", "--survivor", "1"))
                    .contains("Records from offset 2 on are lost")
                    .contains("NODES [2, 3] ARE ABANDONED");
            recover(admin, "--survivor", "1");
            assertThat(topics.append(SYNCED, 0, bytes("third"))).isEqualTo(2);

            cluster.startAll();
            List.of(SYNCED, TOPIC, CoordinatorTopic.NAME).forEach(topics::awaitReplicasEqual);
            survivor.kill();
            assertThat(topics.append(SYNCED, 0, bytes("fourth"))).isEqualTo(3);
            assertThat(values(topics.leader(SYNCED, 0), SYNCED)).containsExactly("first", "second", "third", "fourth");
            assertThat(consumeOne(admin)).contains("third");
            assertThat(admin.run("list-topics").out()).contains(SYNCED).doesNotContain("lost");
            assertThat(cluster.node(2).dataDir().resolve("raft/damaged")).isNotEmptyDirectory();
        }
    }

    private static String consumeOne(AdminTool admin) {
        Tool.Run consumed = admin.gq("consume", SYNCED, "--group", "readers", "--from-beginning", "--max", "1");
        assertThat(consumed.exit()).as(consumed.toString()).isZero();
        return consumed.out();
    }

    /** The survivor first has to notice that its leader is gone. */
    private static String awaitPlan(AdminTool admin, String... arguments) {
        return await("a plan")
                .atMost(Duration.ofSeconds(60))
                .until(() -> recoverPartitions(admin, "--dry-run", arguments), run -> run.exit() == 0)
                .out();
    }

    /** Waits until every partition has a survivor, which takes until the last leader has stepped down. */
    private static void awaitPlans(AdminTool admin, int partitions, String... arguments) {
        await("all plans")
                .atMost(Duration.ofSeconds(60))
                .until(() -> recoverPartitions(admin, "--dry-run", arguments)
                                .out()
                                .lines()
                                .filter(line -> line.endsWith("survives"))
                                .count()
                        == partitions);
    }

    private static void recover(AdminTool admin, String... arguments) {
        Tool.Run done = recoverPartitions(admin, "--yes", arguments);
        assertThat(done.exit()).as(done.toString()).isZero();
        assertThat(done.out()).contains("Node 1 becomes the only replica");
    }

    private static Tool.Run recoverPartitions(AdminTool admin, String mode, String... arguments) {
        return admin.run(Stream.concat(Stream.of("recover-partitions", mode), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static void giveUpOneMachine(ClusterFixture cluster, Topics topics, AdminTool admin) {
        cluster.killAll();
        cluster.brokers().forEach(broker -> broker.bootAs("third"));
        startDistrusted(cluster.node(1), 1);
        startDistrusted(cluster.node(2), 1);

        // Broker 1 started first, and may still be backing off from its attempts to connect to broker 2.
        await("both replicas respond")
                .atMost(Duration.ofSeconds(30))
                .until(
                        () -> admin.run("recover-partitions", TOPIC, "0", "--allow-missing", "--dry-run"),
                        run -> run.out().contains("NODES [3] ARE ABANDONED"));
        Tool.Run done = admin.run("recover-partitions", TOPIC, "0", "--allow-missing", "--yes");
        assertThat(done.exit()).as(done.toString()).isZero();
        assertThat(done.out()).contains("NODES [3] ARE ABANDONED");
        assertThat(topics.append(TOPIC, 0, bytes("without the third"))).isEqualTo(21);

        cluster.startAll();
        topics.awaitReplicasEqual(TOPIC);
        assertThat(values(cluster.node(3), TOPIC))
                .startsWith(records(19))
                .endsWith("after", "more", "without the third");
    }

    /** Without a controller nobody knows which partitions there are. */
    private static void recoverMetadata(ClusterFixture cluster, Topics topics, AdminTool admin) {
        cluster.killAll();
        FileDamage.flipLastByte(openRaftLog(cluster.node(2).dataDir().resolve("controller/raft")));
        FileDamage.flipLastByte(openRaftLog(cluster.node(3).dataDir().resolve("controller/raft")));
        cluster.brokers().forEach(FixtureBroker::start);

        await("metadata recovered")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Tool.Run done = admin.run("recover-partitions", "--controller", "--yes");
                    assertThat(done.exit()).as(done.toString()).isZero();
                });
        cluster.brokers().forEach(FixtureBroker::awaitReady);
        assertThat(topics.append(SYNCED, 0, bytes("with metadata"))).isEqualTo(21);
        topics.create("new", 1, 3);
    }

    /** Starts the broker and waits until it says how many of its replicas may not vote. */
    private static void startDistrusted(FixtureBroker broker, int replicas) {
        broker.start();
        await("replicas on node " + broker.node() + " distrusted")
                .atMost(Duration.ofSeconds(60))
                .until(() -> broker.metric("gq_partitions_distrusted").orElse(0.0) == replicas);
    }

    /** The pages with this record and those after it never reached the disk. */
    private static void losePayload(FixtureBroker broker, String group, String from) {
        List<Path> segments = DataFiles.segments(broker.dataDir(), group);
        Path last = segments.get(segments.size() - 1);
        byte[] content = DataFiles.read(last);
        int at = DataFiles.indexOf(content, bytes(from), 0);
        assertThat(at).as("place of %s in %s", from, last).isPositive();
        DataFiles.overwrite(last, at, new byte[content.length - at]);
    }

    /** The last quarter of the entry headers never reached the disk. */
    private static void loseEndOfRaftLog(FixtureBroker broker, String group) {
        Path log = openRaftLog(groupDirectory(broker, "raft_replicated", group));
        int used = used(log);
        DataFiles.overwrite(log, used - used / 4, new byte[used / 4]);
    }

    private static Path groupDirectory(FixtureBroker broker, String server, String group) {
        return broker.dataDir().resolve(server).resolve("groups").resolve(group);
    }

    /** The broker's replicas of synced topics keep all their records, but may not vote. */
    private static void loseRecordedEnds(FixtureBroker broker) {
        DataFiles.deleteTree(broker.dataDir().resolve("raft/synced-ends"));
    }

    private static Path openRaftLog(Path directory) {
        return DataFiles.all(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                .findFirst()
                .orElseThrow();
    }

    private static int used(Path log) {
        byte[] content = DataFiles.read(log);
        int used = content.length;
        while (content[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private static String record(int number) {
        return String.format("record-%02d", number);
    }

    private static String[] records(int count) {
        return IntStream.range(0, count).mapToObj(RecoverPartitionsTest::record).toArray(String[]::new);
    }

    private static List<String> values(FixtureBroker broker, String topic) {
        try (RawClient client = new RawClient(broker.address())) {
            return client.dump(topic, 0, ReadLevel.READ_LEVEL_COMMITTED).rows().stream()
                    .map(row -> StandardCharsets.UTF_8.decode(row.value()).toString())
                    .toList();
        }
    }
}
