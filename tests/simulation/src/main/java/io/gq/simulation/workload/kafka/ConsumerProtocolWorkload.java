package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.service.KafkaGroupService;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/**
 * Members of Kafka's consumer protocol (KIP-848). A member cannot commit for a partition once another member has received it in a later
 * epoch, and the members that remain share all partitions.
 */
public final class ConsumerProtocolWorkload implements Workload {

    private static final String NAME = "kafka-consumers";
    private static final int PARTITIONS = 3;

    private record Owner(String member, int epoch) {}

    private final Stage stage;
    private final Map<Integer, Owner> owners = new HashMap<>();
    private Topic topic;

    public ConsumerProtocolWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        topic = Topic.create(router, NAME, PARTITIONS, Map.of());
        new KafkaCalls(router).configure(NAME, Map.of("consumer.session.timeout.ms", "6000"));
    }

    @Override
    public void start() {
        for (int number = 0; number < 3; number++) {
            stage.spawn(NAME + "-" + number, () -> {
                KafkaCalls calls = new KafkaCalls(new Router(stage));
                Member member = new Member(calls);
                while (stage.running()) {
                    member.step();
                    if (Draw.oneIn(stage.random(), 20)) {
                        member.epoch = KafkaGroupService.LEAVE_EPOCH;
                        member.step();
                        member = new Member(calls);
                    }
                    stage.think(Duration.ofSeconds(1));
                }
            });
        }
    }

    @Override
    public void verify() {
        KafkaCalls calls = new KafkaCalls(Router.patient(stage));
        List<Member> members = List.of(new Member(calls), new Member(calls));
        Checks.eventually(stage, () -> "two new members share the partitions, whose owners are " + owners, () -> {
            members.forEach(Member::step);
            List<Integer> owned =
                    members.stream().flatMap(member -> member.owned.stream()).toList();
            return owned.size() == PARTITIONS
                    && Set.copyOf(owned).size() == PARTITIONS
                    && members.stream().noneMatch(member -> member.owned.isEmpty());
        });
    }

    private final class Member {

        private final KafkaCalls calls;
        private final String id = Draw.uuid(stage.random());
        private List<Integer> owned = List.of();
        private int epoch = KafkaGroupService.JOIN_EPOCH;

        Member(KafkaCalls calls) {
            this.calls = calls;
        }

        void step() {
            try {
                if (epoch > 0 && !owned.isEmpty()) {
                    commit(Draw.oneOf(stage.random(), owned));
                }
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.STALE_MEMBER_EPOCH);
            }
            try {
                heartbeat();
            } catch (CallFailure e) {
                e.expect(ErrorCode.UNKNOWN_MEMBER, ErrorCode.STALE_MEMBER_EPOCH);
                if (!e.temporary()) {
                    stage.reached("kafka consumer: member had to rejoin");
                    epoch = KafkaGroupService.JOIN_EPOCH;
                    owned = List.of();
                }
            }
        }

        private void heartbeat() {
            TopicPartitions reported =
                    new TopicPartitions().setTopicId(KafkaCalls.id(topic)).setPartitions(owned);
            ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId(NAME)
                    .setMemberId(id)
                    .setMemberEpoch(epoch)
                    .setRebalanceTimeoutMs(10_000)
                    .setSubscribedTopicNames(List.of(NAME))
                    .setTopicPartitions(owned.isEmpty() ? List.of() : List.of(reported));
            var result = (ConsumerGroupHeartbeatResponseData) calls.atCoordinator(NAME, request, calls.version(0, 1));
            epoch = result.memberEpoch();
            if (result.assignment() != null) {
                owned = result.assignment().topicPartitions().stream()
                        .flatMap(assigned -> assigned.partitions().stream())
                        .toList();
                stage.note(id + " owns " + owned + " in epoch " + epoch);
            }
            owned.forEach(partition -> owners.merge(
                    partition, new Owner(id, epoch), (known, now) -> now.epoch() > known.epoch() ? now : known));
        }

        private void commit(int partition) {
            Owner owner = Objects.requireNonNull(owners.get(partition));
            calls.commit(
                    new OffsetCommitRequestData()
                            .setGroupId(NAME)
                            .setMemberId(id)
                            .setGenerationIdOrMemberEpoch(epoch),
                    partition,
                    0);
            require(
                    owner.member().equals(id),
                    "%s committed for partition %s in epoch %s after %s had received it.",
                    id,
                    partition,
                    epoch,
                    owner);
        }
    }
}
