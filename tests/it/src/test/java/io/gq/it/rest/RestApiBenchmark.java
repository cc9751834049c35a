package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.broker.admin.BrokerOperations;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.TopicDefaultsInForce;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.peer.ForwardingClient;
import io.gq.broker.service.ControllerTopicService;
import io.gq.broker.service.Descriptions;
import io.gq.broker.service.ImageClusterService;
import io.gq.broker.service.MetadataCatchUp;
import io.gq.broker.service.Router;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.NewJob;
import io.gq.console.HttpEnvironment;
import io.gq.console.HttpListener;
import io.gq.console.HttpSettings;
import io.gq.console.MonitoringPages;
import io.gq.console.api.RestApi;
import io.gq.controller.ControllerProposals;
import io.gq.controller.NewTopic;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ListenerAddress;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.Version;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuditSink;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClusterService;
import io.gq.core.service.HealthReport;
import io.gq.core.service.Services;
import io.gq.core.service.TopicService;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Backend;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.testing.FakeAuthentication;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints the REST API's figures. It runs only when named with {@code -Dtest=RestApiBenchmark}. */
@Timeout(600)
class RestApiBenchmark {

    private static final int TOPICS = 10_000;
    private static final int WORKERS = 1_000;
    private static final int JOBS = Integer.getInteger("jobs", 1_000_000);
    private static final int REQUESTS = 11;
    private static final NodeId NODE = new NodeId(1);

    private static void measure(Api api, String path) {
        long[] ms = new long[REQUESTS];
        for (int i = 0; i < ms.length; i++) {
            long start = System.nanoTime();
            HttpResponse<String> response = api.start("GET", path, "").join();
            ms[i] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
        long first = ms[0];
        Arrays.sort(ms);
        System.out.printf(
                "RESULT %s: first %d ms, median %d ms, %d items%n",
                path, first, ms[REQUESTS / 2], api.get(path).path("items").size());
    }

    /** The real listener and services on generated metadata, without Raft groups. */
    @Test
    void topics() throws IOException {
        ExecutorService workers = Executors.newFixedThreadPool(4);
        HttpListener listener = HttpListener.start(
                new HttpSettings(new Address("127.0.0.1", 0), null, HttpSettings.Access.READ, List.of(), 10, 1 << 20),
                new MonitoringPages(workers, () -> HealthReport.of(List.of()), Map.of()));
        try {
            Backend backend = generatedBackend(workers);
            listener.serve(
                    RestApi.create(Gateway.of(backend), Gateway.forDryRuns(backend))::routes,
                    new HttpEnvironment(
                            NODE,
                            () -> "cluster",
                            new SecurityServices(
                                    new FakeAuthentication(), null, null, null, Optional.empty(), AuditSink.NONE),
                            new ClientConnections(InstantSource.system()),
                            Quotas.unmetered(System::nanoTime),
                            System::nanoTime,
                            new SecureRandom(),
                            workers,
                            workers,
                            new ByteBudget(128 << 20)));
            Api api = new Api(listener.port());
            api.get("/topics?limit=1");
            Stream.of("/topics", "/topics?q=99", "/partitions?state=leaderless", "/cluster")
                    .forEach(path -> measure(api, path));
        } finally {
            listener.stop();
            workers.shutdown();
        }
    }

    private static Backend generatedBackend(Executor workers) {
        Random random = new Random(1);
        ControllerProposals proposals = new ControllerProposals(
                InstantSource.system(), random, TopicDefaultsInForce.of(BrokerConfig.defaults()));
        ClusterImage image = proposals
                .foundCluster(ClusterImage.EMPTY, new UUID(1, 1).toString(), Feature.LEVEL_KNOWN)
                .preview();
        image = proposals
                .registerBroker(
                        image,
                        new PeerId(NODE, "0123456789abcdef"),
                        1,
                        "",
                        Map.of("grpc", new ListenerAddress("127.0.0.1", 1)))
                .preview();
        for (int i = 0; i < TOPICS; i++) {
            image = proposals
                    .createTopic(image, Map.of(), new NewTopic("topic-" + i, 1, 1, Map.of()))
                    .preview();
        }
        ImageHolder images = new ImageHolder(image, workers);
        LeaderTable leaders = new LeaderTable();
        leaders.claims(
                NODE,
                image.topics().stream()
                        .collect(Collectors.toMap(
                                topic -> topic.partitions().get(0).group(), topic -> 1L)));
        PeerTable peers = new PeerTable();
        HostedPartitions hosted = new HostedPartitions();
        Router router = new Router(NODE, images, hosted, leaders, NODE::equals);
        Descriptions descriptions = new Descriptions(
                leaders,
                group -> false,
                peers,
                NODE::equals,
                node -> false,
                node -> 0,
                new BrokerVersions(NODE, Version.NUMBER, peers, NODE::equals),
                proposals::configInForce);
        TopicService topics =
                new ControllerTopicService(proposals, null, images, router, leaders, descriptions, Map::of, Map::of);
        ClusterService cluster = new ImageClusterService(
                () -> new ClusterService.Node("", NODE, Feature.LEVEL_KNOWN, Version.NUMBER, 1),
                () -> List.of(NODE),
                images,
                new MetadataCatchUp(
                        images,
                        () -> CompletableFuture.completedFuture(images.image()),
                        new ManualScheduler(),
                        System::nanoTime),
                leaders,
                descriptions,
                router,
                () -> Optional.of(NODE),
                List::of);
        return new Backend(
                new Services(
                        null, null, null, topics, cluster, null, null, null, null, null, null, null, null, null, null,
                        null),
                null,
                new BrokerOperations(
                        (principal, operation, resource) -> true, images, hosted, null, null, null, "", 0, null, null),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                new ForwardingClient(NODE, images, NODE::equals, null, 1),
                workers,
                workers,
                null,
                InstantSource.system(),
                System::nanoTime,
                random);
    }

    /** Two broker processes with one replica per partition, so that half of the calls are forwarded. */
    @Test
    void workersAndJobs() {
        try (ClusterFixture cluster = ClusterFixture.named("rest-benchmark")
                        .profile(Profile.SHIPPED)
                        .nodes(2)
                        .set("topics.replicas", "1")
                        .start();
                GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            Api api = new Api(cluster.node(1));
            api.send(201, "PUT", "/queues/work", "{'jobs':true,'partitions':2,'settings':{'lease_ms':600000}}");
            List<CompletableFuture<?>> polls = new ArrayList<>();
            for (int workers : List.of(10, WORKERS)) {
                while (polls.size() < workers) {
                    polls.add(api.start(
                            "POST", "/queues/work/leases", "{'worker':'w" + polls.size() + "','wait_ms':60000}"));
                }
                Api.eventually(() -> assertThat(api.all("/queues/work/workers?limit=500", "/waiting"))
                        .hasSize(workers)
                        .containsOnly("true"));
                System.out.printf(
                        "RESULT threads with %d waiting workers: %s%n",
                        workers,
                        cluster.brokers().stream()
                                .map(broker -> broker.metric("jvm_threads_live_threads")
                                        .orElseThrow())
                                .toList());
            }
            for (int from = 0; from < JOBS; from += 10_000) {
                jobs.enqueueAll(IntStream.range(from, from + 10_000)
                        .mapToObj(i -> NewJob.ofText("job-" + i, "{}"))
                        .toList());
            }
            Stream.of(
                            "",
                            "/jobs",
                            "/jobs?state=pending&after=1:" + JOBS / 3,
                            "/jobs?state=in_flight",
                            "/jobs/job-" + JOBS / 2,
                            "/jobs?state=dead",
                            "/jobs?state=completed")
                    .forEach(path -> measure(api, "/queues/work" + path));
            long start = System.nanoTime();
            JsonNode plan = api.post(200, "/queues/work/cancel", "{'dry_run':true}");
            System.out.printf(
                    "RESULT dry run over %s jobs: %d ms%n",
                    plan.get("count"), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        }
    }
}
