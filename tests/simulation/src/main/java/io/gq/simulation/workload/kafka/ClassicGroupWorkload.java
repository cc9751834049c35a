package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.jspecify.annotations.Nullable;

/**
 * Members of Kafka's classic protocol. A generation has one leader, each member receives what that leader assigned to it, and a commit is
 * rejected once any member has joined a later generation.
 */
public final class ClassicGroupWorkload implements Workload {

    private static final String NAME = "kafka-groups";
    private static final int SESSION_MS = 6_000;
    private static final int REBALANCE_MS = 5_000;
    private static final int NOT_JOINED = -1;
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(12);

    private final Stage stage;
    private final NavigableMap<Integer, String> leaders = new TreeMap<>();
    private long commits;

    public ClassicGroupWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Topic.create(Router.patient(stage), NAME, 1, Map.of());
    }

    @Override
    public void start() {
        for (int number = 0; number < 3; number++) {
            String name = NAME + "-" + number;
            stage.spawn(name, () -> {
                Member member =
                        new Member(new KafkaCalls(new Router(stage)), Draw.oneIn(stage.random(), 3) ? name : null);
                while (stage.running()) {
                    member.step();
                    stage.think(Duration.ofSeconds(1));
                }
            });
        }
    }

    @Override
    public void verify() {
        KafkaCalls calls = new KafkaCalls(Router.patient(stage));
        Member member = new Member(calls, null);
        Checks.eventually(
                stage,
                () -> "a new member is alone in " + describe(calls),
                () -> member.step() && describe(calls).members().size() == 1);
        List<Long> committed = calls.committed(NAME);
        require(
                committed.equals(List.of(commits)),
                "The last commit was %s, but the group has %s.",
                commits,
                committed);
    }

    private static DescribedGroup describe(KafkaCalls calls) {
        DescribeGroupsRequestData request = new DescribeGroupsRequestData().setGroups(List.of(NAME));
        return ((DescribeGroupsResponseData) calls.router().retry(() -> calls.atCoordinator(NAME, request, 6)))
                .groups()
                .get(0);
    }

    private static byte[] assignment(int generation, String member, @Nullable String instance) {
        return (generation + " " + (instance == null ? member : instance)).getBytes(StandardCharsets.UTF_8);
    }

    private final class Member {

        private final KafkaCalls calls;
        private final @Nullable String instance;
        private String id = "";
        private int generation = NOT_JOINED;

        Member(KafkaCalls calls, @Nullable String instance) {
            this.calls = calls;
            this.instance = instance;
        }

        /** Returns whether it has committed. */
        boolean step() {
            try {
                if (generation == NOT_JOINED) {
                    generation = sync(join());
                }
                if (stage.running() && Draw.oneIn(stage.random(), 20)) {
                    leave();
                    return false;
                }
                commit();
                HeartbeatRequestData heartbeat = new HeartbeatRequestData()
                        .setGroupId(NAME)
                        .setMemberId(id)
                        .setGroupInstanceId(instance)
                        .setGenerationId(generation);
                calls.atCoordinator(NAME, heartbeat, calls.version(3, 4));
                return true;
            } catch (CallFailure e) {
                e.expect(
                        ErrorCode.UNKNOWN_MEMBER,
                        ErrorCode.MEMBER_FENCED,
                        ErrorCode.STALE_GENERATION,
                        ErrorCode.REBALANCE_IN_PROGRESS);
                stage.note(id + ": " + e.getMessage());
                generation = e.temporary() ? generation : NOT_JOINED;
                id = e.is(ErrorCode.UNKNOWN_MEMBER, ErrorCode.MEMBER_FENCED) ? "" : id;
                return false;
            }
        }

        private JoinGroupResponseData join() {
            JoinGroupRequestData request = new JoinGroupRequestData()
                    .setGroupId(NAME)
                    .setMemberId(id)
                    .setGroupInstanceId(instance)
                    .setSessionTimeoutMs(SESSION_MS)
                    .setRebalanceTimeoutMs(REBALANCE_MS)
                    .setProtocolType("simulated");
            request.protocols().add(new JoinGroupRequestProtocol().setName("any"));
            var joined = (JoinGroupResponseData) calls.router().onceAtCoordinator(NAME, node -> {
                AbstractResponse response = calls.exchange(node, request, 9, JOIN_TIMEOUT);
                if (response instanceof JoinGroupResponse first && first.error() == Errors.MEMBER_ID_REQUIRED) {
                    id = first.data().memberId();
                    response = calls.exchange(node, request.setMemberId(id), 9, JOIN_TIMEOUT);
                }
                return KafkaFailures.check(response).data();
            });
            id = joined.memberId();
            stage.note(id + " joined generation " + joined.generationId() + " under " + joined.leader());
            String leader = leaders.computeIfAbsent(joined.generationId(), unused -> identity(joined.leader()));
            require(
                    leader.equals(identity(joined.leader())),
                    "A generation has two leaders: %s and %s.",
                    leader,
                    joined);
            return joined;
        }

        /** Returns the generation. */
        private int sync(JoinGroupResponseData joined) {
            SyncGroupRequestData request = new SyncGroupRequestData()
                    .setGroupId(NAME)
                    .setMemberId(id)
                    .setGroupInstanceId(instance)
                    .setGenerationId(joined.generationId());
            joined.members()
                    .forEach(one -> request.assignments()
                            .add(new SyncGroupRequestAssignment()
                                    .setMemberId(one.memberId())
                                    .setAssignment(
                                            assignment(joined.generationId(), one.memberId(), one.groupInstanceId()))));
            var synced = (SyncGroupResponseData) calls.router()
                    .onceAtCoordinator(
                            NAME,
                            node -> KafkaFailures.check(
                                            calls.exchange(node, request, calls.version(3, 5), JOIN_TIMEOUT))
                                    .data());
            require(
                    Arrays.equals(synced.assignment(), assignment(joined.generationId(), id, instance)),
                    "%s received the assignment '%s' in generation %s.",
                    id,
                    new String(synced.assignment(), StandardCharsets.UTF_8),
                    joined.generationId());
            return joined.generationId();
        }

        /** A static member gets a new id when it restarts within a generation. That id starts with its instance id. */
        private String identity(String member) {
            return member.matches(NAME + "-\\d-.*") ? member.substring(0, NAME.length() + 2) : member;
        }

        private void commit() {
            int newest = leaders.lastKey();
            calls.commit(
                    new OffsetCommitRequestData()
                            .setGroupId(NAME)
                            .setMemberId(id)
                            .setGroupInstanceId(instance)
                            .setGenerationIdOrMemberEpoch(generation),
                    0,
                    ++commits);
            require(
                    generation == newest,
                    "%s committed in generation %s after %s had started.",
                    id,
                    generation,
                    newest);
        }

        private void leave() {
            LeaveGroupRequestData request = new LeaveGroupRequestData()
                    .setGroupId(NAME)
                    .setMembers(List.of(new MemberIdentity().setMemberId(id).setGroupInstanceId(instance)));
            id = "";
            generation = NOT_JOINED;
            calls.atCoordinator(NAME, request, calls.version(3, 5));
        }
    }
}
