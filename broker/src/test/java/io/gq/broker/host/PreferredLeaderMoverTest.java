package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.BalanceConfig;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PreferredLeaderMoverTest {

    private static final NodeId OTHER = new NodeId(2);
    private static final Duration DELAY = Duration.ofSeconds(10);

    private final AtomicLong nanos = new AtomicLong();
    private final List<PreferredLeaderMover.MisplacedLeader> misplaced = new ArrayList<>();
    private final Set<NodeId> there = new HashSet<>(Set.of(OTHER));
    private final Set<NodeId> backlogged = new HashSet<>();
    private final Queue<Runnable> soon = new ArrayDeque<>();
    private final PreferredLeaderMover mover = mover(true);

    @Test
    void shouldStartTheNextMoveWithoutWaitingForATick() {
        List<FakeLeader> all = IntStream.range(0, 10).mapToObj(this::leader).toList();
        mover.tick();
        pass(DELAY);
        mover.tick();
        FakeLeader behind =
                all.stream().filter(leader -> leader.moves == 0).findFirst().orElseThrow();
        behind.lag = 101;

        for (int round = 1; round <= 4; round++) {
            assertThat(moves(all)).isEqualTo(2 * round);
            all.stream().filter(leader -> leader.moves > 0).forEach(FakeLeader::moved);
            while (!soon.isEmpty()) {
                soon.remove().run();
            }
        }

        assertThat(all).filteredOn(leader -> leader.moves == 0).containsExactly(behind);
    }

    @Test
    void shouldMoveAFewAtATimeWhenTheOtherHasBeenThereForAWhile() {
        List<FakeLeader> all = List.of(leader(0), leader(1), leader(2));
        mover.tick();
        pass(Duration.ofSeconds(9));
        mover.tick();
        assertThat(all).noneMatch(leader -> leader.moves > 0);

        pass(Duration.ofSeconds(1));
        mover.tick();
        mover.tick();
        assertThat(all.stream().filter(leader -> leader.moves > 0)).hasSize(2);

        all.stream().filter(leader -> leader.moves > 0).forEach(FakeLeader::moved);
        mover.tick();
        assertThat(all).allMatch(leader -> leader.moves == 1);
    }

    @Test
    void shouldWaitAnewWhenTheOtherWentAwayOrFellBehind() {
        FakeLeader leader = leader(0);
        mover.tick();
        pass(DELAY);
        there.clear();
        mover.tick();
        there.add(OTHER);
        mover.tick();
        assertThat(leader.moves).as("was away").isZero();

        pass(DELAY);
        leader.lag = 101;
        mover.tick();
        assertThat(leader.moves).as("is behind").isZero();
        leader.lag = 100;
        mover.tick();
        pass(DELAY);
        mover.tick();
        assertThat(leader.moves).isEqualTo(1);
    }

    @Test
    void shouldPostponeOnlyTheMovesToABackloggedBrokerWithoutRestartingTheirDelay() {
        FakeLeader postponed = leader(0);
        FakeLeader unaffected = leader(1);
        unaffected.preferred = new NodeId(3);
        there.add(unaffected.preferred);
        backlogged.add(OTHER);
        mover.tick();
        pass(DELAY);
        mover.tick();
        assertThat(postponed.moves).isZero();
        assertThat(unaffected.moves).isOne();

        backlogged.clear();
        mover.tick();
        assertThat(postponed.moves).isOne();
    }

    @Test
    void shouldReadTheLagsOfThousandsOfLeadersOnlyInEveryTenthTick() {
        List<FakeLeader> all = IntStream.range(0, 2_000).mapToObj(this::leader).toList();

        for (int tick = 0; tick < 20; tick++) {
            mover.tick();
        }
        assertThat(all).allMatch(leader -> leader.lagReads == 2);

        pass(DELAY);
        mover.tick();
        assertThat(moves(all)).isEqualTo(2);
    }

    @Test
    void shouldRestartTheDelayForATopicThatWasCreatedAgain() {
        assertDelayRestartsAfter(leader -> leader.group = new GroupId(new UUID(1, 0)));
    }

    @Test
    void shouldRestartTheDelayInANewTerm() {
        assertDelayRestartsAfter(leader -> leader.term += 2);
    }

    @Test
    void shouldRestartTheDelayForAnotherPreferredLeader() {
        NodeId third = new NodeId(3);
        there.add(third);
        assertDelayRestartsAfter(leader -> leader.preferred = third);
    }

    private void assertDelayRestartsAfter(Consumer<FakeLeader> changeBetweenTicks) {
        FakeLeader leader = leader(0);
        mover.tick();
        pass(DELAY);
        changeBetweenTicks.accept(leader);
        mover.tick();
        assertThat(leader.moves).isZero();

        pass(DELAY);
        mover.tick();
        assertThat(leader.moves).isOne();
    }

    @Test
    void shouldTryAgainAfterAnotherDelayWhenAMoveFailed() {
        FakeLeader leader = leader(0);
        mover.tick();
        pass(DELAY);
        mover.tick();
        leader.move.completeExceptionally(new IllegalStateException("did not take over"));

        mover.tick();
        assertThat(leader.moves).isEqualTo(1);
        pass(DELAY);
        mover.tick();
        assertThat(leader.moves).isEqualTo(2);
    }

    @Test
    void shouldRestTwiceAsLongAfterEachFailureAndThenTryOneAtATime() {
        List<FakeLeader> all = List.of(leader(0), leader(1), leader(2), leader(3));
        mover.tick();
        pass(DELAY);
        mover.tick();
        assertThat(moves(all)).isEqualTo(2);
        all.forEach(FakeLeader::failed); // two failures: a rest of 20 s

        pass(Duration.ofSeconds(19));
        mover.tick();
        assertThat(moves(all)).isEqualTo(2);
        pass(Duration.ofSeconds(1));
        mover.tick();
        mover.tick();
        assertThat(moves(all)).as("one at a time").isEqualTo(3);

        FakeLeader third = all.stream()
                .filter(leader -> !leader.move.isDone() && leader.moves > 0)
                .findFirst()
                .orElseThrow();
        third.moved();
        pass(DELAY);
        mover.tick();
        assertThat(moves(all)).as("as many as ever after a success").isEqualTo(5);
    }

    private static int moves(List<FakeLeader> misplaced) {
        return misplaced.stream().mapToInt(leader -> leader.moves).sum();
    }

    @Test
    void shouldDoNothingWhenSwitchedOff() {
        leader(0);
        AtomicLong scheduled = new AtomicLong();
        PreferredLeaderMover off = new PreferredLeaderMover(
                config(false),
                () -> misplaced,
                there::contains,
                backlogged::contains,
                new Scheduler() {
                    @Override
                    public Cancellable after(Duration delay, Runnable task) {
                        scheduled.incrementAndGet();
                        return () -> {};
                    }

                    @Override
                    public Cancellable every(Duration delay, Runnable task) {
                        return after(delay, task);
                    }
                },
                nanos::get);

        off.start();

        assertThat(scheduled).hasValue(0);
    }

    private PreferredLeaderMover mover(boolean enabled) {
        return new PreferredLeaderMover(
                config(enabled),
                () -> misplaced,
                there::contains,
                backlogged::contains,
                new Scheduler() {
                    @Override
                    public Cancellable after(Duration delay, Runnable task) {
                        soon.add(task);
                        return () -> {};
                    }

                    @Override
                    public Cancellable every(Duration delay, Runnable task) {
                        throw new AssertionError("ticks come by hand");
                    }
                },
                nanos::get);
    }

    private static BalanceConfig config(boolean enabled) {
        return new BalanceConfig(enabled, DELAY, Duration.ofSeconds(1), 2);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private FakeLeader leader(int partition) {
        FakeLeader leader = new FakeLeader(new TopicPartition("t", partition));
        misplaced.add(leader);
        return leader;
    }

    private final class FakeLeader implements PreferredLeaderMover.MisplacedLeader {
        private final TopicPartition name;
        private GroupId group;
        private long term = 1;
        private NodeId preferred = OTHER;
        private long lag;
        private int lagReads;
        private int moves;
        private CompletableFuture<Void> move = new CompletableFuture<>();

        FakeLeader(TopicPartition name) {
            this.name = name;
            this.group = new GroupId(new UUID(0, name.partition()));
        }

        void failed() {
            if (moves > 0) {
                move.completeExceptionally(new IllegalStateException("did not take over"));
            }
        }

        void moved() {
            misplaced.remove(this);
            move.complete(null);
        }

        @Override
        public TopicPartition name() {
            return name;
        }

        @Override
        public GroupId group() {
            return group;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public NodeId preferred() {
            return preferred;
        }

        @Override
        public long lag() {
            lagReads++;
            return lag;
        }

        @Override
        public CompletableFuture<Void> handOver(Duration timeout) {
            moves++;
            move = new CompletableFuture<>();
            return move;
        }
    }
}
