package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.settledFrom;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import io.gq.testing.history.History;
import io.gq.testing.history.LogDump;
import io.gq.testing.history.QueueLease.Kind;
import io.gq.testing.history.QueueLease.Result;
import io.gq.testing.history.QueueRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Workers of a queue over the recorded partition, who write down what they are given and told. */
class RecordedQueueWorkload extends RecordedWorkload {

    private static final QueueId QUEUE = new QueueId(new UUID(5, 6));
    private static final Duration LEASE = Duration.ofMillis(100);
    private static final int ATTEMPTS_MAX = 3;
    private static final QueuePolicy POLICY = QueuePolicy.DEFAULT
            .withAttempts(LEASE, ATTEMPTS_MAX)
            .withBackoff(Duration.ofMillis(20), Duration.ofMillis(100), List.of());

    private final FeatureLevels levels;
    private int acts;

    private final ManualClock clock = new ManualClock();
    private final QueueRecorder recorder = new QueueRecorder(() -> clock.millis() * 1_000_000);
    private final Map<Integer, Leader> leaders = new TreeMap<>();
    private final List<Held> held = new ArrayList<>();
    private final Map<Long, QueueRecorder.Held> lastOf = new HashMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private final Set<Long> buried = new HashSet<>();

    private record Held(long token, long offset, QueueRecorder.Held record) {}

    private static final class Leader {
        final PartitionStateMachine machine;
        final ReplicatedGroup group;
        final PartitionAppender appender;
        long term = PartitionStateMachine.NOT_LEADING;

        @Nullable
        QueueLeader queue;

        Leader(PartitionStateMachine machine, ReplicatedGroup group, PartitionAppender appender) {
            this.appender = appender;
            this.machine = machine;
            this.group = group;
        }
    }

    RecordedQueueWorkload(FeatureLevels levels) {
        this.levels = levels;
    }

    @Override
    History history() {
        return super.history().with(recorder.history(LEASE, ATTEMPTS_MAX));
    }

    @Override
    public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
        super.opened(replica, machine, group);
        leaders.put(replica, new Leader(partition(machine), group, appender(replica)));
        partition(machine).observe(() -> levels.at(acts));
    }

    @Override
    public void crashed(int replica) {
        super.crashed(replica);
        leaders.remove(replica);
    }

    @Override
    public void act(RandomGenerator random) {
        acts++;
        super.act(random);
        clock.advance(Duration.ofMillis(random.nextInt(20)));
        for (Leader replica : List.copyOf(leaders.values())) {
            long term = replica.machine.leaderTerm();
            if (term != replica.term) {
                if (replica.queue != null) {
                    replica.queue.close();
                }
                replica.term = term;
                replica.queue = term == PartitionStateMachine.NOT_LEADING ? null : queue(replica, random);
            }
            for (int i = 0; replica.queue != null && i < 3; i++) {
                work(replica, replica.queue, random);
            }
        }
    }

    private QueueLeader queue(Leader replica, RandomGenerator random) {
        return new QueueLeader(
                QUEUE,
                0,
                1,
                replica.machine,
                replica.group,
                replica.appender,
                POLICY,
                new QueueLeader.Outside(
                        clock,
                        () -> clock.millis() * 1_000_000,
                        random,
                        Runnable::run,
                        OptionalLong::empty,
                        new PauseGate(),
                        new ByteBudget(Long.MAX_VALUE)));
    }

    private void work(Leader replica, QueueLeader queue, RandomGenerator random) {
        if (!queue.opened()) {
            var unused = queue.open(0, 1).exceptionally(failure -> null);
            return;
        }
        switch (random.nextInt(8)) {
            case 0 -> queue.tick();
            case 1, 2 -> {
                long askedNs = recorder.now();
                String worker = "worker-" + random.nextInt(3);
                var unused = queue.lease(
                                new LeaseRequest(worker, 0, 1 + random.nextInt(4), 500, Set.of(), Set.of(), false))
                        .whenComplete((leased, failure) -> {
                            if (leased != null) {
                                leased.forEach(one -> given(worker, one, askedNs));
                            }
                        });
            }
            case 3 -> queue.letters().uncopied(0, 3).forEach(letter -> bury(replica, queue, letter));
            default -> {
                if (!held.isEmpty() && random.nextInt(8) > 0) {
                    settle(queue, held.remove(random.nextInt(held.size())), random);
                }
            }
        }
    }

    private void given(String worker, Leased leased, long askedNs) {
        for (long offset = leased.from(); offset < leased.to(); offset++) {
            QueueRecorder.Held record =
                    recorder.given(worker, ORDERS, offset, leased.token(), leased.attempts(), askedNs);
            held.add(new Held(leased.token(), offset, record));
            lastOf.put(offset, record);
        }
    }

    private void settle(QueueLeader queue, Held one, RandomGenerator random) {
        Settlement.Kind kind = switch (random.nextInt(10)) {
            case 0, 1 -> Settlement.Kind.RELEASE;
            case 2, 3 -> Settlement.Kind.RETRY;
            case 4 -> Settlement.Kind.EXTEND;
            case 5 -> Settlement.Kind.REJECT;
            default -> Settlement.Kind.ACKNOWLEDGE;
        };
        QueueRecorder.Saying saying = one.record().says(Kind.valueOf(kind.name()));
        OffsetRange offset = new OffsetRange(one.offset(), one.offset() + 1);
        var unused = queue.settle(List.of(settlement(kind, offset, one.token(), "a test")))
                .whenComplete((refused, failure) -> {
                    boolean done = refused != null && refused.get(0).isEmpty();
                    saying.answered(done ? Result.DONE : refused != null ? Result.REFUSED : result(failure));
                    if (done && kind == Settlement.Kind.ACKNOWLEDGE) {
                        acknowledged.add(one.offset());
                    }
                });
        if (kind == Settlement.Kind.EXTEND) {
            held.add(one);
        }
    }

    /** As callers are told: what is not done for certain may be tried again. */
    private static Result result(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof BrokerException e && e.code().kind() != ErrorCode.Kind.UNKNOWN_OUTCOME
                ? Result.REFUSED
                : Result.UNKNOWN;
    }

    /** The dead-letter topic knows a letter that it has. */
    private void bury(Leader replica, QueueLeader queue, DeadLetter letter) {
        if (buried.add(letter.offset())) {
            LogDump.Row row = serve(new ForwardingStateMachine(replica.machine), letter.offset())
                    .get(0);
            recorder.dead(new io.gq.testing.history.DeadLetter(ORDERS, row.offset(), row.value(), letter.attempts()));
        }
        var unused = queue.letters().copied(copies(List.of(letter.offset()))).exceptionally(failure -> null);
    }

    /** The simulation ends with records that the queue is not done with: somebody may have them acknowledged later. */
    @Override
    public void finish(List<StateMachine> machines) {
        super.finish(machines);
        PartitionStateMachine machine = partition(machines.get(0));
        Set<Long> settled = settledFrom(machine, QUEUE, 0);
        assertThat(settled).as("acknowledged").containsAll(acknowledged);
        for (long offset = 0; offset < machine.highWatermark(); offset++) {
            if (!settled.contains(offset)) {
                QueueRecorder.Held last = lastOf.get(offset);
                var unused = (last == null ? recorder.given("later", ORDERS, offset, Long.MAX_VALUE, 0, 0) : last)
                        .says(Kind.ACKNOWLEDGE);
            }
        }
        recorder.left(ORDERS, 0);
    }
}
