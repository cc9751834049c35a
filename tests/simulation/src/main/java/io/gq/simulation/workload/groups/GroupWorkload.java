package io.gq.simulation.workload.groups;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.DescribeGroupRequest;
import io.gq.proto.v1.DescribeGroupResponse;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupMemberInfo;
import io.gq.proto.v1.GroupMemberPartition;
import io.gq.proto.v1.GroupSubscription;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.GroupConsumer;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.RecordedProducer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.GroupStep;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Checks that a consumer group skips no record, gives a partition to one member at a time, fences the commits of earlier owners, and
 * keeps the offsets that it has acknowledged.
 */
public final class GroupWorkload implements Workload {

    private static final String NAME = "groups";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final HistoryRecorder history;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final GroupSubscription.Builder subscription = GroupSubscription.newBuilder();
    private final Duration session;
    private GroupLedger ledger;

    public GroupWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.history = new HistoryRecorder(stage::nanoTime);
        this.session = Draw.millis(random, 2_000, 8_000);
    }

    @Override
    public void prepare() {
        boolean byPattern = Draw.oneIn(random, 3);
        subscription.setAssignor(Draw.oneOf(random, List.of("uniform", "range", "round_robin")));
        subscription.setPattern(byPattern ? NAME + "-[0-9]" : "");
        for (int count : Draw.oneOf(random, List.of(List.of(2), List.of(3), List.of(2, 1)))) {
            Topic topic = Topic.create(router, NAME + "-" + partitions.size(), count, Map.of());
            partitions.addAll(topic.partitions());
            if (!byPattern) {
                subscription.addTopics(topic.name());
            }
        }
        ledger = new GroupLedger(stage, partitions);
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-p0", this::produce);
        stage.spawn(NAME + "-observer", this::observe);
        for (int number = Draw.between(random, 2, 3); number > 0; number--) {
            String name = NAME + "-m" + number;
            GroupHeartbeatRequest.Builder join = join(name).setInstanceId(Draw.oneIn(random, 4) ? name : "");
            Router own = new Router(stage);
            stage.spawn(name, new Application(stage, () -> new Member(own, join, ledger, history), session));
        }
    }

    private GroupHeartbeatRequest.Builder join(String name) {
        return GroupHeartbeatRequest.newBuilder()
                .setGroup(NAME)
                .setClientId(name)
                .setSubscription(subscription)
                .setSessionMs((int) session.toMillis());
    }

    private void produce() {
        try (var producer = new RecordedProducer(new Router(stage), history, NAME, 0)) {
            while (stage.running()) {
                producer.sendNew(Draw.oneOf(random, partitions), Draw.between(random, 1, 3));
                stage.think(Duration.ofMillis(700));
            }
        }
    }

    private void observe() {
        Router own = new Router(stage);
        while (stage.running()) {
            try {
                long invokeNs = stage.nanoTime();
                ledger.committedRead(
                        invokeNs,
                        random.nextBoolean()
                                ? GroupConsumer.committed(own, NAME)
                                : describe(own).getOffsetsList());
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_GROUP);
            }
            stage.think(Duration.ofSeconds(2));
        }
    }

    private static DescribeGroupResponse describe(Router router) {
        DescribeGroupResponse group = router.atCoordinator(
                NAME,
                GroupsGrpc.getDescribeMethod(),
                DescribeGroupRequest.newBuilder().setGroup(NAME).build());
        Set<TopicPartition> owned = new HashSet<>();
        for (GroupMemberInfo member : group.getMembersList()) {
            for (GroupMemberPartition partition : member.getPartitionsList()) {
                require(
                        owned.add(new TopicPartition(partition.getName(), partition.getPartition())),
                        "A partition has two owners in %s",
                        group);
            }
        }
        return group;
    }

    @Override
    public void verify() {
        if (!ledger.anyAcknowledged()) {
            stage.reached("group: no commit acknowledged during the faults");
        }
        try (var producer = new RecordedProducer(router, history, NAME, 1)) {
            partitions.forEach(partition -> producer.sendNew(partition, 1).orThrow());
        }
        Map<TopicPartition, Long> ends = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            Log log = Log.read(router, partition);
            history.dump(log.dump());
            ends.put(partition, log.endOffset());
        }
        Member last = new Member(router, join(NAME + "-last"), ledger, history);
        Checks.eventually(stage, () -> "a new member has committed " + ends + " in " + describe(router), () -> {
            last.consumer().heartbeat(Duration.ZERO);
            last.consume();
            last.commit();
            DescribeGroupResponse group = describe(router);
            return group.getMembersCount() == 1
                    && GroupConsumer.positions(group.getOffsetsList()).equals(ends);
        });
        ends.forEach((partition, end) ->
                history.group(new GroupStep(NAME, "verify", partition, GroupStep.Kind.COMMITTED, end)));
        ledger.requireRejectedCommitsInvisible();
        Checks.history(stage, NAME, history.history());
        new GroupAdministration(router, NAME).check(last.consumer());
    }
}
