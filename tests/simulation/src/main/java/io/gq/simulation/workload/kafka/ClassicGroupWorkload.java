package io.gq.simulation.workload.kafka;

import static io.gq.simulation.workload.client.Checks.require;
import static io.gq.simulation.workload.kafka.KafkaCalls.ADMIN;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Members of Kafka's classic protocol. A generation has one leader, each member receives what that leader assigned to it, and a commit is
 * rejected once any member has joined a later generation.
 */
public final class ClassicGroupWorkload implements Workload {

    private static final String NAME = "kafka-groups";
    private static final Duration SESSION = Duration.ofSeconds(6);
    private static final Duration REBALANCE = Duration.ofSeconds(5);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(12);

    private final Stage stage;
    private final NavigableMap<Integer, String> leaders = new TreeMap<>();
    private Topic topic;
    private long commits;

    public ClassicGroupWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        topic = Topic.create(Router.patient(stage), NAME, 1, Map.of());
    }

    @Override
    public void start() {
        for (int number = 0; number < 3; number++) {
            String name = NAME + "-" + number;
            stage.spawn(name, () -> {
                Member member =
                        new Member(new KafkaCalls(new Router(stage)), Draw.oneIn(stage.random(), 3) ? name : "");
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
        Member member = new Member(calls, "");
        Checks.eventually(
                stage,
                () -> "a new member is alone in " + calls.describe(NAME),
                () -> member.step() && calls.describe(NAME).members().size() == 1);
        List<GroupService.Offset> committed = calls.router()
                .retry(() -> calls.atCoordinator(
                        NAME, services -> services.groupProtocols().groups().committed(ADMIN, NAME)));
        require(
                committed.size() == 1 && committed.get(0).offset() == commits,
                "The last commit was %s, but the group has %s.",
                commits,
                committed);
    }

    private static ByteBuffer assignment(int generation, String member) {
        return StandardCharsets.UTF_8.encode(generation + " " + member);
    }

    private final class Member {

        private final KafkaCalls calls;
        private final String instance;
        private String id = "";
        private @Nullable Membership membership;

        Member(KafkaCalls calls, String instance) {
            this.calls = calls;
            this.instance = instance;
        }

        /** Returns whether it has committed. */
        boolean step() {
            try {
                Membership current = membership != null ? membership : join();
                membership = current;
                if (stage.running() && Draw.oneIn(stage.random(), 20)) {
                    leave();
                    return false;
                }
                commit(current);
                calls.atCoordinator(
                        NAME, services -> services.groupProtocols().classic().heartbeat(ADMIN, current));
                return true;
            } catch (CallFailure e) {
                e.expect(
                        ErrorCode.UNKNOWN_MEMBER,
                        ErrorCode.MEMBER_FENCED,
                        ErrorCode.STALE_GENERATION,
                        ErrorCode.REBALANCE_IN_PROGRESS);
                stage.note(id + ": " + e.getMessage());
                membership = e.temporary() ? membership : null;
                id = e.is(ErrorCode.UNKNOWN_MEMBER, ErrorCode.MEMBER_FENCED) ? "" : id;
                return false;
            }
        }

        private ClassicGroupService.Join request() {
            return new ClassicGroupService.Join(
                    NAME,
                    id,
                    instance,
                    KafkaCalls.consumer(NAME),
                    SESSION,
                    REBALANCE,
                    "simulated",
                    List.of(new ClassicGroupService.Protocol("any", ByteBuffer.allocate(0))));
        }

        private Membership join() {
            if (id.isEmpty() && instance.isEmpty()) {
                ClassicGroupService.Join first = request();
                id = calls.atCoordinator(
                        NAME,
                        services -> CompletableFuture.completedFuture(
                                services.groupProtocols().classic().reserveMemberId(ADMIN, first)));
            }
            ClassicGroupService.Join request = request();
            ClassicGroupService.Joined joined = calls.atCoordinator(
                    NAME,
                    JOIN_TIMEOUT,
                    services -> services.groupProtocols().classic().join(ADMIN, request));
            id = joined.member();
            int generation = joined.generation();
            stage.note(id + " joined generation " + generation + " under " + joined.leader());
            String leader = leaders.computeIfAbsent(generation, unused -> identity(joined.leader()));
            require(
                    leader.equals(identity(joined.leader())),
                    "Generation %s has two leaders: %s and %s.",
                    generation,
                    leader,
                    joined);
            Map<String, ByteBuffer> assignments = new TreeMap<>();
            joined.members()
                    .forEach(one -> assignments.put(
                            one.member(),
                            assignment(generation, one.instance().isEmpty() ? one.member() : one.instance())));
            Membership current = new Membership(NAME, id, instance, generation);
            ByteBuffer assigned = calls.atCoordinator(
                    NAME,
                    JOIN_TIMEOUT,
                    services -> services.groupProtocols().classic().sync(ADMIN, current, "", "", assignments));
            require(
                    assigned.equals(assignment(generation, instance.isEmpty() ? id : instance)),
                    "%s received the assignment '%s'.",
                    current,
                    StandardCharsets.UTF_8.decode(assigned.duplicate()));
            return current;
        }

        /** A static member gets a new id when it restarts within a generation. That id starts with its instance id. */
        private String identity(String member) {
            return member.matches(NAME + "-\\d-.*") ? member.substring(0, NAME.length() + 2) : member;
        }

        private void commit(Membership current) {
            int newest = leaders.lastKey();
            List<GroupService.Offset> offsets =
                    List.of(new GroupService.Offset(KafkaCalls.id(topic), NAME, 0, ++commits, ""));
            BrokerException rejection = calls.atCoordinator(
                            NAME, services -> services.groupProtocols().groups().commit(ADMIN, current, offsets))
                    .get(0);
            require(rejection == null, "The commit of %s was rejected: %s", current, rejection);
            require(current.generation() == newest, "%s committed after generation %s had started.", current, newest);
        }

        private void leave() {
            String leaving = id;
            id = "";
            membership = null;
            calls.atCoordinator(
                    NAME, services -> services.groupProtocols().classic().leave(ADMIN, NAME, leaving, instance));
        }
    }
}
