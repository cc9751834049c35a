package io.gq.simulation.workload.holds;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.CreateRouteRequest;
import io.gq.proto.v1.RouteRule;
import io.gq.proto.v1.RouteSpec;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.SetRoutePausedRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.SimpleQueue;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Checks that retention deletes nothing that a feature still needs. The topic keeps records for a few seconds, while delays, half
 * messages, transactions, a slow queue and a paused route need them for longer. Every record must reach the queue, and the route's target once.
 */
public final class HoldWorkload implements Workload {

    private static final String NAME = "holds";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private Topic topic;
    private Topic target;
    private SimpleQueue queue;
    private MixedWriter writer;

    public HoldWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        topic = Topic.create(
                router, NAME, 1, Map.of("retention_ms", Integer.toString(Draw.between(random, 1_000, 5_000))));
        target = Topic.create(router, NAME + "-copies", 1, Map.of());
        queue = SimpleQueue.create(router, topic, random.nextBoolean());
        RouteSpec.Builder spec = RouteSpec.newBuilder()
                .setSource(NAME)
                .addRules(RouteRule.newBuilder().setCondition("not key exists").setTarget(target.name()))
                .setDeadLetterTopic(NAME + "-dead");
        try {
            router.atAny(
                    RoutesGrpc.getCreateMethod(),
                    CreateRouteRequest.newBuilder().setName(NAME).setSpec(spec).build());
        } catch (CallFailure e) {
            require(e.is(ErrorCode.ROUTE_EXISTS) && e.outcomeUnknown(), "The route could not be created: %s", e);
        }
        writer = new MixedWriter(new Router(stage), topic);
    }

    @Override
    public void start() {
        Router own = new Router(stage);
        Actors.repeat(stage, NAME + "-writer", Duration.ofMillis(500), writer::write);
        Actors.repeat(
                stage,
                NAME + "-worker",
                Draw.millis(random, 1_000, 10_000),
                () -> queue.work(own, Draw.between(random, 1, 40)));
        Actors.repeat(
                stage, NAME + "-operator", Duration.ofSeconds(8), () -> setRoutePaused(own, Draw.oneIn(random, 3)));
    }

    private void setRoutePaused(Router through, boolean paused) {
        stage.note(NAME + (paused ? ": pause" : ": resume") + " the route");
        through.atAny(
                RoutesGrpc.getSetPausedMethod(),
                SetRoutePausedRequest.newBuilder()
                        .setName(NAME)
                        .setPaused(paused)
                        .build());
    }

    @Override
    public void verify() {
        if (Log.linearizable(router, topic.partition(0)).startOffset() > 0) {
            stage.reached("holds: retention deleted records during the faults");
        }
        Checks.eventually(stage, () -> "a record is acknowledged and every half message is committed", () -> {
            if (writer.owed().isEmpty()) {
                writer.write();
            }
            return !writer.commitOldest(router) && !writer.owed().isEmpty();
        });
        writer.close();
        setRoutePaused(router, false);
        queue.drain(router, writer.owed());
        LogReader reader = new LogReader(router, target.partition(0));
        Set<String> copies = new HashSet<>();
        Checks.eventually(
                stage,
                () -> "the route copies "
                        + writer.owed().stream()
                                .filter(value -> !copies.contains(value))
                                .toList(),
                () -> {
                    reader.poll(Duration.ofSeconds(1))
                            .forEach(copy -> require(copies.add(copy.value()), "The route copied %s twice.", copy));
                    return copies.containsAll(writer.owed());
                });
        for (String value : writer.forbidden()) {
            require(
                    !copies.contains(value) && !queue.delivered().contains(value),
                    "%s was delivered, but never committed.",
                    value);
        }
    }
}
