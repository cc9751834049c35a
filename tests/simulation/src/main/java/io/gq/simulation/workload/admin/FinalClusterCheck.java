package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.VerifyPartitionRequest;
import io.gq.proto.v1.VerifyPartitionResponse;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The last check of every run: each partition has a leader, and its replicas hold the same log and the same tables. */
public final class FinalClusterCheck implements Runnable {

    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(10);

    private final Stage stage;
    private final Router router;
    private String obstacle = "";

    public FinalClusterCheck(Stage stage) {
        this.stage = stage;
        this.router = Router.patient(stage);
    }

    /** Includes the coordinator's topic, which a listing leaves out. */
    static List<TopicInfo> topics(Router router) {
        List<TopicInfo> topics =
                new ArrayList<>(router.atAny(AdminGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance())
                        .getTopicsList());
        topics.removeIf(topic -> topic.getName().equals(CoordinatorTopic.NAME));
        try {
            topics.add(router.lookUp(router.anyBroker(), CoordinatorTopic.NAME));
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_TOPIC);
        }
        return topics;
    }

    @Override
    public void run() {
        for (TopicInfo topic : topics(router)) {
            for (PartitionInfo partition : topic.getPartitionsList()) {
                TopicPartition name = new TopicPartition(topic.getName(), partition.getPartition());
                Checks.eventually(
                        stage, () -> "the replicas of " + name + " can be compared: " + obstacle, () -> compare(name));
            }
        }
    }

    /** Returns false if the replicas are not comparable now. */
    private boolean compare(TopicPartition partition) {
        VerifyPartitionRequest request = VerifyPartitionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setTimeoutMs((int) VERIFY_TIMEOUT.toMillis())
                .build();
        VerifyPartitionResponse response;
        try {
            response = router.call(
                    router.anyBroker(), AdminGrpc.getVerifyPartitionMethod(), request, VERIFY_TIMEOUT.multipliedBy(2));
        } catch (CallFailure e) {
            e.expect();
            obstacle = e.getMessage();
            return false;
        }
        List<ReplicaVerification> replicas = response.getReplicasList();
        obstacle = replicas.toString();
        if (replicas.stream().noneMatch(replica -> replica.getRole().equals("LEADER"))
                || replicas.stream()
                        .anyMatch(replica -> !replica.getError().isEmpty()
                                || replica.getDamageCount() > 0
                                || replica.getCompacting())
                || distinct(
                                replicas,
                                replica -> List.of(
                                        replica.getStartOffset(),
                                        replica.getEndOffset(),
                                        replica.getCleanTo(),
                                        replica.getTableIndex()))
                        > 1) {
            return false;
        }
        require(
                distinct(replicas, ReplicaVerification::getDigest) == 1,
                "The logs of %s differ: %s",
                partition,
                replicas);
        require(
                distinct(replicas, ReplicaVerification::getTableDigest) == 1,
                "The tables of %s differ: %s",
                partition,
                replicas);
        return true;
    }

    private static long distinct(List<ReplicaVerification> replicas, Function<ReplicaVerification, Object> property) {
        return replicas.stream().map(property).distinct().count();
    }
}
