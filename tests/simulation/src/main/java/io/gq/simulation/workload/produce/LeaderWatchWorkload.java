package io.gq.simulation.workload.produce;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.gq.proto.v1.HelloResponse;
import io.gq.proto.v1.LeaderHint;
import io.gq.proto.v1.LeaderNews;
import io.gq.proto.v1.NewLeader;
import io.gq.proto.v1.WatchLeadersRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that the brokers never announce two leaders for one term, and that every broker ends up announcing the actual leader. */
public final class LeaderWatchWorkload implements Workload {

    private static final String NAME = "watches";

    /** A broker sends a message at least once a second. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    private record Term(ByteString topicId, int partition, long number) {}

    private final Stage stage;
    private final Router router;
    private final Map<Term, Integer> leaders = new HashMap<>();
    private Topic topic;

    public LeaderWatchWorkload(Stage stage) {
        this.stage = stage;
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        topic = Topic.create(router, NAME, 1, Map.of());
    }

    @Override
    public void start() {
        for (int number = 0; number < 2; number++) {
            Router own = new Router(stage);
            WatchLeadersRequest request = number == 0 ? WatchLeadersRequest.getDefaultInstance() : ownTopic();
            Actors.repeat(
                    stage, NAME + "-" + number, Duration.ofSeconds(1), () -> watch(own, own.anyBroker(), request, 20));
        }
    }

    private WatchLeadersRequest ownTopic() {
        return WatchLeadersRequest.newBuilder().addTopics(NAME).build();
    }

    /** Returns the announcements in this many messages. */
    private List<NewLeader> watch(Router own, int node, WatchLeadersRequest request, int messages) {
        HelloResponse hello = own.call(
                node,
                BrokerGrpc.getHelloMethod(),
                HelloRequest.newBuilder().setClientName(NAME).build());
        CallFailure.throwIfSet(hello.getError());
        require(hello.getNodeId() == node, "Broker %s introduces itself as %s.", node, hello.getNodeId());
        List<NewLeader> announced = new ArrayList<>();
        try (var stream = own.client().open(node, BrokerGrpc.getWatchLeadersMethod())) {
            stream.send(request);
            stream.halfClose();
            long version = 0;
            for (int i = 0; i < messages; i++) {
                LeaderNews news = stream.next(SILENCE_MAX)
                        .orElseThrow(() -> CallFailure.of(ErrorCode.TIMEOUT, "The watch is unresponsive."));
                require(
                        news.getTopicsVersion() >= version,
                        "Broker %s reported version %s after %s.",
                        node,
                        news.getTopicsVersion(),
                        version);
                version = news.getTopicsVersion();
                news.getLeadersList().forEach(this::check);
                announced.addAll(news.getLeadersList());
            }
        } catch (StatusRuntimeException e) {
            throw CallFailure.of(e);
        }
        return announced;
    }

    private void check(NewLeader announced) {
        LeaderHint leader = announced.getLeader();
        Integer other = leaders.putIfAbsent(
                new Term(announced.getTopic().getId(), announced.getPartition(), leader.getTerm()), leader.getNodeId());
        require(
                other == null || other == leader.getNodeId(),
                "Broker %s was announced for the same term as %s",
                other,
                announced);
    }

    @Override
    public void verify() {
        try (var producer = new Producer(router, NAME)) {
            for (int node : stage.brokers()) {
                Checks.eventually(
                        stage, () -> "broker " + node + " announces the leader that acknowledges records", () -> {
                            long term = producer.send(topic.partition(0), NewRecord.of(NAME))
                                    .orThrow()
                                    .response()
                                    .getTerm();
                            return router.retry(() -> watch(router, node, ownTopic(), 1)).stream()
                                    .anyMatch(one -> one.getLeader().getTerm() == term);
                        });
            }
        }
    }
}
