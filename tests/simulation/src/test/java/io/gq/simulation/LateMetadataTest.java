package io.gq.simulation;

import static io.gq.simulation.Scene.ADMIN;
import static io.gq.simulation.Scene.QUEUE;
import static io.gq.simulation.Scene.RETRY;
import static io.gq.simulation.Scene.TIMEOUT;
import static io.gq.simulation.Scene.outcome;
import static io.gq.simulation.Scene.simulate;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.CoordinatorTopic;
import io.gq.core.service.TopicService;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.simulation.network.Link;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads metadata from a broker whose image is behind, or that cannot reach the controller. */
final class LateMetadataTest {

    @Test
    void shouldRejectTheListingsOfABrokerThatIsCutOffButLetClientsStart() {
        simulate(scene -> {
            scene.createJobQueue();
            Map<String, Supplier<Object>> listings = new LinkedHashMap<>();
            Stream.of(
                            AdminGrpc.getServiceDescriptor(),
                            SecurityGrpc.getServiceDescriptor(),
                            IssuersGrpc.getServiceDescriptor(),
                            RoutesGrpc.getServiceDescriptor(),
                            MovesGrpc.getServiceDescriptor(),
                            QueuesGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .filter(method -> method.getFullMethodName().matches(".*/List(?!DeadLetters).*"))
                    .forEach(method ->
                            listings.put(method.getFullMethodName(), () -> scene.callWithDefaults(1, method)));
            listings.put(
                    "unknown queue",
                    () -> scene.queues(1, ListQueuesRequest.newBuilder().setName("unknown")));
            listings.put(
                    "unknown route",
                    () -> scene.client.call(
                            1,
                            RoutesGrpc.getListMethod(),
                            ListRoutesRequest.newBuilder().setName("unknown").build(),
                            TIMEOUT));
            listings.put("groups", () -> scene.callWithDefaults(1, GroupsGrpc.getListMethod()));
            listings.put("coordinators", () -> scene.router.lookUp(1, CoordinatorTopic.NAME));
            assertThat(scene.together(listings)).hasSize(14).doesNotContainValue(RETRY);

            scene.isolate(1);

            for (int seconds : List.of(0, 30)) {
                scene.stage.pause(Duration.ofSeconds(seconds));
                assertThat(scene.together(listings))
                        .allSatisfy(
                                (name, outcome) -> assertThat(outcome).as(name).isEqualTo(RETRY));
            }
            assertThat(List.of(
                            scene.queues(1, ListQueuesRequest.newBuilder().setName(QUEUE)),
                            scene.queues(1, ListQueuesRequest.newBuilder().setMax(1))))
                    .allMatch(response -> response.getLastKnown() && response.getQueuesCount() == 1);
            var lastKnown = ListTopicsRequest.newBuilder().setLastKnown(true).build();
            assertThat(scene.client
                            .call(1, AdminGrpc.getListTopicsMethod(), lastKnown, TIMEOUT)
                            .getLastKnown())
                    .isTrue();
        });
    }

    @Test
    void shouldPassNoDryRunOfAMetadataChangeWithoutTheController() {
        simulate(scene -> {
            var topic = CreateTopicRequest.newBuilder()
                    .setName("new")
                    .setPartitions(1)
                    .setReplicas(1)
                    .setValidateOnly(true)
                    .build();
            var rebalance = RebalanceRequest.newBuilder().setValidateOnly(true).build();
            Map<String, Supplier<Object>> dryRuns = Map.of(
                    "topic", () -> scene.client.call(1, AdminGrpc.getCreateTopicMethod(), topic, TIMEOUT),
                    "rebalance", () -> scene.client.call(1, ScalingGrpc.getRebalanceMethod(), rebalance, TIMEOUT));
            assertThat(scene.together(dryRuns)).hasSize(2).doesNotContainValue(RETRY);

            scene.isolate(1);

            assertThat(scene.together(dryRuns).values()).containsOnly(RETRY);
        });
    }

    @Test
    void shouldMarkTheTopicsOfABrokerThatServesPartitionsWithoutAController() {
        simulate(scene -> {
            var single = new TopicService.NewTopic("single", 3, 1, Map.of());
            var unused = scene.service(1, all -> all.topics().create(ADMIN, single, TIMEOUT));
            assertThat(scene.callWithDefaults(1, AdminGrpc.getListTopicsMethod())
                            .getLastKnown())
                    .isFalse();

            scene.isolate(2);
            scene.isolate(3);
            scene.stage.pause(Duration.ofSeconds(15));

            var topics = scene.callWithDefaults(1, AdminGrpc.getListTopicsMethod());
            assertThat(topics.getLastKnown()).isTrue();
            assertThat(topics.getTopicsCount()).isOne();
        });
    }

    @Test
    void shouldWaitForMetadataThatIsLateAndReportNothingAsAbsentWithoutIt() {
        simulate(scene -> {
            scene.createJobQueue();
            int controller = scene.service(
                            1,
                            all -> completedFuture(
                                    all.cluster().describe(ADMIN, "grpc").controller()))
                    .value();
            int behind = controller % 3 + 1;
            Function<String, Map<String, Supplier<Object>>> lookups = name -> Map.of(
                    "describe", () -> scene.describe(behind, name),
                    "metadata", () -> scene.router.lookUp(behind, name).getName(),
                    "schedules",
                            () -> scene.client
                                    .call(
                                            behind,
                                            SchedulesGrpc.getListMethod(),
                                            ListScheduledRequest.newBuilder()
                                                    .setTopic(name)
                                                    .setRecordsMax(1)
                                                    .build(),
                                            TIMEOUT)
                                    .getPartitionsList());
            assertThat(scene.together(lookups.apply("missing")).values()).containsOnly("UNKNOWN_TOPIC");

            List<Link> links = scene.links(behind);
            links.forEach(link -> link.delay(Duration.ofMillis(100).toNanos()));
            scene.createTopic(controller, "late");
            Map<String, Supplier<Object>> calls = new LinkedHashMap<>(lookups.apply("late"));
            calls.put("list", () -> scene.topics(behind).contains("late"));
            Map<String, String> outcomes = scene.together(calls);
            assertThat(outcomes).containsAllEntriesOf(Map.of("describe", "late", "metadata", "late", "list", "true"));
            assertThat(outcomes.get("schedules"))
                    .as("a broker that leads no partition of the topic")
                    .isIn(RETRY, "[]");

            links.forEach(Link::cut);
            scene.createTopic(controller, "unseen");
            assertThat(scene.together(lookups.apply("unseen")).values()).containsOnly(RETRY);
            assertThat(scene.describe(behind, QUEUE)).isEqualTo(QUEUE);
            assertThat(outcome(() -> scene.describe(behind, CoordinatorTopic.NAME)))
                    .isEqualTo("UNKNOWN_TOPIC");
        });
    }
}
