package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.impl.LateWin;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Elections that are started from outside, as a dead leader's survivors do: right, wrong, late and at once. */
@Tag("slow")
final class ForcedElectionTest {

    private static final RaftConfig PATIENT = TestCluster.quickConfig()
            .withElectionTimeout(Duration.ofSeconds(60), Duration.ofSeconds(61))
            .withFirstElectionTimeout(Duration.ofSeconds(60), Duration.ofSeconds(61));

    private static final Duration STORM = Duration.ofSeconds(4);

    @TempDir
    Path directory;

    @Test
    void shouldSayHowAReplicaStands() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));

            assertThat(cluster.host(1).group(group).standing()).as("it leads").isEmpty();
            VoterPosition two = cluster.host(2).group(group).standing().orElseThrow();
            assertThat(two.leader()).contains(new NodeId(1));
            assertThat(two.voters()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2), new NodeId(3));
            assertThat(two.term()).isPositive();
            assertThat(two.last().term()).isEqualTo(two.term());
            assertThat(cluster.host(2).raft.lastAppendNanos(new NodeId(1))).isPresent();
            assertThat(cluster.host(2).raft.lastAppendNanos(new NodeId(3))).isEmpty();
        }
    }

    @Test
    void shouldStandForNoElectionWhileItStarts() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 1)) {
            TestCluster.Host host = cluster.host(1);
            AtomicBoolean opened = new AtomicBoolean();
            CompletableFuture<Void> asking = CompletableFuture.runAsync(() -> {
                while (!opened.get()) {
                    for (GroupId group : host.raft.groups()) {
                        host.raft.group(group).ifPresent(RatisGroup::standing);
                    }
                }
            });
            for (int i = 0; i < 20; i++) {
                host.open(new GroupId(new UUID(0, i + 1)), List.of(host.self));
            }
            opened.set(true);

            assertThat(asking).succeedsWithin(Duration.ofSeconds(10));
            assertThat(host.raft.groups()).hasSize(20);
        }
    }

    @Test
    void shouldKeepWhatWasAcknowledgedWhenTheFurtherReplicaStands() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            cluster.host(3).stop();
            cluster.write(group, "b");
            await().until(() -> cluster.host(2).machine(group).words().equals(List.of("a", "b")));
            cluster.host(1).stop();
            cluster.host(3).start();
            cluster.host(3).open(group, List.of());

            assertThat(last(cluster, 3, group)).isLessThan(last(cluster, 2, group));
            assertThat(cluster.host(2).group(group).startElection()).isTrue();

            assertThat(cluster.awaitLeader(group)).isSameAs(cluster.host(2));
            cluster.write(group, "c");
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    @Test
    void shouldNotLetALaggardWinWhateverItThinks() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) { // Raft's own timeouts come to the rescue
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            cluster.host(3).stop();
            cluster.write(group, "b");
            TestCluster.Host leader = cluster.awaitLeader(group);
            TestCluster.Host follower = cluster.host(leader.id == 1 ? 2 : 1);
            await().until(() -> follower.machine(group).words().equals(List.of("a", "b")));
            leader.stop();
            cluster.host(3).start();
            cluster.host(3).open(group, List.of());

            cluster.host(3).group(group).startElection(); // accepted or not: it must not win

            assertThat(cluster.awaitLeader(group)).isSameAs(follower);
            cluster.write(group, "c");
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    @Test
    void shouldNotStandByItselfWhileItIsPutOff() throws Exception {
        RaftConfig config =
                TestCluster.quickConfig().withElectionTimeout(Duration.ofMillis(1500), Duration.ofMillis(2000));
        try (TestCluster cluster = new TestCluster(directory, config, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            long term = term(cluster, 2, group);
            CompletableFuture<Void> stopped =
                    CompletableFuture.runAsync(() -> cluster.host(1).stop());
            AtomicInteger rounds = new AtomicInteger();
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    .atMost(TestCluster.LONG)
                    .until(() -> {
                        cluster.host(2).group(group).putOffElection();
                        cluster.host(3).group(group).putOffElection();
                        return rounds.incrementAndGet() >= 80 && stopped.isDone();
                    });
            stopped.join();
            assertThat(List.of(term(cluster, 2, group), term(cluster, 3, group)))
                    .as("four seconds without an election")
                    .containsOnly(term);

            assertThat(cluster.host(2).group(group).startElection()).isTrue();

            assertThat(cluster.awaitLeader(group)).isSameAs(cluster.host(2));
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
        }
    }

    @Test
    void shouldElectTheFurtherReplicaAtOnceAfterALaggardLost() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 3)) { // nobody's timeout helps
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            long term = term(cluster, 2, group);
            cluster.host(3).stop();
            cluster.write(group, "b");
            await().until(() -> cluster.host(2).machine(group).words().equals(List.of("a", "b")));
            cluster.host(1).stop();
            cluster.host(3).start();
            cluster.host(3).open(group, List.of());
            assertThat(cluster.host(3).group(group).startElection()).isTrue();
            await("the laggard's election raises the term of both, and ends")
                    .atMost(TestCluster.LONG)
                    .until(() -> term(cluster, 2, group) > term && term(cluster, 3, group) > term);
            assertThat(last(cluster, 2, group).term())
                    .as("Ratis' own call lets nobody stand now")
                    .isEqualTo(term);

            assertThat(cluster.host(2).group(group).startElection()).isTrue();

            assertThat(cluster.awaitLeader(group)).isSameAs(cluster.host(2));
            cluster.write(group, "c");
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    /** A new group's founder can time out just before the first leader's first entry reaches it. */
    @Test
    void shouldLeadAgainSoonAfterALaggardDeposedIt() throws Exception {
        RaftConfig config = PATIENT.withElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6))
                .withFirstElectionTimeout(Duration.ofMillis(100), Duration.ofMillis(500))
                .withTimeouts(TestCluster.LONG, PATIENT.stagingTimeout());
        try (TestCluster cluster = new TestCluster(directory, config, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            long term = term(cluster, 2, group) + 1;

            // The laggard is a term further with the follower, so the leader loses its first pre-vote.
            assertThat(votesForEmptyLog(cluster, 2, group, term + 1)).isFalse();
            assertThat(votesForEmptyLog(cluster, 1, group, term)).isFalse();

            TestCluster.Host leader = cluster.awaitLeader(
                    group, host -> host.group(group).leadership().term() > term);
            assertThat(leader).isSameAs(cluster.host(1));
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
        }
    }

    private static boolean votesForEmptyLog(TestCluster cluster, int voter, GroupId group, long term)
            throws IOException {
        FakeLeader candidate = new FakeLeader(group, cluster.host(3).self, cluster.host(voter).self, term);
        return cluster.host(voter)
                .raft
                .server()
                .requestVote(candidate.requestVote(TermIndex.INITIAL_VALUE, false))
                .getServerReply()
                .getSuccess();
    }

    /** Nobody compared its log for that one. */
    @Test
    void shouldNotLeadALaterTermThanItWasElectedFor() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));

            assertThat(LateWin.leads(
                            cluster.host(2).raft.hosted(group).orElseThrow().division()))
                    .isFalse();
        }
    }

    @Test
    void shouldKeepWhatWasAcknowledgedThroughAStormOfElections() throws Exception {
        long seed = System.nanoTime();
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = ledByOne(cluster);
            AtomicBoolean over = new AtomicBoolean();
            Thread storm = new Thread(() -> {
                Random random = new Random(seed);
                while (!over.get()) {
                    cluster.host(1 + random.nextInt(3)).group(group).startElection();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(200)));
                }
            });
            storm.start();
            List<String> acknowledged;
            try {
                acknowledged = writeFor(cluster, group, STORM);
            } finally {
                over.set(true);
                storm.join();
            }
            cluster.write(group, "last");

            List<String> words = cluster.awaitLeader(group).machine(group).words();
            assertThat(acknowledged).as("seed %d", seed).isNotEmpty();
            assertThat(words).as("seed %d", seed).doesNotHaveDuplicates().containsSubsequence(acknowledged);
            cluster.awaitWords(group, words);
            Map<Long, Set<Integer>> leaders = new HashMap<>();
            cluster.hosts
                    .values()
                    .forEach(host -> host.leaderships.stream()
                            .filter(leadership -> leadership.role() == Leadership.Role.LEADER)
                            .forEach(leadership -> leaders.computeIfAbsent(leadership.term(), term -> new HashSet<>())
                                    .add(host.id)));
            assertThat(leaders).as("seed %d", seed).hasSizeGreaterThan(5);
            assertThat(leaders.values())
                    .as("seed %d", seed)
                    .allSatisfy(one -> assertThat(one).hasSize(1));
        }
    }

    /** No word is tried twice, for one whose outcome is unknown may be in. */
    private static List<String> writeFor(TestCluster cluster, GroupId group, Duration time) {
        List<String> acknowledged = new ArrayList<>();
        long end = System.nanoTime() + time.toNanos();
        for (int i = 0; System.nanoTime() < end; i++) {
            try {
                if (cluster.awaitLeader(group).propose(group, "w" + i).accepted()) {
                    acknowledged.add("w" + i);
                }
            } catch (BrokerException e) {
                assertThat(e.code()).isNotNull(); // refused, or unknown: both may be
            }
        }
        return acknowledged;
    }

    @Test
    void shouldOnlyMoveTheLeaderWhenTheOldOneLives() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, PATIENT, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));

            assertThat(cluster.host(2).group(group).startElection()).isTrue();

            assertThat(cluster.awaitLeader(group, host -> host.id != 1)).isSameAs(cluster.host(2));
            await().until(() -> cluster.host(1).machine(group).events.contains("follow"));
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
        }
    }

    @Test
    void shouldEndWithOneLeaderWhenBothSurvivorsStandAtOnce() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = ledByOne(cluster);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            cluster.awaitLeader(group).stop();
            List<TestCluster.Host> survivors = cluster.hosts.values().stream()
                    .filter(host -> host.raft != null)
                    .toList();

            CompletableFuture.allOf(survivors.stream()
                            .map(host -> CompletableFuture.runAsync(
                                    () -> host.group(group).startElection()))
                            .toArray(CompletableFuture[]::new))
                    .join();

            cluster.write(group, "b"); // again, where the outcome of the first attempt is not known
            cluster.write(group, "end");
            await().atMost(TestCluster.LONG)
                    .until(() -> survivors.stream()
                            .allMatch(host -> host.machine(group).words().contains("end")));
            assertThat(survivors.get(0).machine(group).words())
                    .isEqualTo(survivors.get(1).machine(group).words())
                    .startsWith("a", "b");
        }
    }

    private static GroupId ledByOne(TestCluster cluster) {
        GroupId group = cluster.create();
        cluster.lead(group, 1);
        return group;
    }

    /** Of a follower; 0 while it is none. */
    private static long term(TestCluster cluster, int host, GroupId group) {
        return cluster.host(host)
                .group(group)
                .standing()
                .map(VoterPosition::term)
                .orElse(0L);
    }

    private static LogPosition last(TestCluster cluster, int host, GroupId group) {
        return cluster.host(host).group(group).standing().orElseThrow().last();
    }
}
