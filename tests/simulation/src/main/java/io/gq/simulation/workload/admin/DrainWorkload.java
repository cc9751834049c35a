package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.CancelRebalanceRequest;
import io.gq.proto.v1.DescribeScalingRequest;
import io.gq.proto.v1.DrainRequest;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.ScalingMember;
import io.gq.proto.v1.UndrainRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.Map;

/** Drains a broker, takes that back and rebalances. Once the faults are over, a drain must leave it without replicas and without a vote. */
public final class DrainWorkload implements Workload {

    private final Stage stage;
    private final Operator operator;
    private final int node;
    private final boolean possible;
    private ScalingMember progress = ScalingMember.getDefaultInstance();

    public DrainWorkload(Stage stage) {
        this.stage = stage;
        this.operator = new Operator(stage);
        this.node = operator.router().anyBroker();
        this.possible = stage.brokers().size() > Topic.REPLICAS;
    }

    @Override
    public void prepare() {
        Topic.create(Router.patient(stage), "drains", 3, Map.of());
    }

    @Override
    public void start() {
        Duration pace = Draw.millis(stage.random(), 2_000, 15_000);
        stage.spawn("drainer", () -> {
            while (stage.running()) {
                change();
                stage.think(pace);
            }
        });
    }

    private void change() {
        switch (stage.random().nextInt(8)) {
            case 0, 1, 2 -> drain();
            case 3, 4 ->
                operator.change(
                        ScalingGrpc.getUndrainMethod(),
                        UndrainRequest.newBuilder().setNodeId(node).build());
            case 5 -> operator.change(ScalingGrpc.getRebalanceMethod(), RebalanceRequest.getDefaultInstance());
            case 6 ->
                operator.change(ScalingGrpc.getCancelRebalanceMethod(), CancelRebalanceRequest.getDefaultInstance());
            default -> operator.change(ScalingGrpc.getDescribeMethod(), DescribeScalingRequest.getDefaultInstance());
        }
    }

    private void drain() {
        Operator.Outcome outcome = operator.change(
                ScalingGrpc.getDrainMethod(),
                DrainRequest.newBuilder().setNodeId(node).build(),
                ErrorCode.SCALING_REJECTED);
        require(
                possible || outcome != Operator.Outcome.DONE,
                "Broker %s was drained although no broker can take its replicas.",
                node);
    }

    @Override
    public void verify() {
        if (!possible) {
            return;
        }
        Router router = Router.patient(stage);
        Checks.eventually(stage, () -> "the drain ends: " + progress, () -> {
            drain();
            progress = router
                    .atAny(ScalingGrpc.getDescribeMethod(), DescribeScalingRequest.getDefaultInstance())
                    .getBrokersList()
                    .stream()
                    .filter(broker -> broker.getNodeId() == node)
                    .findFirst()
                    .orElseThrow();
            return progress.getReplicas() == 0 && !progress.getVoter();
        });
    }
}
