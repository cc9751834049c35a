package io.gq.broker.letters;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.QueueId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.log.DiskFlusher;
import io.gq.partition.machine.CheckpointScheduler;
import io.gq.partition.machine.PartitionMachineFactory;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.ReplicaListener;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A real partition with a single replica in memory. It commits each proposal on the caller's thread unless commits are held. */
public final class LocalPartition implements ReplicatedGroup {

    public static final QueueId QUEUE = new QueueId(new UUID(5, 5));

    final PartitionStateMachine machine;
    final PartitionAppender appender;

    private final GroupId id = new GroupId(new UUID(1, 1));
    private final ManualClock clock;
    private final Deque<Runnable> uncommitted = new ArrayDeque<>();
    private long term = 1;
    private long index;
    private boolean leading = true;
    private boolean holding;
    private boolean responding = true;

    public LocalPartition(ManualClock clock, Features features) {
        this.clock = clock;
        machine = new PartitionMachineFactory(
                        new FaultyFiles(1),
                        new DiskFlusher(Runnable::run),
                        new MemoryStateStore(),
                        CheckpointScheduler.standalone(),
                        PartitionMetrics.NONE)
                .create(id, Path.of("/partition"), PartitionConfig.DEFAULT, ReplicaListener.NONE);
        machine.observe(features);
        try {
            machine.open(new LogTail(0, 0, List.of()));
        } catch (IOException | DamagedReplicaException e) {
            throw new IllegalStateException(e);
        }
        machine.lead(term);
        appender = new PartitionAppender(machine, this, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
    }

    /** Opens the queue, and returns its leader for the current term. */
    public QueueLeader queue(int partition, QueuePolicy policy) {
        QueueLeader leader = new QueueLeader(
                QUEUE,
                partition,
                partition + 1,
                machine,
                this,
                appender,
                policy,
                new QueueLeader.Outside(
                        clock,
                        () -> clock.millis() * 1_000_000,
                        new SplittableRandom(1),
                        Runnable::run,
                        () -> OptionalLong.of(clock.millis()),
                        new PauseGate(),
                        new ByteBudget(Long.MAX_VALUE)));
        leader.open(0, 1).join();
        return leader;
    }

    /** Appends one batch, in which each text is the key and the value of a record. */
    public void append(List<String> texts, RecordHeader... headers) {
        startAppend(texts, headers).join();
    }

    public long entries() {
        return index;
    }

    /** Like {@link #append}, without waiting for the commit. */
    public CompletableFuture<?> startAppend(List<String> texts, RecordHeader... headers) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
        texts.forEach(text -> batch.append(clock.millis(), UTF_8.encode(text), UTF_8.encode(text), List.of(headers)));
        return appender.append(batch.build());
    }

    public void holdCommits() {
        holding = true;
    }

    public void commit() {
        holding = false;
        while (!uncommitted.isEmpty()) {
            uncommitted.remove().run();
        }
    }

    /** Commits the held entries, but reports their outcome as unknown, as after a change of leader. */
    public void commitWithoutResponse() {
        responding = false;
        commit();
        responding = true;
    }

    void stepDown() {
        leading = false;
        machine.follow();
    }

    void elect() {
        leading = true;
        machine.lead(++term);
    }

    @Override
    public CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
        String rejection = leading ? machine.verify(term, command) : "not the leader";
        if (rejection != null) {
            return CompletableFuture.failedFuture(new BrokerException(ErrorCode.NOT_LEADER, rejection));
        }
        assertThat(command.remaining()).as("size of a Raft command").isLessThanOrEqualTo(256 << 10);
        Entry entry = new Entry(term, index++, command.asReadOnlyBuffer());
        if (payload != null) {
            CompletableFuture.allOf(
                            machine.payloads().write(term, entry.index(), command, payload),
                            machine.payloads().flush(entry.index()))
                    .join();
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        uncommitted.add(() -> {
            Outcome applied = machine.apply(entry);
            if (responding) {
                outcome.complete(applied);
            } else {
                outcome.completeExceptionally(new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "The leader changed."));
            }
        });
        if (!holding) {
            commit();
        }
        return outcome;
    }

    @Override
    public GroupId id() {
        return id;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(
                leading ? Leadership.Role.LEADER : Leadership.Role.FOLLOWER,
                term,
                Optional.of(new NodeId(leading ? 1 : 2)),
                leading);
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to, Duration timeout) {
        stepDown();
        return CompletableFuture.completedFuture(null);
    }
}
