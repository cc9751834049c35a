package io.gq.chaos;

import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.ScalingPlan;
import io.gq.client.admin.ScalingStatus;
import io.gq.client.admin.TopicDescription;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Topics;
import io.gq.it.load.Load;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the original brokers one after the other, and checks that every partition keeps its replica count and that no files stay
 * behind. It adds a topic with {@code durability=replicated} to the run's load.
 *
 * <p>With kills, the first replacement loses the new broker in the middle, the second loses the old broker for good, and the third loses
 * all brokers at once.
 */
final class ReplaceFault implements Fault {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int RECORDS_PER_S = 30;
    private static final int KILL_DELAY_MS_MAX = 1_000;
    private static final List<String> REPLICA_DIRECTORIES = List.of("partitions", "raft", "raft_replicated");

    private final Testbed testbed;
    private final ClusterFixture cluster;
    private final boolean kills;

    ReplaceFault(Testbed testbed, boolean kills) {
        this.testbed = testbed;
        this.cluster = testbed.cluster();
        this.kills = kills;
    }

    @Override
    public String inject(RandomGenerator random) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Load load = Load.start(
                        cluster, "replicated", 1, Map.of("durability", "replicated"), RECORDS_PER_S, testbed.pace())) {
            List<String> replaced = new ArrayList<>();
            for (FixtureBroker old : cluster.brokers()) {
                FixtureBroker added = testbed.addBroker();
                start();
                replace(client, old, added, random);
                replaced.add(old.node() + " by " + added.node());
            }
            checkReplicas(client);
            load.assertNothingLost(RECORDS_PER_S);
            check(kills || load.errors().isEmpty(), "produce calls failed: " + load.errors());
            return "replaced broker " + String.join(", ", replaced);
        }
    }

    private void replace(GqClient client, FixtureBroker old, FixtureBroker added, RandomGenerator random) {
        ScalingPlan plan = client.scaling().drain(old.node());
        if (kills) {
            waitFor(
                    "a first copy on broker " + added.node(),
                    () -> !replicaFiles(added).isEmpty());
            Pause.of(Duration.ofMillis(random.nextInt(KILL_DELAY_MS_MAX)));
            check(!client.admin().moves().list().isEmpty(), "the moves ended before the kill");
            switch (old.node()) {
                case 1 -> added.kill();
                case 2 -> {
                    old.kill();
                    cluster.forget(old.node());
                }
                default -> cluster.killAll();
            }
            start();
        }
        waitFor("the drain of broker " + old.node(), () -> {
            ScalingStatus status = client.scaling().status();
            return status.reflects(plan)
                    && status.broker(old.node()).orElseThrow().state().equals("DRAINED");
        });
        if (cluster.brokers().contains(old)) {
            waitFor(
                    "no replica files on broker " + old.node(),
                    () -> replicaFiles(old).isEmpty());
        }
        client.scaling().remove(old.node());
        waitFor(
                "the removal of broker " + old.node(),
                () -> !old.alive() && client.scaling().status().removed().contains(old.node()));
        cluster.forget(old.node());
    }

    private void start() {
        Recovery recovery = new Recovery(testbed);
        recovery.startDead();
        check(recovery.awaitWhole(TIMEOUT), "brokers are not ready: " + recovery.reasons());
    }

    private void checkReplicas(GqClient client) {
        waitFor("the end of all moves", () -> client.admin().moves().list().isEmpty());
        Set<Integer> nodes = cluster.brokers().stream().map(FixtureBroker::node).collect(Collectors.toSet());
        Topics topics = new Topics(cluster);
        Stream.concat(
                        Stream.of("@coordinator"),
                        client.admin().listTopics().stream().map(TopicDescription::name))
                .forEach(topic -> waitFor(
                        "replicas and voters of " + topic + " on " + nodes,
                        () -> topics.replicas(topic).values().stream()
                                .allMatch(replicas -> replicas.size() == nodes.size()
                                        && replicas.stream()
                                                .allMatch(replica -> Set.copyOf(replica.getVotersList())
                                                        .equals(nodes)))));
    }

    private static List<Path> replicaFiles(FixtureBroker broker) {
        return REPLICA_DIRECTORIES.stream()
                .map(broker.dataDir()::resolve)
                .filter(Files::exists)
                .flatMap(directory -> DataFiles.all(directory).stream())
                .filter(file -> !file.getFileName().toString().startsWith("synced-ends")) // it belongs to the server
                .toList();
    }

    private static void waitFor(String what, Callable<Boolean> condition) {
        await(what)
                .dontCatchUncaughtExceptions()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(condition);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    @Override
    public void heal() {
        // The new brokers stay.
    }
}
