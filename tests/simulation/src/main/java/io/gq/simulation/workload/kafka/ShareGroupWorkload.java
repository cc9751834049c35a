package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.TopicPartition;
import io.gq.core.service.KafkaGroupService;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Produced;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** Members of a share group (KIP-932). Every record is delivered, and none again after its acceptance was acknowledged. */
public final class ShareGroupWorkload implements Workload {

    private static final String NAME = "kafka-shares";

    private final Stage stage;
    private final TopicPartition partition = new TopicPartition(NAME, 0);
    private final Set<Long> produced = new TreeSet<>();
    private final Set<Long> delivered = new HashSet<>();
    private final Map<Long, Long> acceptedNs = new HashMap<>();
    private Topic topic;

    public ShareGroupWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        topic = Topic.create(router, NAME, 1, Map.of());
        KafkaCalls calls = new KafkaCalls(router);
        calls.configure(
                NAME, new TreeMap<>(Map.of(GroupSettings.LOCK_DURATION, "3000", GroupSettings.DELIVERY_LIMIT, "25")));
        // The first subscription creates the queue, at the end of the topic.
        Member first = new Member(calls);
        Checks.eventually(
                stage,
                () -> "the share group has its queue",
                () -> first.heartbeat() && !progress(calls).isEmpty());
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-producer", () -> {
            try (Producer producer = new Producer(new Router(stage), NAME)) {
                while (stage.running()) {
                    produce(producer);
                    stage.think(Duration.ofMillis(400));
                }
            }
        });
        for (int number = 0; number < 2; number++) {
            stage.spawn(NAME + "-" + number, () -> {
                Member member = new Member(new KafkaCalls(new Router(stage)));
                while (stage.running()) {
                    member.step();
                    stage.think(Duration.ofMillis(600));
                }
            });
        }
    }

    private void produce(Producer producer) {
        Produced result = producer.send(partition, NewRecord.of("shared"));
        if (result.acknowledged()) {
            produced.add(result.offset());
        }
    }

    @Override
    public void verify() {
        Router router = Router.patient(stage);
        KafkaCalls calls = new KafkaCalls(router);
        try (Producer producer = new Producer(router, NAME)) {
            produce(producer);
        }
        Member member = new Member(calls);
        Checks.eventually(stage, () -> "the share group has no lag in " + progress(calls), () -> {
            member.step();
            return progress(calls).get(0).lag() == 0;
        });
        require(!produced.isEmpty(), "No record was acknowledged.");
        produced.removeAll(delivered);
        require(produced.isEmpty(), "The share group never delivered the offsets %s.", produced);
    }

    private static List<DescribeShareGroupOffsetsResponsePartition> progress(KafkaCalls calls) {
        DescribeShareGroupOffsetsRequestData request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(NAME)
                        .setTopics(null)));
        var response = (DescribeShareGroupOffsetsResponseData)
                calls.router().retry(() -> calls.atCoordinator(NAME, request, 1));
        return response.groups().get(0).topics().stream()
                .flatMap(described -> described.partitions().stream())
                .toList();
    }

    private final class Member {

        private final KafkaCalls calls;
        private final String id = Draw.uuid(stage.random());
        private final ShareSession session;
        private int epoch;

        Member(KafkaCalls calls) {
            this.calls = calls;
            this.session = new ShareSession(calls, topic, NAME, id);
        }

        boolean heartbeat() {
            ShareGroupHeartbeatRequestData request = new ShareGroupHeartbeatRequestData()
                    .setGroupId(NAME)
                    .setMemberId(id)
                    .setMemberEpoch(epoch)
                    .setSubscribedTopicNames(List.of(NAME));
            try {
                epoch = ((ShareGroupHeartbeatResponseData) calls.atCoordinator(NAME, request, 1)).memberEpoch();
                return true;
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.STALE_MEMBER_EPOCH);
                epoch = e.temporary() ? epoch : KafkaGroupService.JOIN_EPOCH;
                return false;
            }
        }

        void step() {
            if (epoch == KafkaGroupService.JOIN_EPOCH || Draw.oneIn(stage.random(), 4)) {
                heartbeat();
            }
            try {
                List<AcquiredRecords> ranges = acquire();
                if (stage.running() && Draw.oneIn(stage.random(), 15)) {
                    session.close();
                } else {
                    ranges.forEach(this::acknowledge);
                }
            } catch (CallFailure e) {
                e.expect(ErrorCode.LEASE_LOST);
            }
        }

        private List<AcquiredRecords> acquire() {
            long invokeNs = stage.nanoTime();
            List<AcquiredRecords> ranges = session.acquire();
            for (AcquiredRecords range : ranges) {
                stage.note("acquired " + range.firstOffset() + " to " + range.lastOffset());
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    require(
                            acceptedNs.getOrDefault(offset, Long.MAX_VALUE) > invokeNs,
                            "Offset %s was delivered after it was accepted.",
                            offset);
                    delivered.add(offset);
                }
            }
            return ranges;
        }

        private void acknowledge(AcquiredRecords range) {
            AcknowledgeType type = stage.running() && Draw.oneIn(stage.random(), 4)
                    ? Draw.oneOf(stage.random(), List.of(AcknowledgeType.values()))
                    : AcknowledgeType.ACCEPT;
            session.acknowledge(range, type);
            stage.note("acknowledged " + range.firstOffset() + " to " + range.lastOffset() + " with " + type);
            if (type == AcknowledgeType.ACCEPT) {
                LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .forEach(offset -> acceptedNs.put(offset, stage.nanoTime()));
            }
        }
    }
}
