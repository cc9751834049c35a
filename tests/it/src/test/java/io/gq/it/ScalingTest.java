package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.ScalingStatus;
import io.gq.client.consumer.Consumer;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.PartitionInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers come and go while a topic, a consumer group and a job queue are in use. */
@Tag("cluster")
@Timeout(400)
class ScalingTest {

    private static final Duration WAIT = Duration.ofSeconds(90);

    private ClusterFixture cluster;
    private GqClient client;
    private int written;
    private int processed;

    @AfterEach
    void stop() {
        if (client != null) {
            client.close();
            cluster.close();
        }
    }

    @Test
    void shouldGrowFromOneBrokerToThree() {
        start(ClusterFixture.named("grow").profile(Profile.SHIPPED).nodes(1));
        addTwo();
        assertThat(rejected("rebalance", "--min-replicas", "3")).contains("SCALING_REJECTED", "second cluster");
        assertThat(voters()).containsExactly(1);
        restartFounderWithJoin();

        assertThat(admin("rebalance", "--min-replicas", "3", "--dry-run")).contains("logs", "The plan copies");
        assertThat(replicas("logs")).containsOnly(List.of(1));
        admin("rebalance", "--min-replicas", "3", "--yes");

        assertThat(rejected("drain", "0")).contains("INVALID_REQUEST");
        assertThat(rejected("drain", "1")).contains("Add a broker first");
        assertThat(client.admin()
                        .validateTopic(NewTopic.of("new", 1, 0))
                        .partitions()
                        .get(0)
                        .replicas())
                .hasSize(3);
        cluster.node(1).kill();
        process();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"step=ADD_VOTER node=2", "step=REMOVE node=3"})
    void shouldGrowDespiteKillsAndNeverFoundASecondCluster(String moment) {
        start(ClusterFixture.named("grow-killed").profile(Profile.SHIPPED).nodes(1));
        String clusterId = client.admin().describeCluster().clusterId();
        addTwo();
        FixtureBroker founder = cluster.node(1);
        founder.kill();
        founder.set("join", cluster.bootstrap());
        founder.start();
        await().atMost(WAIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> founder.output().contains(moment));
        cluster.killAll();
        cluster.startAll();
        admin("rebalance", "--min-replicas", "3", "--no-wait");
        await().atMost(WAIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> status().moves() > 0 || !status().rebalancing());
        founder.kill();
        cluster.startAll();
        await().atMost(WAIT).until(() -> !status().rebalancing());

        cluster.killAll();
        founder.wipe();
        founder.start();
        await().atMost(WAIT).until(() -> founder.output().contains("waiting for a cluster to join"));
        cluster.startAll();

        try (GqClient fresh = GqClient.connect(founder.address())) {
            assertThat(fresh.admin().describeCluster().clusterId()).isEqualTo(clusterId);
        }
        process();
    }

    @Tag("long")
    @Test
    void shouldReplaceEveryFounder() {
        start(ClusterFixture.named("replace").profile(Profile.SHIPPED));
        String founders = cluster.bootstrap();
        try (GqClient idle = GqClient.builder()
                .bootstrap(founders)
                .metadataMaxAge(Duration.ofSeconds(4))
                .build()) {
            idle.admin().describeCluster();
            for (int node = 1; node <= 3; node++) {
                cluster.add().set("join", founders);
                cluster.startAll();
                FixtureBroker old = cluster.node(node);
                if (node == 1) {
                    admin("drain", "1");
                    assertThat(admin("list-brokers")).containsPattern("1 +DRAINED +yes +no +0");
                    assertThat(cluster.node(2).metrics()).containsPattern("gq_broker_draining.broker=.1.* 1");
                } else if (node == 2) {
                    old.kill();
                }
                admin("remove-broker", Integer.toString(node), "--yes");
                if (node == 2) {
                    old.start();
                }
                assertThat(old.awaitExit()).isEqualTo(1);
                assertThat(old.outputTail(5)).contains("BROKER_REMOVED");
                cluster.forget(node);
                write();
            }
            cluster.killAll();
            cluster.startAll();

            assertThat(idle.admin().describeCluster().controllerVoters()).containsExactly(4, 5, 6);
        }
        assertThat(replicas("logs")).allMatch(nodes -> Set.copyOf(nodes).equals(Set.of(4, 5, 6)));
        process();

        FixtureBroker reused = cluster.node(1);
        reused.wipe();
        reused.set("join", cluster.node(6).address());
        reused.start();
        reused.awaitReady();
        await().atMost(WAIT).until(() -> status().removed().equals(List.of(2, 3)));
    }

    @Tag("long")
    @Test
    void shouldRebalanceAndRereplicateAutomatically() {
        start(ClusterFixture.named("automatic")
                .profile(Profile.SHIPPED)
                .set("scaling.rebalance_on_join", "true")
                .set("scaling.rereplicate_after", "2s"));
        try (ClusterFixture duplicate = ClusterFixture.named("duplicate-id")
                .profile(Profile.SHIPPED)
                .nodes(1)
                .set("join", cluster.node(2).address())
                .build()) {
            duplicate.node(1).start();
            assertThat(duplicate.node(1).awaitExit()).isEqualTo(1);
            assertThat(duplicate.node(1).output()).contains("node_id 1 belongs to the running broker");
        }

        cluster.add();
        cluster.startAll();
        await().atMost(WAIT)
                .until(
                        this::status,
                        now -> !now.rebalancing()
                                && now.broker(4)
                                        .filter(added -> added.replicas() >= 4)
                                        .isPresent());
        cluster.node(1).kill();
        await().atMost(WAIT)
                .until(() -> voters().equals(List.of(2, 3, 4))
                        && status().broker(1).orElseThrow().replicas() == 0);
        process();

        cluster.startAll();
        await().atMost(WAIT).until(() -> status().broker(1).orElseThrow().replicas() >= 4);
    }

    @Tag("long")
    @Test
    void shouldMoveASingleBrokerToAnotherMachine() {
        start(ClusterFixture.named("relocate").profile(Profile.SHIPPED).nodes(1));
        cluster.add();
        cluster.startAll();
        restartFounderWithJoin();

        Tool.Run run = Tool.GQ_ADMIN.run(
                "remove-broker", "1", "--bootstrap", cluster.node(1).address());

        assertThat(run.exit()).as(run.err()).isZero();
        cluster.node(1).awaitExit();
        assertThat(voters()).containsExactly(2);
        process();
    }

    private void start(ClusterFixture.Builder builder) {
        cluster = builder.set("groups.shards", "2").start();
        client = GqClient.connect(cluster.bootstrap());
        client.admin().createTopic(NewTopic.of("logs", 3, 0));
        client.jobs("work").create(1).close();
        write();
        process();
        write();
    }

    private void addTwo() {
        cluster.add();
        cluster.add();
        cluster.startAll();
    }

    private void restartFounderWithJoin() {
        cluster.node(1).terminate();
        cluster.node(1).set("join", cluster.bootstrap());
        cluster.startAll();
    }

    private void write() {
        try (Producer producer = client.producer().build();
                JobQueue jobs = client.jobs("work")) {
            for (int i = 0; i < 10; i++) {
                String id = Integer.toString(written++);
                producer.sendAndWait(ProducerRecord.ofText("logs", id));
                jobs.submit(NewJob.ofText(id, id)).join();
            }
        }
    }

    /** The group and the worker must receive exactly what was written since the last call. */
    private void process() {
        List<String> expected =
                IntStream.range(processed, written).mapToObj(Integer::toString).toList();
        processed = written;
        List<String> records = new ArrayList<>();
        try (Consumer consumer = client.consumer().build()) {
            consumer.subscribe("readers", List.of("logs"));
            await().atMost(WAIT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> records.add(record.valueText()));
                return records.containsAll(expected);
            });
            consumer.commit();
        }
        List<String> done = new CopyOnWriteArrayList<>();
        try (JobQueue jobs = client.jobs("work");
                JobWorker worker = jobs.worker()
                        .handle(job -> {
                            done.add(job.payloadText());
                            return "";
                        })
                        .build()) {
            worker.runUntilEmpty();
        }
        assertThat(records).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(done).containsExactlyInAnyOrderElementsOf(expected);
    }

    private ScalingStatus status() {
        return client.scaling().status();
    }

    private List<Integer> voters() {
        return client.admin().describeCluster().controllerVoters();
    }

    private List<List<Integer>> replicas(String topic) {
        return new Topics(cluster)
                .info(topic).getPartitionsList().stream()
                        .map(PartitionInfo::getReplicasList)
                        .toList();
    }

    private String admin(String... arguments) {
        Tool.Run run = new AdminTool(cluster).run(arguments);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private String rejected(String... arguments) {
        Tool.Run run = new AdminTool(cluster).run(arguments);
        assertThat(run.exit()).as(run.err()).isNotZero();
        return run.err();
    }
}
