package io.gq.simulation.workload.admin;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.BalanceLeadersRequest;
import io.gq.proto.v1.CancelMovesRequest;
import io.gq.proto.v1.ListMovesRequest;
import io.gq.proto.v1.MoveProgress;
import io.gq.proto.v1.MoveReplicaRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.PartitionTarget;
import io.gq.proto.v1.ReassignRequest;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TransferLeaderRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Moves the replicas and leaders of the other workloads' partitions, and cancels moves. Every move must end once the faults are over. */
public final class MoveWorkload implements Workload {

    private static final ErrorCode[] REJECTIONS = {
        ErrorCode.INVALID_REQUEST, ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION, ErrorCode.INVALID_REPLICAS
    };

    private final Stage stage;
    private final RandomGenerator random;
    private final Operator operator;
    private List<MoveProgress> open = List.of();

    public MoveWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.operator = new Operator(stage);
    }

    @Override
    public void prepare() {
        Topic.create(Router.patient(stage), "moves", 2, Map.of());
    }

    @Override
    public void start() {
        Duration pace = Draw.millis(random, 500, 5_000);
        stage.spawn("mover", () -> {
            while (stage.running()) {
                operator.read(() -> Draw.oneOf(random, FinalClusterCheck.topics(operator.router())))
                        .ifPresent(this::change);
                stage.think(pace);
            }
        });
    }

    private void change(TopicInfo topic) {
        String name = topic.getName();
        PartitionInfo partition = Draw.oneOf(random, topic.getPartitionsList());
        int number = partition.getPartition();
        int replica = Draw.oneOf(random, partition.getReplicasList());
        switch (random.nextInt(10)) {
            case 0, 1, 2 ->
                operator.change(
                        MovesGrpc.getMoveReplicaMethod(),
                        MoveReplicaRequest.newBuilder()
                                .setTopic(name)
                                .setPartition(number)
                                .setFromNode(replica)
                                .setToNode(operator.router().anyBroker())
                                .build(),
                        REJECTIONS);
            case 3, 4, 5 ->
                operator.change(
                        MovesGrpc.getReassignMethod(),
                        ReassignRequest.newBuilder()
                                .addTargets(PartitionTarget.newBuilder()
                                        .setTopic(name)
                                        .setPartition(number)
                                        .addAllReplicas(anyBrokers()))
                                .build(),
                        REJECTIONS);
            case 6 ->
                operator.change(
                        MovesGrpc.getCancelMethod(),
                        CancelMovesRequest.newBuilder().setTopic(name).build(),
                        REJECTIONS);
            case 7 ->
                operator.change(
                        AdminGrpc.getTransferLeaderMethod(),
                        TransferLeaderRequest.newBuilder()
                                .setTopic(name)
                                .setPartition(number)
                                .setToNode(replica)
                                .build(),
                        REJECTIONS);
            case 8 -> operator.change(AdminGrpc.getBalanceLeadersMethod(), BalanceLeadersRequest.getDefaultInstance());
            default -> operator.change(MovesGrpc.getListMethod(), ListMovesRequest.getDefaultInstance());
        }
    }

    private List<Integer> anyBrokers() {
        List<Integer> left = new ArrayList<>(stage.brokers());
        List<Integer> chosen = new ArrayList<>();
        while (chosen.size() < Topic.REPLICAS) {
            chosen.add(left.remove(random.nextInt(left.size())));
        }
        return chosen;
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        Checks.eventually(stage, () -> "these moves end: " + open, () -> {
            open = router.atAny(MovesGrpc.getListMethod(), ListMovesRequest.getDefaultInstance())
                    .getMovesList();
            return open.isEmpty();
        });
    }
}
