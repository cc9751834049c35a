package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A queue over one partition, in the test's hand. */
final class DirectQueue {

    /** What Raft takes as one command, unless told otherwise. */
    static final int RAFT_TAKES = 256 << 10;

    static final QueueId ID = new QueueId(new UUID(5, 5));
    static final QueuePolicy POLICY = QueuePolicy.DEFAULT
            .withAttempts(Duration.ofSeconds(30), 3)
            .withBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1), List.of());

    final DirectGroup group = new DirectGroup();
    final ManualClock clock = new ManualClock();
    final PauseGate pauseGate = new PauseGate();
    final ByteBudget fetchBudget = new ByteBudget(4 << 20);
    /** The wall time, as the cluster agrees on it. */
    Supplier<OptionalLong> agreedMs = () -> OptionalLong.of(clock.millis());

    /** The cluster's feature level. */
    int level;

    RandomGenerator random = new SplittableRandom(1);

    QueueLeader queue;
    private QueuePolicy policy;
    private PartitionAppender appender;

    private @Nullable List<Runnable> deferred;

    DirectQueue(int level) {
        this.level = level;
        group.lead();
        queue = serve(POLICY);
        queue.open(0, 7).join();
    }

    /** What this node serves it with from now on, as its leader. */
    QueueLeader serve(QueuePolicy newPolicy) {
        if (queue != null) {
            queue.close();
            appender.close();
        }
        policy = newPolicy;
        group.machine.observe(() -> level);
        appender = new PartitionAppender(group.machine, group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
        queue = new QueueLeader(
                ID,
                0,
                1,
                group.machine,
                group,
                appender,
                policy,
                new QueueLeader.Outside(
                        clock,
                        () -> clock.millis() * 1_000_000,
                        random,
                        this::execute,
                        () -> agreedMs.get(),
                        pauseGate,
                        fetchBudget));
        queue.tick(); // applies a changed layout
        return queue;
    }

    private void execute(Runnable task) {
        if (deferred == null) {
            task.run();
        } else {
            deferred.add(task);
        }
    }

    /** Submits requests while the leader is busy, so that they can share an entry. */
    void together(Runnable requests) {
        List<Runnable> tasks = new ArrayList<>();
        deferred = tasks;
        requests.run();
        deferred = null;
        tasks.forEach(Runnable::run);
    }

    /** Loses the tables' changes since the last checkpoint, and checks that replaying the log restores them. */
    void restart() throws IOException {
        String before = group.machine.stateDigest();
        group.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        group.term++;
        group.lead();
        serve(policy);
    }

    static Settlement settlement(Settlement.Kind kind, OffsetRange offsets, long token, String text) {
        return new Settlement(kind, 0, offsets.from(), offsets.to(), token, Duration.ZERO, text);
    }

    static OffsetRange range(Leased leased) {
        return new OffsetRange(leased.from(), leased.to());
    }

    /** The dead letter of the record at an offset. */
    static LetterId letter(long offset) {
        return new LetterId(new TopicId(new UUID(6, 6)), 0, 1_000 + offset);
    }

    static Map<Long, Optional<LetterId>> copies(List<Long> offsets) {
        return offsets.stream().collect(Collectors.toMap(offset -> offset, offset -> Optional.of(letter(offset))));
    }

    /** The offsets that the queue has passed and that are no longer open. */
    static Set<Long> settledFrom(PartitionStateMachine machine, QueueId id, long from) {
        return machine.queues()
                .read(
                        id,
                        view -> LongStream.range(from, view.head().next())
                                .filter(offset -> view.delivery(offset, Delivery.State.OPEN) == null)
                                .boxed()
                                .collect(Collectors.toSet()))
                .orElse(Set.of());
    }

    static QueuePolicy inOrder(boolean byKey, boolean priorities) {
        return POLICY.withOrder(byKey, priorities);
    }

    Appended append(Function<PartitionAppender, CompletableFuture<Appended>> batch) {
        return batch.apply(appender).join();
    }

    void append(int batches, int recordsEach) {
        for (int i = 0; i < batches; i++) {
            appender.append(PartitionWorkload.batch(recordsEach, 1000, -1, -1)).join();
        }
    }

    /** One batch; records are written as key, or as key and priority: {@code "a"}, {@code "a9"}. */
    void appendKeys(String... records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 256);
        for (String record : records) {
            builder.append(
                    1000,
                    record.startsWith("-") ? null : bytes(record.substring(0, 1)),
                    bytes("value"),
                    record.length() == 1
                            ? List.of()
                            : List.of(new RecordHeader(BrokerHeaders.PRIORITY, bytes(record.substring(1)))));
        }
        appender.append(builder.build()).join();
    }

    /** One batch of records written at 1,000 ms. */
    void appendAsking(String header, String... values) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
        for (String value : values) {
            builder.append(
                    1000,
                    null,
                    bytes("value"),
                    value.isEmpty() ? List.of() : List.of(new RecordHeader(header, bytes(value))));
        }
        appender.append(builder.build()).join();
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    List<Leased> lease(String worker, int records) {
        return queue.lease(new LeaseRequest(worker, 0, records, 1 << 20, Set.of(), Set.of(), false))
                .join();
    }

    static List<Long> offsets(List<Leased> leased) {
        return leased.stream().flatMap(one -> offsets(range(one)).stream()).toList();
    }

    static List<Long> offsets(OffsetRange range) {
        return LongStream.range(range.from(), range.to()).boxed().toList();
    }

    /** Answers what is refused of it. */
    List<OffsetRange> settle(Settlement.Kind kind, Leased leased, long from, long to) {
        String told = kind == Settlement.Kind.ACKNOWLEDGE ? "" : "broken";
        return queue.settle(List.of(settlement(kind, new OffsetRange(from, to), leased.token(), told)))
                .join()
                .get(0);
    }

    void acknowledge(List<Leased> all) {
        all.forEach(leased -> assertThat(settle(Settlement.Kind.ACKNOWLEDGE, leased, leased.from(), leased.to()))
                .isEmpty());
    }

    void tickLater() {
        clock.advance(Duration.ofSeconds(2));
        queue.tick();
    }
}
