package io.gq.simulation.workload.admin;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AddPartitionsRequest;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.DeleteTopicRequest;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.TopicInfo;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.Optional;

/** One topic name, with what its only operator knows of it. After a change with an unknown outcome the name is left alone. */
final class ChurnedTopic {

    private static final String SETTING = "max_message_size";
    private static final int PARTITIONS_MAX = 3;

    private final Stage stage;
    private final Operator operator;
    private final String name;
    private int generation;
    private int partitions; // 0 while the topic does not exist
    private int setting = 100_000;
    private boolean queue;
    private boolean certain = true;

    ChurnedTopic(Stage stage, Operator operator, String name) {
        this.stage = stage;
        this.operator = operator;
        this.name = name;
    }

    boolean certain() {
        return certain;
    }

    /** Makes one change at a broker that has seen the previous ones, and checks that it shows the result. */
    void change() {
        int node = operator.router().anyBroker();
        if (!shows(node).orElse(false)) {
            return;
        }
        int dice = stage.random().nextInt(10);
        if (partitions > 0 && dice < 3) {
            write();
            return;
        }
        certain = change(node, dice) == Operator.Outcome.DONE;
        require(
                !certain || shows(node).orElse(true),
                "Broker %s does not show the change of %s that it has acknowledged.",
                node,
                name);
    }

    private Operator.Outcome change(int node, int dice) {
        if (partitions == 0) {
            generation++;
            partitions = Draw.between(stage.random(), 1, PARTITIONS_MAX - 1);
            CreateTopicRequest.Builder request = CreateTopicRequest.newBuilder()
                    .setName(name)
                    .setPartitions(partitions)
                    .setReplicas(Topic.REPLICAS);
            return operator.changeAt(
                    node,
                    AdminGrpc.getCreateTopicMethod(),
                    request.putConfig(SETTING, String.valueOf(++setting)).build(),
                    ErrorCode.INVALID_REPLICAS);
        } else if (dice < 5) {
            return changeQueue(node);
        } else if (dice == 5 && partitions < PARTITIONS_MAX) {
            return operator.changeAt(
                    node,
                    AdminGrpc.getAddPartitionsMethod(),
                    AddPartitionsRequest.newBuilder()
                            .setName(name)
                            .setPartitions(++partitions)
                            .build(),
                    ErrorCode.INVALID_REPLICAS);
        } else if (dice < 8) {
            return operator.changeAt(
                    node,
                    AdminGrpc.getAlterTopicMethod(),
                    AlterTopicRequest.newBuilder()
                            .setName(name)
                            .putSet(SETTING, String.valueOf(++setting))
                            .build());
        }
        partitions = 0;
        queue = false;
        return operator.changeAt(
                node,
                AdminGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder().setName(name).build());
    }

    private Operator.Outcome changeQueue(int node) {
        if (!queue) {
            queue = true;
            return operator.changeAt(
                    node,
                    QueuesGrpc.getCreateMethod(),
                    CreateQueueRequest.newBuilder()
                            .setName(name)
                            .setTopic(name)
                            .setDeadLetterTopic("churn-dead")
                            .build(),
                    ErrorCode.INVALID_REPLICAS);
        } else if (stage.random().nextBoolean()) {
            return operator.changeAt(
                    node,
                    QueuesGrpc.getAlterMethod(),
                    AlterQueueRequest.newBuilder()
                            .setName(name)
                            .setPaused(stage.random().nextBoolean())
                            .build());
        }
        queue = false;
        return operator.changeAt(
                node,
                QueuesGrpc.getDeleteMethod(),
                DeleteQueueRequest.newBuilder().setName(name).build());
    }

    private void write() {
        Router router = new Router(stage, operator.router().client(), Duration.ofSeconds(3));
        TopicPartition partition = new TopicPartition(name, 0);
        try (Producer producer = new Producer(router, name, ErrorCode.UNKNOWN_TOPIC)) {
            Produced result = producer.send(partition, NewRecord.of(value()));
            // A delayed request could still reach the next topic of this name.
            certain = result.acknowledged();
        }
    }

    private String value() {
        return name + " generation " + generation;
    }

    /** Whether the broker's metadata matches; empty if it does not respond. */
    private Optional<Boolean> shows(int node) {
        return operator.read(() -> {
            boolean queueListed = operator
                    .router()
                    .call(node, QueuesGrpc.getListMethod(), ListQueuesRequest.getDefaultInstance())
                    .getQueuesList()
                    .stream()
                    .anyMatch(listed -> listed.getName().equals(name));
            try {
                TopicInfo topic = operator.router().lookUp(node, name);
                return topic.getPartitionsCount() == partitions
                        && String.valueOf(setting).equals(topic.getConfigMap().get(SETTING))
                        && queueListed == queue;
            } catch (CallFailure e) {
                if (!e.is(ErrorCode.UNKNOWN_TOPIC)) {
                    throw e;
                }
                return partitions == 0 && !queueListed;
            }
        });
    }

    void verifyAndDelete(Router router) {
        if (certain) {
            for (int node : stage.brokers()) {
                Checks.eventually(
                        stage,
                        () -> "broker " + node + " shows the last change of " + name,
                        () -> shows(node).orElse(false));
            }
        }
        if (certain && partitions > 0) {
            for (StoredRecord record :
                    Log.read(router, new TopicPartition(name, 0)).records()) {
                require(
                        record.value().equals(value()),
                        "Topic %s holds a record of a deleted one: %s",
                        value(),
                        record);
            }
        }
        try {
            router.atAny(
                    AdminGrpc.getDeleteTopicMethod(),
                    DeleteTopicRequest.newBuilder()
                            .setName(name)
                            .setWaitMs(3_000)
                            .build());
        } catch (CallFailure e) {
            require(e.is(ErrorCode.UNKNOWN_TOPIC), "Topic %s cannot be deleted: %s", name, e.getMessage());
        }
    }
}
