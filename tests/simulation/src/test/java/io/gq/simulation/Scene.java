package io.gq.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicId;
import io.gq.core.TopicPartition;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.Services;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.TopicInfo;
import io.gq.simulation.cluster.Cluster;
import io.gq.simulation.network.Caller;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.network.ServiceDoor;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Three simulated brokers and a client, for tests that script every step. */
final class Scene {

    static final Principal ADMIN = new Principal(Principal.USER, Superuser.NAME);
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final String QUEUE = "mails";
    static final TopicSpec TOPIC = TopicSpec.named(QUEUE);
    static final TopicPartition PARTITION = new TopicPartition(QUEUE, 0);
    static final String GROUP = "billing";

    static final String RETRY = "a retriable error";

    final SimulatedStage stage;
    final Client client;
    final Router router;
    private final Cluster cluster;
    private final Caller caller;
    private int shards;

    private Scene(SimulatedProcess process) {
        cluster = new Cluster(process.world(), 3, 1, Optional.empty());
        stage = new SimulatedStage(process, cluster, 1, false);
        cluster.start();
        router = Router.patient(stage);
        client = router.client();
        caller = cluster.newCaller(process);
        stage.pause(Duration.ofSeconds(15));
    }

    static ShareGroupService shares(Services services) {
        return services.groupProtocols().shares();
    }

    static ShareGroupService.Heartbeat heartbeat(Member member, int epoch, @Nullable List<String> topics) {
        return new ShareGroupService.Heartbeat(member, epoch, new GroupService.Consumer(member.id(), "", ""), topics);
    }

    static String outcome(Supplier<Object> call) {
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

    static void simulate(Consumer<Scene> script) {
        World world = new World(1, null);
        BrokerLogs logs = new BrokerLogs(world);
        try (logs) {
            world.run(process -> script.accept(new Scene(process))).ifPresent(failure -> {
                throw new AssertionError(failure.getMessage(), failure);
            });
        }
    }

    /** Also creates the queue "plain" on the same topic. */
    TopicId createJobQueue() {
        var topic = new TopicService.NewTopic(QUEUE, 1, 3, Map.of("deduplication_enabled", "true"));
        TopicId id =
                service(1, all -> all.topics().create(ADMIN, topic, TIMEOUT)).id();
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

    String acknowledge(int node, Member member, ShareGroupService.Partition partition, List<Acknowledgement> ranges) {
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
        return ServiceDoor.call(caller, Cluster.address(node), call, TIMEOUT);
    }

    int leader(TopicPartition partition) {
        return cluster.claimedLeaders(partition).get(0);
    }

    /** Those of the brokers, in the order of their ids. */
    List<SimulatedProcess> processes() {
        return cluster.machines().all().stream()
                .map(machine -> machine.process().orElseThrow())
                .toList();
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

    /** Starts all calls at the same instant, by name, because the order of {@code Map.of} differs from one JVM to the next. */
    Map<String, String> together(Map<String, Supplier<Object>> calls) {
        Map<String, String> outcomes = new TreeMap<>();
        new TreeMap<>(calls).forEach((name, call) -> stage.spawn(name, () -> outcomes.put(name, outcome(call))));
        stage.awaitActors(TIMEOUT.multipliedBy(2));
        return outcomes;
    }
}
