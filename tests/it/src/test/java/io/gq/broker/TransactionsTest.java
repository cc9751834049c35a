package io.gq.broker;

import static io.gq.core.service.Isolation.READ_COMMITTED;
import static io.gq.core.service.Isolation.READ_UNCOMMITTED;
import static io.gq.core.service.Principal.ANONYMOUS;
import static io.gq.core.service.TransactionService.Protocol.EXPLICIT;
import static io.gq.core.service.TransactionService.Protocol.IMPLICIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.FetchService;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.GroupService;
import io.gq.core.service.Isolation;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.Services;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.service.TransactionService.Protocol;
import io.gq.core.service.TransactionService.Records;
import io.gq.core.service.TransactionService.Written;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The transaction service of three brokers, which share one cluster because founding it takes longer than any test. */
@Tag("cluster")
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TransactionsTest {

    private static final Duration WAIT = Duration.ofSeconds(60);

    private static ClusterFixture cluster;

    /** The last test stops a broker, which hands over what it can. The others elect leaders for the rest. */
    @BeforeAll
    static void startCluster() {
        cluster = ClusterFixture.named("transactions")
                .set("groups.shards", "3")
                .set("shutdown.transfer_timeout", "1s")
                .set("raft.election_timeout_min", "2s")
                .set("raft.election_timeout_max", "4s")
                .start();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldCommitRecordsAndOffsetsTogether() {
        TopicDescription topic = create("orders", Map.of());
        Producer producer = init("both", WAIT);
        for (int partition = 0; partition < 3; partition++) {
            write(producer, IMPLICIT, "orders", partition, 0, "kept");
        }
        List<GroupService.Offset> offsets = List.of(new GroupService.Offset(topic.id(), "orders", 0, 5, ""));
        call(node -> node.transactions()
                .commitOffsets(ANONYMOUS, producer, IMPLICIT, new Membership("g", "", "", -1), offsets));

        assertThat(read("orders", 1, READ_UNCOMMITTED)).containsExactly("kept");
        assertThat(read("orders", 1, READ_COMMITTED)).isEmpty();
        assertThat(end("orders", 1, READ_COMMITTED)).isZero();
        assertThat(end("orders", 1, READ_UNCOMMITTED)).isEqualTo(1);
        assertThat(call(node -> node.transactions().offsets(ANONYMOUS, "g")).unstable())
                .hasSize(1);
        TransactionService.Description open = call(node -> node.transactions().describe(ANONYMOUS, "both"));
        assertThat(open.state()).isEqualTo(TransactionService.State.OPEN);
        assertThat(open.partitions()).hasSize(3);
        assertThat(open.groups()).containsExactly("g");
        CompletableFuture<List<Fetched>> poll =
                services(2).fetch().fetch(ANONYMOUS, query("orders", 0, WAIT, READ_COMMITTED));

        Producer next = end(producer, IMPLICIT, true);
        assertThat(values(poll.join().get(0))).containsExactly("kept");
        TransactionService.GroupOffsets stable =
                call(node -> node.transactions().offsets(ANONYMOUS, "g"));
        assertThat(stable).isEqualTo(new TransactionService.GroupOffsets(offsets, List.of()));
        write(next, IMPLICIT, "orders", 1, 0, "dropped");
        end(next, IMPLICIT, false);
        assertThat(read("orders", 1, READ_UNCOMMITTED)).containsExactly("kept", "dropped");
        for (int partition = 0; partition < 3; partition++) {
            assertThat(read("orders", partition, READ_COMMITTED)).containsExactly("kept");
        }
    }

    @Test
    void shouldServeTheOldProtocolAndFenceAReplacedProducer() {
        create("old", Map.of());
        Producer zombie = init("old", WAIT);
        assertFails(ErrorCode.INVALID_TRANSACTION_STATE, () -> write(zombie, EXPLICIT, "old", 0, 0, "not added"));
        for (int sequence = 0; sequence < 2; sequence++) {
            call(node -> node.transactions().addPartitions(ANONYMOUS, zombie, List.of(new TopicPartition("old", 0))));
            write(zombie, EXPLICIT, "old", 0, sequence, "value " + sequence);
            if (sequence == 0) {
                assertThat(end(zombie, EXPLICIT, true)).isEqualTo(zombie);
            }
        }
        init("old", WAIT);
        assertFails(ErrorCode.PRODUCER_FENCED, () -> write(zombie, EXPLICIT, "old", 0, 2, "late"));
        assertThat(read("old", 0, READ_COMMITTED)).containsExactly("value 0");
        assertThat(end("old", 0, READ_COMMITTED)).isEqualTo(end("old", 0, READ_UNCOMMITTED));
    }

    @Test
    void shouldAbortAfterATimeoutOrForAnOperator() {
        create("stuck", Map.of());
        Producer slow = init("slow", Duration.ofMillis(500));
        write(slow, IMPLICIT, "stuck", 0, 0, "slow");
        await().atMost(WAIT).until(() -> end("stuck", 0, READ_COMMITTED) > 0);
        assertFails(ErrorCode.TRANSACTION_ABORTED, () -> end(slow, IMPLICIT, true));

        Producer stuck = init("stuck", WAIT);
        write(stuck, IMPLICIT, "stuck", 1, 0, "stuck");
        write(stuck, IMPLICIT, "stuck", 2, 0, "stuck");
        List<TransactionService.PartitionProducer> producers =
                call(node -> node.transactions().describeProducers(ANONYMOUS, TopicSpec.named("stuck"), 1));
        assertThat(producers)
                .extracting(TransactionService.PartitionProducer::transactionalId)
                .containsExactly("stuck");
        call(node -> node.transactions().abortInPartition(ANONYMOUS, TopicSpec.named("stuck"), 1, stuck.producerId()));
        for (int partition = 0; partition < 3; partition++) {
            assertThat(end("stuck", partition, READ_COMMITTED)).isPositive();
            assertThat(read("stuck", partition, READ_COMMITTED)).isEmpty();
        }
    }

    @Test
    void shouldEndOnlyTransactionsThatTheirCoordinatorHasLost() {
        TopicDescription topic = create("orphans", Map.of());
        write(init("alive", WAIT), IMPLICIT, "orphans", 1, 0, "alive");
        Producer lost = new Producer("lost", 1L << 40, 0);
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() -> brokers()
                        .map(broker -> broker.state()
                                .hosted()
                                .find(topic.partitions().get(0).group())
                                .orElseThrow())
                        .filter(replica -> replica.leadsReady())
                        .map(replica -> replica.appender()
                                .appendInTransaction(
                                        batch(lost, 0, "lost", List.of()), "lost", () -> completedFuture(1L))
                                .join())
                        .findAny()
                        .isPresent());

        await().atMost(WAIT).until(() -> {
            brokers()
                    .forEach(
                            broker -> broker.services().transactions().orphans().check());
            return end("orphans", 0, READ_COMMITTED) > 0;
        });
        assertThat(read("orphans", 0, READ_COMMITTED)).isEmpty();
        assertThat(end("orphans", 1, READ_COMMITTED)).isZero();
    }

    @Test
    void shouldRejectWhatWouldBreakAtomicity() {
        create("plain", Map.of());
        create("deduplicating", Map.of("deduplication_enabled", "true"));
        create("unsynced", Map.of("durability", "replicated"));
        Producer producer = init("unsupported", WAIT);
        assertFails(ErrorCode.UNSUPPORTED_IN_TRANSACTION, () -> write(producer, IMPLICIT, "deduplicating", 0, 0, "x"));
        assertFails(ErrorCode.UNSUPPORTED_IN_TRANSACTION, () -> write(producer, IMPLICIT, "unsynced", 0, 0, "x"));
        assertFails(ErrorCode.INVALID_TOPIC, () -> write(producer, IMPLICIT, "@coordinator", 0, 0, "x"));
        List<RecordHeader> delayed = List.of(new RecordHeader(
                BrokerHeaders.DELIVER_AT, UTF_8.encode(Long.toString(System.currentTimeMillis() + 3_600_000))));
        assertFails(
                ErrorCode.UNSUPPORTED_IN_TRANSACTION,
                () -> call(node -> node.transactions()
                        .produce(
                                ANONYMOUS,
                                "unsupported",
                                IMPLICIT,
                                TopicSpec.named("plain"),
                                0,
                                batch(producer, 0, "x", delayed),
                                WAIT)));
    }

    @Test
    void shouldCompleteATransactionWhoseTopicWasDeleted() {
        create("doomed", Map.of());
        create("surviving", Map.of());
        Producer producer = init("deletion", WAIT);
        write(producer, IMPLICIT, "doomed", 0, 0, "gone");
        write(producer, IMPLICIT, "surviving", 0, 0, "kept");
        call(node -> node.topics().delete(ANONYMOUS, "doomed", Duration.ZERO));
        end(producer, IMPLICIT, true);
        assertThat(read("surviving", 0, READ_COMMITTED)).containsExactly("kept");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldCommitAfterTheCoordinatorHasStopped() {
        TopicDescription topic = create("failover", Map.of());
        Producer producer = init("failover", WAIT);
        IntStream.range(0, 3).forEach(partition -> write(producer, IMPLICIT, "failover", partition, 0, "before"));
        NodeId coordinator = call(node -> completedFuture(node.transactions().coordinator(ANONYMOUS, "failover")));
        cluster.forget(coordinator.value());

        IntStream.range(0, 3).forEach(partition -> write(producer, IMPLICIT, "failover", partition, 1, "after"));
        Written written = Written.of(
                IntStream.range(0, 3)
                        .mapToObj(partition -> new Records(topic.id(), partition, 2))
                        .toList(),
                Map.of());
        call(node -> node.transactions().commit(ANONYMOUS, producer, written));
        for (int partition = 0; partition < 3; partition++) {
            assertThat(read("failover", partition, READ_COMMITTED)).containsExactly("before", "after");
        }
    }

    private static TopicDescription create(String name, Map<String, String> config) {
        TopicDescription topic = services(1)
                .topics()
                .create(ANONYMOUS, new TopicService.NewTopic(name, 3, 3, config), WAIT)
                .join();
        await().atMost(WAIT)
                .until(() -> brokers()
                        .allMatch(broker -> topic.partitions().stream()
                                .allMatch(partition -> broker.state()
                                        .hosted()
                                        .find(partition.group())
                                        .filter(replica -> replica.serving())
                                        .isPresent())));
        return topic;
    }

    private static Producer init(String id, Duration timeout) {
        ProducerIdentity identity = call(node -> node.transactions().initProducer(ANONYMOUS, id, timeout, null));
        return new Producer(id, identity.producerId(), identity.epoch());
    }

    private static void write(
            Producer producer, Protocol protocol, String topic, int partition, int sequence, String value) {
        call(node -> node.transactions()
                .produce(
                        ANONYMOUS,
                        producer.transactionalId(),
                        protocol,
                        TopicSpec.named(topic),
                        partition,
                        batch(producer, sequence, value, List.of()),
                        WAIT));
    }

    private static ByteBuffer batch(Producer producer, int sequence, String value, List<RecordHeader> headers) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(System.currentTimeMillis(), null, UTF_8.encode(value), headers);
        ByteBuffer batch = builder.build();
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer.producerId(), (short) producer.epoch(), sequence);
        return batch;
    }

    private static Producer end(Producer producer, Protocol protocol, boolean commit) {
        ProducerIdentity next = call(node -> node.transactions().end(ANONYMOUS, producer, protocol, commit));
        return new Producer(producer.transactionalId(), next.producerId(), next.epoch());
    }

    private static long end(String topic, int partition, Isolation isolation) {
        var query = new FetchService.OffsetQuery(
                TopicSpec.named(topic), partition, new FetchService.At.Latest(), isolation);
        return call(node -> node.fetch()
                .listOffsets(ANONYMOUS, List.of(query), ReadLevel.LINEARIZABLE)
                .thenApply(listed -> {
                    if (listed.get(0).error() != null) {
                        throw listed.get(0).error();
                    }
                    return listed.get(0).offset();
                }));
    }

    private static List<String> read(String topic, int partition, Isolation isolation) {
        return call(node -> node.fetch()
                .fetch(ANONYMOUS, query(topic, partition, Duration.ZERO, isolation))
                .thenApply(fetched -> values(fetched.get(0))));
    }

    private static FetchService.FetchQuery query(String topic, int partition, Duration wait, Isolation isolation) {
        var wanted = new FetchService.PartitionQuery(TopicSpec.named(topic), partition, 0, 1 << 20, 0, 0);
        return new FetchService.FetchQuery(List.of(wanted), wait, 1, 1 << 20, ReadLevel.LINEARIZABLE, isolation);
    }

    private static List<String> values(Fetched fetched) {
        if (fetched.error() != null) {
            throw fetched.error();
        }
        List<String> values = new ArrayList<>();
        RecordBatches.in(fetched.batches())
                .forEach(batch -> batch.records()
                        .forEach(record ->
                                values.add(UTF_8.decode(record.value()).toString())));
        return values;
    }

    /** Tries the brokers in turn, as a client without metadata would, until one succeeds or fails for good. */
    private static <T> T call(Function<Services, CompletableFuture<T>> request) {
        AtomicReference<CompletableFuture<T>> last = new AtomicReference<>();
        await().atMost(WAIT)
                .pollDelay(Duration.ZERO)
                .until(() -> brokers().anyMatch(broker -> {
                    last.set(completedFuture(broker.services().services()).thenCompose(request));
                    return last.get()
                            .handle((result, failure) -> failure == null
                                    || isFinal(ErrorMapping.toBrokerException(failure)
                                            .code()))
                            .join();
                }));
        return last.get().join();
    }

    private static boolean isFinal(ErrorCode code) {
        return code == ErrorCode.INTERNAL || !(code.retriable() || code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME);
    }

    private static void assertFails(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
    }

    private static Services services(int node) {
        return cluster.node(node).internals().services().services();
    }

    private static Stream<Broker> brokers() {
        return cluster.brokers().stream().map(FixtureBroker::internals);
    }
}
