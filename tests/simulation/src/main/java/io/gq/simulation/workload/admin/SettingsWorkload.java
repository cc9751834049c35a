package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterConfigRequest;
import io.gq.proto.v1.BrokerInfo;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.NodeSetting;
import io.gq.proto.v1.NodeSettings;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.TopicInfo;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Changes the brokers' dynamic settings under the other workloads, and inspects the cluster as an operator would during an incident. */
public final class SettingsWorkload implements Workload {

    private record Choice(String key, List<String> values) {}

    private static final List<Choice> CHOICES = List.of(
            new Choice("balance.enabled", List.of("true", "false")),
            new Choice("balance.moves_max", List.of("1", "8")),
            new Choice("moves.concurrent_max", List.of("1", "8")),
            new Choice("compaction.bytes_per_second", List.of("1MB", "64MB")),
            new Choice("scrub.bytes_per_second", List.of("1MB", "64MB")),
            new Choice("storage.disk_reserve_bytes", List.of("1MB", "1GB")));

    private final Stage stage;
    private final Operator operator;

    public SettingsWorkload(Stage stage) {
        this.stage = stage;
        this.operator = new Operator(stage);
    }

    @Override
    public void prepare() {}

    @Override
    public void start() {
        stage.spawn("settings", () -> {
            while (stage.running()) {
                operator.read(this::alter);
                operator.read(this::inspect);
                stage.think(Duration.ofSeconds(2));
            }
        });
    }

    /** Returns how many brokers applied the change. */
    private long alter() {
        Choice choice = Draw.oneOf(stage.random(), CHOICES);
        String value = Draw.oneOf(stage.random(), choice.values());
        ConfigChange.Builder change = ConfigChange.newBuilder();
        boolean reset = Draw.oneIn(stage.random(), 4);
        AlterConfigRequest request = AlterConfigRequest.newBuilder()
                .setChange(reset ? change.addReset(choice.key()) : change.putSet(choice.key(), value))
                .build();
        Router router = operator.router();
        List<NodeSettings> applied =
                router.call(router.anyBroker(), ConfigGrpc.getAlterMethod(), request).getBrokersList().stream()
                        .filter(broker -> !broker.hasError())
                        .toList();
        for (NodeSettings broker : applied) {
            NodeSetting setting = broker.getSettingsList().stream()
                    .filter(one -> one.getKey().equals(choice.key()))
                    .findFirst()
                    .orElseThrow();
            require(
                    setting.getValue().equals(reset ? setting.getStartupValue() : value),
                    "Broker %s acknowledged %s, but shows %s",
                    broker.getNodeId(),
                    request,
                    setting);
        }
        stage.note(choice.key() + (reset ? " reset" : " = " + value) + " on " + applied.size() + " brokers");
        return applied.size();
    }

    /** Returns how many replicas responded. No two of them may claim the same term. */
    private int inspect() {
        Router router = operator.router();
        int node = router.anyBroker();
        List<TopicInfo> topics = FinalClusterCheck.topics(router);
        if (topics.isEmpty()) {
            return 0;
        }
        DescribeTopicRequest request = DescribeTopicRequest.newBuilder()
                .setName(Draw.oneOf(stage.random(), topics).getName())
                .setWithDigest(true)
                .build();
        List<ReplicaStatus> replicas;
        try {
            replicas = router.call(node, AdminGrpc.getDescribeTopicMethod(), request)
                    .getReplicasList();
        } catch (CallFailure e) {
            e.expect(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_TOPIC_ID); // deleted, or also created again
            return 0;
        }
        Set<List<Long>> terms = new HashSet<>();
        for (ReplicaStatus replica : replicas) {
            require(
                    !replica.getRole().equals("LEADER")
                            || terms.add(List.of((long) replica.getPartition(), replica.getTerm())),
                    "Two replicas lead the same term: %s",
                    replicas);
        }
        return replicas.size();
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        Checks.eventually(
                stage,
                () -> "every broker takes a change of its settings",
                () -> operator.read(this::alter).orElse(0L) == stage.brokers().size());
        Checks.eventually(
                stage,
                () -> "every broker is reported alive",
                () -> router
                        .atAny(AdminGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance())
                        .getBrokersList()
                        .stream()
                        .allMatch(BrokerInfo::getAlive));
    }
}
