package io.gq.simulation;

import static io.gq.simulation.Scene.ADMIN;
import static io.gq.simulation.Scene.GROUP;
import static io.gq.simulation.Scene.PARTITION;
import static io.gq.simulation.Scene.QUEUE;
import static io.gq.simulation.Scene.RETRY;
import static io.gq.simulation.Scene.TIMEOUT;
import static io.gq.simulation.Scene.TOPIC;
import static io.gq.simulation.Scene.heartbeat;
import static io.gq.simulation.Scene.outcome;
import static io.gq.simulation.Scene.shares;
import static io.gq.simulation.Scene.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicId;
import io.gq.core.queue.QueueDepth;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListGroupsRequest;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.proto.v1.TransferLeaderRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Calls a broker that is cut off from the others, before it has noticed. Time is simulated, so every call arrives within that window. */
final class StaleReadsTest {

    @Test
    void shouldReportNothingAsAbsentFromAPartitionLeaderThatCannotConfirm() {
        simulate(scene -> {
            scene.createJobQueue();
            int leader = scene.leader(PARTITION);
            Map<String, Supplier<Object>> listings = new LinkedHashMap<>();
            listings.put("job", () -> scene.jobs(leader, job("unknown")).getPartitionsList());
            listings.put(
                    "jobs",
                    () -> scene.jobs(leader, JobsRequest.newBuilder().setMax(10))
                            .getPartitionsList());
            listings.put(
                    "depth",
                    () -> scene.service(leader, all -> all.queues().depth(ADMIN, QUEUE)).stream()
                            .map(QueueDepth::partition)
                            .toList());
            listings.put(
                    "workers",
                    () -> scene.service(leader, all -> all.queues().workers(ADMIN, QUEUE, "", 10))
                            .partitions());
            listings.put(
                    "delayed",
                    () -> scene.service(
                                    leader,
                                    all -> all.schedules().list(ADMIN, TOPIC, ScheduleService.Position.START, 10))
                            .partitions());
            Map<String, Supplier<Object>> single = new LinkedHashMap<>();
            single.put("batch", () -> scene.service(leader, all -> all.queues().batch(ADMIN, QUEUE, "unknown")));
            single.put(
                    "schedules",
                    () -> scene.service(leader, all -> all.schedules().named(ADMIN, TOPIC, "", 10)));
            single.put(
                    "cancel", () -> scene.service(leader, all -> all.schedules().cancel(ADMIN, TOPIC, 0, 99)));
            single.put(
                    "half messages",
                    () -> scene.service(
                            leader,
                            all -> all.halfMessages()
                                    .list(ADMIN, TOPIC, 0, new HalfMessageService.Filter("", "", false), 0)));
            single.put(
                    "producers",
                    () -> scene.service(leader, all -> all.transactions().describeProducers(ADMIN, TOPIC, 0)));
            single.put(
                    "dead letters",
                    () -> scene.client.call(
                            leader,
                            QueuesGrpc.getListDeadLettersMethod(),
                            ListDeadLettersRequest.newBuilder()
                                    .setScan(DeadLetterScan.newBuilder()
                                            .setQueue(QUEUE)
                                            .setMax(10))
                                    .build(),
                            TIMEOUT));
            assertThat(scene.together(listings).values()).containsOnly("[0]");
            assertThat(scene.together(single)).doesNotContainValue(RETRY);
            scene.enqueue("known");
            Map<String, Supplier<Object>> calls = new LinkedHashMap<>(listings);
            calls.putAll(single);
            calls.put("found", () -> scene.jobs(leader, job("known")).getJobsCount());
            calls.put(
                    "first pass",
                    () -> scene.jobs(leader, job("unknown").setUnconfirmed(true))
                            .getPartitionsList());

            scene.isolate(leader);

            Map<String, String> expected = new TreeMap<>(Map.of("found", "1", "first pass", "[0]"));
            listings.keySet().forEach(name -> expected.put(name, "[]"));
            calls.keySet().forEach(name -> expected.putIfAbsent(name, RETRY));
            assertThat(scene.together(calls)).isEqualTo(expected);
        });
    }

    @Test
    void shouldNotReportAnEmptyPurgeFromALeaderThatCannotConfirm() {
        simulate(scene -> {
            scene.createJobQueue();
            int leader = scene.leader(PARTITION);

            scene.isolate(leader);

            assertThat(outcome(() -> scene.service(leader, all -> all.queues().purge(ADMIN, "plain", 0))))
                    .isEqualTo(RETRY);
        });
    }

    @Test
    void shouldReportNothingAsAbsentFromACoordinatorThatCannotConfirm() {
        simulate(scene -> {
            TopicId topic = scene.createJobQueue();
            int coordinator = scene.join(new Member(GROUP, "first"));
            Map<String, Supplier<Object>> calls = new LinkedHashMap<>();
            calls.put(
                    "groups",
                    () -> scene.service(coordinator, all -> all.groups().list(ADMIN)));
            calls.put(
                    "Kafka's groups",
                    () -> scene.service(
                            coordinator, all -> all.groupProtocols().groups().listRecentlyLed(ADMIN)));
            calls.put(
                    "transactions",
                    () -> scene.client.call(
                            coordinator,
                            TransactionsGrpc.getListMethod(),
                            ListTransactionsRequest.getDefaultInstance(),
                            TIMEOUT));
            calls.put(
                    "transaction",
                    () -> scene.service(coordinator, all -> all.transactions().describe(ADMIN, GROUP)));
            calls.put(
                    "offsets",
                    () -> scene.service(coordinator, all -> all.groups().committed(ADMIN, GROUP)));
            calls.put(
                    "share group",
                    () -> scene.service(
                            coordinator, all -> all.groupProtocols().groups().describe(ADMIN, GROUP)));
            calls.put(
                    "share member",
                    () -> scene.service(
                            coordinator,
                            all -> shares(all).heartbeat(ADMIN, heartbeat(new Member(GROUP, "second"), 1, null))));
            calls.put(
                    "delete",
                    () -> scene.service(
                            coordinator, all -> all.groupProtocols().groups().delete(ADMIN, GROUP)));
            calls.put(
                    "delete offsets",
                    () -> scene.service(coordinator, all -> shares(all).deleteOffsets(ADMIN, GROUP, topic)));
            calls.put(
                    "reset offsets",
                    () -> scene.service(
                            coordinator, all -> shares(all).resetOffsets(ADMIN, GROUP, topic, Map.of(0, 0L))));
            assertThat(scene.together(calls)).doesNotContainValue(RETRY);

            scene.isolate(coordinator);

            assertThat(scene.together(calls))
                    .allSatisfy((name, outcome) -> assertThat(outcome).as(name).isEqualTo(RETRY));
        });
    }

    @Test
    void shouldListNoGroupsOrTransactionsWhileShardsHaveNoLeader() {
        simulate(scene -> {
            scene.createJobQueue();
            int node = scene.join(new Member(GROUP, "first"));
            Map<String, Supplier<Object>> calls = Map.of(
                    "groups", () -> scene.service(node, all -> all.groups().list(ADMIN)),
                    "a shard's groups",
                            () -> scene.service(node, all -> all.groups().list(ADMIN, List.of(scene.shard()))),
                    "a shard's transactions",
                            () -> scene.service(node, all -> all.transactions().list(ADMIN, List.of(scene.shard()))),
                    "Kafka's groups", () -> scene.kafkaGroups(node),
                    "Kafka's transactions",
                            () -> scene.service(node, all -> all.transactions().listRecentlyLed(ADMIN)));
            assertThat(scene.together(calls)).doesNotContainValue(RETRY);

            scene.isolate(1);
            scene.isolate(2);
            scene.stage.pause(Duration.ofSeconds(15));

            assertThat(scene.together(calls).values()).containsOnly(RETRY);
        });
    }

    @Test
    void shouldLoseNoGroupOrTransactionOfAShardThatMovesDuringAListing() {
        simulate(scene -> {
            scene.createJobQueue();
            int former = scene.join(new Member(GROUP, "first"));
            var unused = scene.service(former, all -> all.transactions().initProducer(ADMIN, GROUP, TIMEOUT, null));
            int next = former % 3 + 1;
            scene.stage.pause(Duration.ofSeconds(4));
            assertThat(scene.kafkaGroups(next)).isEmpty();

            var transfer = TransferLeaderRequest.newBuilder()
                    .setTopic(CoordinatorTopic.NAME)
                    .setPartition(scene.shard())
                    .setToNode(next)
                    .build();
            scene.client.call(former, AdminGrpc.getTransferLeaderMethod(), transfer, TIMEOUT);
            scene.stage.pause(Duration.ofSeconds(1));

            assertThat(scene.kafkaGroups(former)).containsExactly(GROUP);
            assertThat(scene.<List<?>>service(
                            former,
                            all -> all.transactions().listRecentlyLed(ADMIN).thenApply(list -> list)))
                    .hasSize(1);
            var groups = ListGroupsRequest.newBuilder().addShards(scene.shard()).build();
            var transactions = ListTransactionsRequest.newBuilder()
                    .addShards(scene.shard())
                    .setIncludeIdle(true)
                    .build();
            Function<Integer, Map<String, Supplier<Object>>> named = node -> Map.of(
                    "groups",
                            () -> scene.client
                                    .call(node, GroupsGrpc.getListMethod(), groups, TIMEOUT)
                                    .getGroupsCount(),
                    "transactions",
                            () -> scene.client
                                    .call(node, TransactionsGrpc.getListMethod(), transactions, TIMEOUT)
                                    .getTransactionsCount());
            assertThat(scene.together(named.apply(former)).values()).containsOnly(RETRY);
            assertThat(scene.together(named.apply(next))).isEqualTo(Map.of("groups", "0", "transactions", "1"));

            scene.stage.pause(Duration.ofSeconds(3));
            assertThat(scene.kafkaGroups(former)).isEmpty();
            assertThat(scene.kafkaGroups(next)).containsExactly(GROUP);
        });
    }

    private static JobsRequest.Builder job(String id) {
        return JobsRequest.newBuilder().addIds(id);
    }
}
