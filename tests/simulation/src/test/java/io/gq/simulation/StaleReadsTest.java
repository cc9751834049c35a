package io.gq.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicId;
import io.gq.core.TopicPartition;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.Services;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.ListDeadLettersRequest;
import io.gq.proto.v1.ListGroupsRequest;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.MovesGrpc;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.proto.v1.TransferLeaderRequest;
import io.gq.simulation.cluster.Cluster;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.admin.Superuser;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Calls a broker that is cut off from the others, before it has noticed. Time is simulated, so every call arrives within that window. */
final class StaleReadsTest {

    private static final Principal ADMIN = new Principal(Principal.USER, Superuser.NAME);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String QUEUE = "mails";
    private static final TopicSpec TOPIC = TopicSpec.named(QUEUE);
    private static final TopicPartition PARTITION = new TopicPartition(QUEUE, 0);
    private static final String GROUP = "billing";

    private static final String RETRY = "a retriable error";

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
    void shouldAcceptABatchOfSettlementsThatIsRepeatedAtTheNextLeader() {
        simulate(scene -> {
            scene.createJobQueue();
            List.of("a", "b", "c", "d").forEach(scene::enqueue);
            int leader = scene.leader(PARTITION);
            var lease = LeaseRequest.newBuilder()
                    .setQueue(QUEUE)
                    .setWorker("w")
                    .setRecordsMax(4)
                    .setBytesMax(1 << 20)
                    .build();
            long token = scene.client
                    .call(leader, QueuesGrpc.getLeaseMethod(), lease, TIMEOUT)
                    .getRecords(0)
                    .getToken();
            SettleRequest.Builder batch = SettleRequest.newBuilder().setQueue(QUEUE);
            for (String kind : List.of("ACKNOWLEDGE", "RELEASE", "RETRY", "REJECT")) {
                batch.addSettlements(Settlement.newBuilder()
                        .setKind(SettlementKind.valueOf("SETTLEMENT_KIND_" + kind))
                        .setFromOffset(batch.getSettlementsCount())
                        .setToOffset(batch.getSettlementsCount() + 1L)
                        .setToken(token)
                        .setCause("text"));
            }
            assertThat(scene.settle(leader, batch)).containsExactly("", "", "", "");

            scene.isolate(leader);
            scene.stage.pause(Duration.ofSeconds(3));
            int next = scene.leader(PARTITION);

            assertThat(next).isNotEqualTo(leader);
            assertThat(scene.settle(next, batch)).containsExactly("", "", "", "");
            batch.getSettlementsBuilder(1).setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE);
            assertThat(scene.settle(next, batch)).containsExactly("", "LEASE_LOST", "", "");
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
            assertThat(scene.together(calls))
                    .isEqualTo(Map.of("describe", "late", "metadata", "late", "schedules", RETRY, "list", "true"));

            links.forEach(Link::cut);
            scene.createTopic(controller, "unseen");
            assertThat(scene.together(lookups.apply("unseen")).values()).containsOnly(RETRY);
            assertThat(scene.describe(behind, QUEUE)).isEqualTo(QUEUE);
            assertThat(outcome(() -> scene.describe(behind, CoordinatorTopic.NAME)))
                    .isEqualTo("UNKNOWN_TOPIC");
        });
    }

    @Test
    void shouldAcceptAShareAcknowledgementThatIsRepeatedAtTheNextLeader() {
        simulate(scene -> {
            var partition = new ShareGroupService.Partition(scene.createJobQueue(), 0);
            Member member = new Member(GROUP, "first");
            scene.join(member);
            List.of("a", "b", "c", "d", "e").forEach(scene::enqueue);
            int leader = scene.leader(PARTITION);
            var fetch = new ShareGroupService.Fetch(member, Set.of(partition), 10, 1 << 20, Duration.ofSeconds(1));
            assertThat(scene.service(leader, all -> shares(all).acquire(ADMIN, fetch))
                            .records())
                    .isNotEmpty();
            assertThat(scene.accept(leader, member, partition, 1, 2)).isEqualTo("null");
            var failures = List.of(
                    new Acknowledgement(3, 4, Acknowledgement.Type.RELEASE),
                    new Acknowledgement(4, 5, Acknowledgement.Type.REJECT));
            assertThat(scene.acknowledge(leader, member, partition, failures)).isEqualTo("null");

            scene.isolate(leader);
            assertThat(scene.accept(leader, member, partition, 1, 2)).isEqualTo(RETRY);
            scene.stage.pause(Duration.ofSeconds(3));

            int next = scene.leader(PARTITION);
            assertThat(next).isNotEqualTo(leader);
            assertThat(scene.accept(next, new Member(GROUP, "other"), partition, 1, 2))
                    .isEqualTo("LEASE_LOST");
            assertThat(scene.accept(next, member, partition, 0, 3)).isEqualTo("null");
            assertThat(scene.acknowledge(next, member, partition, failures)).isEqualTo("null");
            assertThat(scene.accept(next, member, partition, 0, 4)).isEqualTo("LEASE_LOST");
        });
    }

    private static JobsRequest.Builder job(String id) {
        return JobsRequest.newBuilder().addIds(id);
    }

    private static ShareGroupService shares(Services services) {
        return services.groupProtocols().shares();
    }

    private static ShareGroupService.Heartbeat heartbeat(Member member, int epoch, @Nullable List<String> topics) {
        return new ShareGroupService.Heartbeat(member, epoch, new GroupService.Consumer(member.id(), "", ""), topics);
    }

    private static String outcome(Supplier<Object> call) {
        CallFailure failure;
        try {
            return String.valueOf(call.get());
        } catch (StatusRuntimeException e) {
            failure = CallFailure.of(e);
        } catch (CallFailure e) {
            failure = e;
        }
        return failure.code().retriable() ? RETRY : failure.code().name();
    }

    private static void simulate(Consumer<Scene> script) {
        World world = new World(1, null);
        BrokerLogs logs = new BrokerLogs(world);
        try (logs) {
            world.run(process -> script.accept(new Scene(process))).ifPresent(failure -> {
                throw new AssertionError(failure.getMessage(), failure);
            });
        }
    }

    /** Three brokers and a client. */
    private static final class Scene {

        final SimulatedStage stage;
        final Client client;
        final Router router;
        private final Cluster cluster;
        private int shards;

        Scene(SimulatedProcess process) {
            cluster = new Cluster(process.world(), 3, 1, Optional.empty());
            stage = new SimulatedStage(process, cluster, 1, false);
            cluster.start();
            router = Router.patient(stage);
            client = router.client();
            stage.pause(Duration.ofSeconds(15));
        }

        /** Also creates the queue "plain" on the same topic. */
        TopicId createJobQueue() {
            var topic = new TopicService.NewTopic(QUEUE, 1, 3, Map.of("deduplication_enabled", "true"));
            TopicId id = service(1, all -> all.topics().create(ADMIN, topic, TIMEOUT))
                    .id();
            for (var queue : List.of(
                    new QueueService.NewQueue(QUEUE, QUEUE, true, QueuePolicy.DEFAULT.withJobs(true)),
                    new QueueService.NewQueue("plain", QUEUE, true, QueuePolicy.DEFAULT))) {
                service(1, all -> all.queues().create(ADMIN, queue));
            }
            stage.pause(Duration.ofSeconds(1));
            return id;
        }

        void createTopic(int node, String name) {
            service(
                    node,
                    all -> all.topics().create(ADMIN, new TopicService.NewTopic(name, 1, 1, Map.of()), Duration.ZERO));
        }

        void enqueue(String id) {
            RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
            batch.append(
                    stage.wallMs(),
                    UTF_8.encode(id),
                    UTF_8.encode(id),
                    List.of(new RecordHeader(BrokerHeaders.ID, UTF_8.encode(id))));
            service(leader(PARTITION), all -> all.produce().produce(ADMIN, TOPIC, 0, batch.build(), TIMEOUT));
            stage.pause(Duration.ofSeconds(2));
        }

        /** Returns the group's coordinator. */
        int join(Member member) {
            return router.retry(() -> {
                try {
                    int node = service(
                                    1,
                                    all -> completedFuture(
                                            all.groupProtocols().groups().coordinator(ADMIN, GROUP)))
                            .value();
                    service(node, all -> shares(all).heartbeat(ADMIN, heartbeat(member, 0, List.of(QUEUE))));
                    stage.pause(Duration.ofSeconds(2));
                    shards = router.lookUp(node, CoordinatorTopic.NAME).getPartitionsCount();
                    return node;
                } catch (StatusRuntimeException e) {
                    throw CallFailure.of(e);
                }
            });
        }

        String accept(int node, Member member, ShareGroupService.Partition partition, long from, long to) {
            return acknowledge(
                    node, member, partition, List.of(new Acknowledgement(from, to, Acknowledgement.Type.ACCEPT)));
        }

        String acknowledge(
                int node, Member member, ShareGroupService.Partition partition, List<Acknowledgement> ranges) {
            return outcome(() -> service(node, all -> shares(all).acknowledge(ADMIN, member, partition, ranges)));
        }

        /** Returns the name of each settlement's error. */
        List<String> settle(int node, SettleRequest.Builder request) {
            return client.call(node, QueuesGrpc.getSettleMethod(), request.build(), TIMEOUT).getErrorsList().stream()
                    .map(error -> error.getName())
                    .toList();
        }

        /** The shard of the group, and of the transactional id with its name. */
        int shard() {
            return CoordinatorTopic.shardOf(GROUP, shards);
        }

        List<String> kafkaGroups(int node) {
            return service(node, all -> all.groupProtocols().groups().listRecentlyLed(ADMIN)).stream()
                    .map(GroupView::name)
                    .toList();
        }

        ListQueuesResponse queues(int node, ListQueuesRequest.Builder request) {
            return client.call(node, QueuesGrpc.getListMethod(), request.build(), TIMEOUT);
        }

        <Q, R> R callWithDefaults(int node, MethodDescriptor<Q, R> method) {
            return client.call(node, method, method.parseRequest(InputStream.nullInputStream()), TIMEOUT);
        }

        JobsResponse jobs(int node, JobsRequest.Builder request) {
            return client.call(
                    node, QueuesGrpc.getJobsMethod(), request.setQueue(QUEUE).build(), TIMEOUT);
        }

        String describe(int node, String topic) {
            var request = DescribeTopicRequest.newBuilder()
                    .setName(topic)
                    .addPartitions(-1)
                    .build();
            return client.call(node, AdminGrpc.getDescribeTopicMethod(), request, TIMEOUT)
                    .getTopic()
                    .getName();
        }

        List<String> topics(int node) {
            var request = ListTopicsRequest.getDefaultInstance();
            return client.call(node, AdminGrpc.getListTopicsMethod(), request, TIMEOUT).getTopicsList().stream()
                    .map(TopicInfo::getName)
                    .toList();
        }

        <T> T service(int node, Function<Services, CompletableFuture<T>> call) {
            return client.callService(node, call, TIMEOUT);
        }

        int leader(TopicPartition partition) {
            return cluster.claimedLeaders(partition).get(0);
        }

        /** Those between the broker and the others. */
        List<Link> links(int node) {
            List<Link> links = new ArrayList<>();
            Host host = cluster.host(node);
            cluster.nodes().stream()
                    .filter(other -> other != node)
                    .map(cluster::host)
                    .forEach(other -> {
                        links.add(host.linkTo(other));
                        links.add(other.linkTo(host));
                    });
            return links;
        }

        void isolate(int node) {
            links(node).forEach(Link::cut);
        }

        /** Starts all calls at the same instant. */
        Map<String, String> together(Map<String, Supplier<Object>> calls) {
            Map<String, String> outcomes = new TreeMap<>();
            calls.forEach((name, call) -> stage.spawn(name, () -> outcomes.put(name, outcome(call))));
            stage.awaitActors(TIMEOUT.multipliedBy(2));
            return outcomes;
        }
    }
}
