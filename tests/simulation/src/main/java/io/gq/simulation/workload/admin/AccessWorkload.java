package io.gq.simulation.workload.admin;

import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.SimpleQueue;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Grants access and withdraws it again, each time to a new user. Once a broker has seen a withdrawal, no request that needs the permission may succeed
 * there: not on a stream that was open before, and not after a restart.
 */
public final class AccessWorkload implements Workload {

    static final String TOPIC = "access";

    private final Stage stage;
    private final List<Grant> grants = new ArrayList<>();
    private Topic topic;
    private int users;

    public AccessWorkload(Stage stage) {
        this.stage = stage;
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        topic = Topic.create(router, TOPIC, 1, Map.of());
        SimpleQueue.create(router, topic, false);
    }

    @Override
    public void start() {
        stage.spawn("access", () -> {
            Operator operator = new Operator(stage);
            while (stage.running()) {
                Optional<Grant> grant = Grant.create(stage, operator, topic, "user-" + users++);
                grant.ifPresent(grants::add);
                stage.think(Duration.ofSeconds(2));
                grant.ifPresent(Grant::withdraw);
            }
        });
        for (int node : stage.brokers()) {
            stage.spawn("access " + node, () -> {
                while (stage.running()) {
                    if (!grants.isEmpty()) {
                        Grant latest = grants.get(grants.size() - 1);
                        (stage.random().nextBoolean() ? latest : Draw.oneOf(stage.random(), grants)).probe(node);
                    }
                    stage.think(Duration.ofMillis(500));
                }
            });
        }
    }

    @Override
    public void verify() {
        Grant fresh = Grant.create(stage, new Operator(stage), topic, "user-last")
                .orElseThrow(() -> new AssertionError("Access cannot be granted."));
        for (int node : stage.brokers()) {
            Checks.eventually(stage, () -> "broker " + node + " admits a new user", () -> fresh.probe(node));
        }
        fresh.withdraw();
        grants.add(fresh);
        for (Grant grant : grants) {
            for (int node : stage.brokers()) {
                Checks.eventually(
                        stage, () -> "broker " + node + " rejects " + grant, () -> grant.hasSeenWithdrawal(node));
                grant.probe(node);
            }
        }
    }
}
