package io.gq.broker;

import static io.gq.core.service.Principal.ANONYMOUS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.security.QuotaEntity;
import io.gq.core.service.ConfigService;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService.NewQueue;
import io.gq.core.service.Services;
import io.gq.core.service.TopicService.NewTopic;
import io.gq.core.service.TopicSpec;
import io.gq.raft.GroupReplica;
import io.gq.testing.Ports;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plays a careless dry run, which tries to make changes with everything that it is given. */
@Timeout(120)
class DryRunServicesTest {

    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Principal PRIVILEGED = new Principal(Principal.BROKER, "1");
    private static final TopicSpec LOGS = TopicSpec.named("logs");

    /** The classes through which a service can change something. */
    private static final Set<String> MEANS = Set.of(
            "MetadataChanges",
            "SecurityChanges",
            "ControllerClient",
            "ProducerIds",
            "HostedPartitions",
            "LedQueues",
            "ShardedGroupService",
            "PeerClients",
            "ClusterConfigService");

    /** Parts of the whole broker, which lead to every means. */
    private static final Set<String> WIRING =
            Set.of("NodeServices", "NodeState", "NodeStorage", "BrokerRuntime", "LocalMember", "LiveConfig");

    /** Both instances use these, and none of their methods changes a replica or the metadata. */
    private static final Set<String> SHARED = Set.of("FollowerReads", "ReadRedirects", "TenantStorage");

    private static Broker broker;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        int port = Ports.free();
        List<String> settings = List.of(
                "controllers=1@127.0.0.1:" + port,
                "listeners.grpc.bind=127.0.0.1:" + port,
                "listeners.raft.bind=127.0.0.1:0",
                "listeners.raft_replicated.bind=127.0.0.1:0",
                "listeners.controller.bind=127.0.0.1:0",
                "listeners.http.bind=127.0.0.1:0",
                "groups.shards=1",
                "shutdown.transfer_timeout=1s");
        broker = new Broker(
                ConfigLoader.load(
                                new BrokerFlags(
                                        Optional.empty(), Optional.empty(), Optional.of(dir.toString()), settings),
                                Map.of())
                        .config(),
                (principal, operation, resource) -> true);
        broker.start();
        Services real = broker.services().services();
        await().atMost(WAIT).ignoreExceptions().until(() -> real.topics().preview(ANONYMOUS, topic("logs")) != null);
        real.topics().create(ANONYMOUS, topic("logs"), WAIT).join();
        real.topics().create(ANONYMOUS, topic("mail"), WAIT).join();
        real.queues()
                .create(ANONYMOUS, new NewQueue("mail", "mail", true, QueuePolicy.DEFAULT))
                .join();
        for (String topic : List.of("logs", "mail")) {
            real.produce()
                    .produce(ANONYMOUS, TopicSpec.named(topic), 0, batch(), WAIT)
                    .join();
        }
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() -> commit(real, 0).join().get(0) == null);
        await().atMost(WAIT)
                .until(() -> !real.queues().depth(ANONYMOUS, "mail").join().isEmpty());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Each of these is what a preview would call if it ignored its flag. */
    @Test
    void shouldMakeNoChangeThatTheRealServicesMake() throws Exception {
        List<Map.Entry<String, Function<OfferedServices, CompletableFuture<?>>>> changes = List.of(
                entry("produce", node -> node.services().produce().produce(ANONYMOUS, LOGS, 0, batch(), WAIT)),
                entry(
                        "delete records",
                        node -> node.services().storage().deleteRecords(ANONYMOUS, LOGS, 0, OptionalLong.of(1))),
                entry("purge", node -> node.services().queues().purge(ANONYMOUS, "mail", 0)),
                entry("create a topic", node -> node.services().topics().create(ANONYMOUS, topic("fresh"), WAIT)),
                entry("rebalance", node -> node.services().scaling().rebalance(ANONYMOUS, 0, false)),
                entry(
                        "start a transactional producer",
                        node -> node.services().transactions().initProducer(ANONYMOUS, "billing", WAIT, null)),
                entry(
                        "alter a group's settings",
                        node -> node.services()
                                .groupProtocols()
                                .groups()
                                .alterSettings(
                                        ANONYMOUS,
                                        "sharers",
                                        Map.of("share.auto.offset.reset", "earliest"),
                                        List.of(),
                                        false)),
                entry(
                        "set a quota",
                        node -> node.security()
                                .admin()
                                .alterQuota(
                                        PRIVILEGED,
                                        QuotaEntity.ofUser("ann"),
                                        Map.of("request_rate", 5.0),
                                        Set.of(),
                                        false)));
        for (var change : changes) {
            List<Long> before = quietLogs();
            assertThat(outcome(() -> change.getValue().apply(broker.services().dryRun())))
                    .as(change.getKey())
                    .isEqualTo(ErrorCode.DRY_RUN_PASSED);
            assertThat(lastIndexes())
                    .as("logs after the dry run of %s", change.getKey())
                    .isEqualTo(before);

            change.getValue().apply(broker.services().real()).join();
            assertThat(lastIndexes()).as("logs after %s", change.getKey()).isNotEqualTo(before);
        }
    }

    @Test
    void shouldNeitherCommitOffsetsNorChangeSettings() {
        OfferedServices dry = broker.services().dryRun();
        var debug = new ConfigService.Change(Map.of("logging.level", "debug"), Set.of(), false);

        assertThat(commit(dry.services(), 1).join()).containsOnlyNulls();
        assertThat(dry.config().alter(ANONYMOUS, Set.of(), debug).join())
                .singleElement()
                .extracting(result ->
                        Optional.ofNullable(result.error()).orElseThrow().code())
                .isEqualTo(ErrorCode.DRY_RUN_PASSED);

        OfferedServices real = broker.services().real();
        assertThat(real.services().groups().committed(ANONYMOUS, "readers").join())
                .extracting(GroupService.Offset::offset)
                .containsExactly(0L);
        assertThat(real.config()
                        .describe(ANONYMOUS, Set.of(new NodeId(1)))
                        .join()
                        .get(0)
                        .settings())
                .filteredOn(setting -> setting.key().equals("logging.level"))
                .singleElement()
                .matches(setting -> !setting.value().equalsIgnoreCase("debug"));
    }

    /** A method that is added later must be listed here as a read, or else reject a dry run. */
    @Test
    void shouldRejectEveryMethodOfAReplicaThatIsNotARead() {
        HostedPartition replica = broker.state().hosted().all().stream()
                .filter(found -> found.name().topic().equals("logs"))
                .findAny()
                .orElseThrow();
        SoftAssertions softly = new SoftAssertions();

        rejectsAllBut(
                softly,
                HostedPartition.class,
                replica::readOnly,
                "bytes checkServing delayed delays evictionHold fanOutVersion group hasReached holdOffset holds id knows leaderTerm leadsReady"
                        + " name prepareExport producers queues readFailure readOnly serving settingsConfirmed storeFailure sync"
                        + " tieringFailure toString traffic transactions uploads view waiters workflowBytes");
        rejectsAllBut(
                softly, GroupReplica.class, () -> replica.readOnly().group(), "condemned id leadership readBarrier");

        softly.assertAll();
    }

    private static void rejectsAllBut(SoftAssertions softly, Class<?> type, Supplier<?> view, String reads) {
        Set<String> listed = Set.of(reads.split(" ", -1));
        for (Method method : type.getMethods()) {
            if (method.getDeclaringClass() != Object.class && !listed.contains(method.getName())) {
                Object[] arguments = Stream.of(method.getParameterTypes())
                        .map(parameter -> Array.get(Array.newInstance(parameter, 1), 0))
                        .toArray();
                softly.assertThat(outcome(() -> method.invoke(view.get(), arguments)))
                        .as("%s", method)
                        .isEqualTo(ErrorCode.DRY_RUN_PASSED);
            }
        }
    }

    /** Finds a service of the second instance that was wired with a real part. */
    @Test
    void shouldShareNoMeansWithTheRealServices() throws Exception {
        Map<Object, String> real = means(broker.services().real());
        Map<Object, String> dry = means(broker.services().dryRun());

        assertThat(real.keySet().stream().map(found -> found.getClass().getSimpleName()))
                .contains("MetadataChanges", "SecurityChanges", "HostedPartitions", "LedQueues", "PeerClients");
        assertThat(dry.keySet().stream()
                        .filter(found -> real.containsKey(found)
                                || WIRING.contains(found.getClass().getSimpleName()))
                        .map(dry::get))
                .isEmpty();
    }

    /** Returns each with the path that leads to it. */
    private static Map<Object, String> means(OfferedServices services) throws IllegalAccessException {
        IdentityHashMap<Object, String> found = new IdentityHashMap<>();
        visit(services, "", Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private static void visit(@Nullable Object part, String path, Set<Object> seen, Map<Object, String> found)
            throws IllegalAccessException {
        if (part == null || !seen.add(part)) {
            return;
        }
        Class<?> type = part.getClass();
        if (MEANS.contains(type.getSimpleName()) || WIRING.contains(type.getSimpleName())) {
            found.put(part, path);
        } else if (part instanceof List<?> list) {
            for (Object element : list) {
                if (!element.getClass().isSynthetic()) { // a listener is called by its source, not by a request
                    visit(element, path, seen, found);
                }
            }
        } else if (type.getName().startsWith("io.gq.broker") || part instanceof Services || type.isRecord()) {
            for (Field field : SHARED.contains(type.getSimpleName()) ? new Field[0] : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    Object value = field.get(part);
                    // A lambda offers one function of what it has captured, which counts only if that is a means.
                    if (!type.isSynthetic()
                            || (value != null && MEANS.contains(value.getClass().getSimpleName()))) {
                        visit(value, path + " " + type.getSimpleName() + "." + field.getName(), seen, found);
                    }
                }
            }
        }
    }

    /** Returns null if the call succeeds. */
    private static @Nullable ErrorCode outcome(Callable<?> call) {
        try {
            if (call.call() instanceof CompletableFuture<?> result) {
                result.join();
            }
            return null;
        } catch (Exception e) {
            return ErrorMapping.toBrokerException(
                            e instanceof InvocationTargetException thrown ? thrown.getTargetException() : e)
                    .code();
        }
    }

    /** Leaders log entries of their own after a change. */
    private static List<Long> quietLogs() {
        List<List<Long>> seen = new ArrayList<>(List.of(List.of()));
        await().atMost(WAIT).pollInterval(Duration.ofMillis(300)).until(() -> {
            List<Long> now = lastIndexes();
            return seen.set(0, now).equals(now);
        });
        return seen.get(0);
    }

    private static List<Long> lastIndexes() {
        return Stream.concat(
                        broker.state().member().controllerReplica().stream(),
                        broker.state().hosted().all().stream().map(HostedPartition::group))
                .map(group -> group.lastEntry().index())
                .toList();
    }

    private static CompletableFuture<List<@Nullable BrokerException>> commit(Services services, long offset) {
        var position = new GroupService.Offset(
                services.topics().describe(ANONYMOUS, LOGS).id(), "logs", 0, offset, "");
        return services.groups().commit(ANONYMOUS, "readers", "", 0, List.of(position));
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 1, 1, Map.of());
    }

    private static ByteBuffer batch() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(System.currentTimeMillis(), null, UTF_8.encode("v"), List.of());
        return builder.build();
    }
}
