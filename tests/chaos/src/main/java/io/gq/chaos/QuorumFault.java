package io.gq.chaos;

import static io.gq.chaos.check.QuorumCheck.hasQuorum;

import io.gq.chaos.check.QuorumCheck.Observation;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.load.Load;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.PartitionInfo;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Kills or pauses two of five brokers, so that the controller loses its quorum and a partition keeps it, or the reverse. It records
 * which groups acknowledge writes meanwhile.
 */
final class QuorumFault implements Fault {

    private static final Duration PROGRESS = Duration.ofSeconds(30);
    private static final int CHANGE_TIMEOUT_S = 3;

    private final Testbed testbed;
    private final Victims victims;
    private final Load load;
    private final Consumer<Observation> observations;
    private final boolean controllerKeepsQuorum;
    private List<Integer> taken = List.of();
    private List<Integer> stopped = List.of();
    private List<Integer> voters = List.of();
    private List<List<Integer>> replicas = List.of();
    private long stoppedNs;
    private boolean killed;
    private boolean controllerChanged;

    QuorumFault(
            Testbed testbed,
            Victims victims,
            Load load,
            Consumer<Observation> observations,
            boolean controllerKeepsQuorum) {
        this.testbed = testbed;
        this.victims = victims;
        this.load = load;
        this.observations = observations;
        this.controllerKeepsQuorum = controllerKeepsQuorum;
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        taken = victims.takeAll();
        List<List<Integer>> pairs = findPairs();
        killed = random.nextBoolean();
        stopped = pairs.get(random.nextInt(pairs.size()));
        stopped.stream().map(testbed::broker).forEach(killed ? FixtureBroker::kill : FixtureBroker::pause);
        stoppedNs = System.nanoTime();
        var unused = Pause.until(PROGRESS, this::groupsWithQuorumAcknowledge); // the check reports those that do not
        return "brokers %s %s; voters %s, replicas %s"
                .formatted(stopped, killed ? "killed" : "paused", voters, replicas);
    }

    private List<List<Integer>> findPairs() throws NotInjectedException {
        Recovery recovery = new Recovery(testbed);
        if (!recovery.whole()) {
            throw new NotInjectedException("not every broker is healthy: " + recovery.reasons());
        }
        try (RawClient client = testbed.broker(1).connect()) {
            voters = client.admin()
                    .describeCluster(DescribeClusterRequest.getDefaultInstance())
                    .getControllerVotersList();
            replicas = client.topic(ChaosRun.TOPIC).getPartitionsList().stream()
                    .map(PartitionInfo::getReplicasList)
                    .toList();
        }
        List<List<Integer>> pairs = QuorumSplit.pairs(taken.size(), voters, replicas, controllerKeepsQuorum);
        if (pairs.isEmpty()) {
            throw new NotInjectedException("all partitions are on the controller's voters; use more partitions");
        }
        return pairs;
    }

    private boolean groupsWithQuorumAcknowledge() {
        controllerChanged = controllerChanged || changeMetadata();
        return (controllerChanged || !controllerKeepsQuorum)
                && IntStream.range(0, replicas.size())
                        .filter(partition -> hasQuorum(replicas.get(partition), stopped))
                        .allMatch(partition -> load.acknowledgedSince(partition, stoppedNs));
    }

    /** Gives a setting that has no effect on the run a new value, which only a commit of the controller can do. */
    private boolean changeMetadata() {
        int running = taken.stream()
                .filter(node -> !stopped.contains(node))
                .findFirst()
                .orElseThrow();
        try (RawClient client = testbed.broker(running).connect()) {
            var unused = client.admin()
                    .withDeadlineAfter(CHANGE_TIMEOUT_S, TimeUnit.SECONDS)
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName(ChaosRun.TOPIC)
                            .putSet(
                                    "deduplication_window_ms",
                                    Long.toString(System.currentTimeMillis() % 86_400_000 + 1))
                            .build());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Override
    public void heal() {
        if (!stopped.isEmpty()) {
            observe();
        }
        stopped.stream().map(testbed::broker).forEach(killed ? FixtureBroker::start : FixtureBroker::resume);
        taken.forEach(victims::release);
    }

    private void observe() {
        observations.accept(
                new Observation(TopicPartition.CONTROLLER, voters, stopped, controllerChanged || changeMetadata()));
        for (int partition = 0; partition < replicas.size(); partition++) {
            observations.accept(new Observation(
                    new TopicPartition(ChaosRun.TOPIC, partition),
                    replicas.get(partition),
                    stopped,
                    load.acknowledgedSince(partition, stoppedNs)));
        }
    }
}
