package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.broker.metadata.FollowerReport;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerSilence;
import io.gq.broker.metadata.PeerTable;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.BrokerHealth;
import io.gq.core.time.ClockAgreement;
import io.gq.proto.v1.BrokerLoad;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.HeartbeatResponse;
import io.gq.proto.v1.LedGroup;
import io.gq.proto.v1.PeerGrpc;
import io.gq.testing.ManualScheduler;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {

    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final GroupId FIRST = new GroupId(new UUID(1, 1));
    private static final GroupId SECOND = new GroupId(new UUID(2, 2));

    private final ManualScheduler scheduler = new ManualScheduler();
    private final LeaderTable leaders = new LeaderTable();
    private final FakeClaims led = new FakeClaims();
    private final Map<NodeId, Leaderless> leaderless = new HashMap<>();
    private final Map<NodeId, FollowerReport> followers = new HashMap<>();
    private final PeerTable peers = new PeerTable();
    private final Set<NodeId> others = new HashSet<>();
    private final PeerClients clients =
            new PeerClients(peers, () -> 0, NettyConnector.forCalls(Runnable::run, Optional.empty()));
    private Leaderless ownLeaderless = Leaderless.NONE;
    private final Heartbeats heartbeats = heartbeats(clients);

    private Heartbeats heartbeats(PeerClients through) {
        LongSupplier nanoClock = () -> scheduler.clock().instant().toEpochMilli() * 1_000_000;
        return new Heartbeats(
                ONE,
                "c",
                7,
                () -> new Heartbeats.Self(
                        HeartbeatRequest.newBuilder(), ownLeaderless, BrokerLoad.getDefaultInstance(), false),
                led,
                () -> FollowerReport.NONE,
                () -> others,
                through,
                peers,
                leaders,
                leaderless::put,
                followers::put,
                scheduler,
                nanoClock,
                Duration.ofMillis(500),
                new PeerSilence(peers, Duration.ofSeconds(20), node -> BrokerHealth.ALIVE, nanoClock));
    }

    @Test
    void shouldSendAnUnreachableBrokerOnlyTheRegularBeatsUntilItIsHeard() {
        Unreachable connector = new Unreachable();
        Heartbeats beats = heartbeats(new PeerClients(peers, () -> 0, connector));
        others.add(TWO);
        peers.learn(
                TWO,
                Map.of(
                        "grpc",
                        Endpoint.newBuilder().setHost("localhost").setPort(1).build()));
        beats.start();

        for (int i = 0; i < 60; i++) {
            beats.beatSoon();
            scheduler.advance(Duration.ofMillis(20));
        }
        assertThat(connector.calls)
                .as("the first announcement and two regular beats")
                .isEqualTo(3);

        beats.heard(beat(40, 1));
        beats.beatSoon();
        scheduler.advance(Duration.ofMillis(20));
        assertThat(connector.calls).isEqualTo(4);
    }

    /** Its channels are shut down, so each call fails at once, on the caller's thread. */
    private static final class Unreachable implements Connector {
        int calls;

        @Override
        public ManagedChannel connect(Endpoint endpoint) {
            return NettyConnector.forCalls(Runnable::run, Optional.empty())
                    .connect(endpoint)
                    .shutdownNow();
        }

        @Override
        public Deadline deadline(long timeoutMs) {
            calls++;
            return Deadline.after(timeoutMs, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void shouldWaitForTheResponseAndThenSendOnlyWhatHasChangedMeanwhile() throws Exception {
        BlockingQueue<Map.Entry<HeartbeatRequest, StreamObserver<HeartbeatResponse>>> calls =
                new LinkedBlockingQueue<>();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new PeerGrpc.PeerImplBase() {
                    @Override
                    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
                        calls.add(Map.entry(request, out));
                    }
                })
                .build()
                .start();
        try (clients) {
            others.add(TWO);
            Endpoint endpoint = Endpoint.newBuilder()
                    .setHost(InetAddress.getLoopbackAddress().getHostAddress())
                    .setPort(server.getPort())
                    .build();
            peers.learn(TWO, Map.of("grpc", endpoint));
            announce(FIRST);
            var first = calls.poll(1, TimeUnit.MINUTES);
            announce(SECOND);

            first.getValue()
                    .onNext(HeartbeatResponse.newBuilder().setTakesChanges(true).build());
            first.getValue().onCompleted();

            await().until(() -> {
                scheduler.advance(Duration.ofMillis(20));
                return !calls.isEmpty();
            });
            HeartbeatRequest next = calls.remove().getKey();
            assertThat(next.getBaseBeat()).isEqualTo(first.getKey().getBeat());
            assertThat(next.getLedList()).extracting(LedGroup::getGroupId).containsExactly(SECOND.toString());
        } finally {
            server.shutdownNow();
        }
    }

    private void announce(GroupId group) {
        led.put(group, 5, 0);
        heartbeats.beatSoon(group);
        scheduler.advance(Duration.ofMillis(20));
    }

    @Test
    void shouldKeepANewLeaderWhenAnOlderBeatComesLate() {
        heartbeats.heard(beat(40, 2, FIRST, SECOND));

        heartbeats.heard(beat(40, 1, FIRST));

        assertThat(leaders.leaderOf(SECOND)).contains(new LeaderTable.Leader(TWO, 3));
    }

    @Test
    void shouldDropAClaimThatALaterBeatNoLongerMakes() {
        heartbeats.heard(beat(40, 2, FIRST, SECOND));

        heartbeats.heard(beat(40, 3, FIRST));

        assertThat(leaders.leaderOf(SECOND)).isEmpty();
        assertThat(leaders.leaderOf(FIRST)).isPresent();
    }

    @Test
    void shouldApplyChangesToThePreviousBeat() {
        heartbeats.heard(beat(40, 1, FIRST));

        assertThat(heartbeats.heard(
                        beat(40, 2, SECOND).toBuilder().setBaseBeat(1).build()))
                .isTrue();
        assertThat(leaders.leaderOf(FIRST)).isPresent();
        assertThat(leaders.leaderOf(SECOND)).isPresent();

        heartbeats.heard(beat(40, 3).toBuilder()
                .setBaseBeat(2)
                .addNoLongerLed(FIRST.toString())
                .build());
        assertThat(leaders.leaderOf(FIRST)).isEmpty();
        assertThat(leaders.leaderOf(SECOND)).isPresent();
    }

    @Test
    void shouldFollowTheChangesOfAFollowerReport() {
        var first = new FollowerReport(Set.of(FIRST), Set.of(FIRST));
        var second = new FollowerReport(Set.of(SECOND), Set.of(FIRST));

        heartbeats.heard(reporting(1, FollowerReport.NONE, first));
        assertThat(followers).containsEntry(TWO, first);

        assertThat(reporting(2, first, second).hasReadFollowers())
                .as("unchanged")
                .isFalse();
        heartbeats.heard(reporting(2, first, second));
        heartbeats.heard(reporting(3, second, second));
        assertThat(followers).containsEntry(TWO, second);
    }

    @Test
    void shouldForgetTheFollowerReportOfABrokerThatReturnsWithAnOlderVersion() {
        heartbeats.heard(reporting(1, FollowerReport.NONE, new FollowerReport(Set.of(FIRST), Set.of(FIRST))));

        heartbeats.heard(beat(41, 1));

        assertThat(followers).containsEntry(TWO, FollowerReport.NONE);
    }

    private static HeartbeatRequest reporting(long number, FollowerReport before, FollowerReport now) {
        HeartbeatRequest.Builder beat = beat(40, number).toBuilder().setBaseBeat(number - 1);
        now.addChangesTo(beat, before);
        return beat.build();
    }

    @Test
    void shouldRequestACompleteBeatWhenOneWasLost() {
        heartbeats.heard(beat(40, 1, FIRST));

        assertThat(heartbeats.heard(
                        beat(40, 3, SECOND).toBuilder().setBaseBeat(2).build()))
                .isFalse();
        assertThat(heartbeats.heard(
                        beat(41, 2, SECOND).toBuilder().setBaseBeat(1).build()))
                .isFalse();
        assertThat(leaders.leaderOf(FIRST)).isPresent();
        assertThat(leaders.leaderOf(SECOND)).isEmpty();
    }

    @Test
    void shouldRestoreTheClaimsOfABrokerThatWasTakenForDead() {
        heartbeats.heard(beat(40, 1, FIRST));
        leaders.silent(TWO);

        heartbeats.heard(beat(40, 2).toBuilder().setBaseBeat(1).build());

        assertThat(leaders.leaderOf(FIRST)).isPresent();
    }

    @Test
    void shouldKeepTheEndOffsetOfTheNewLeaderWhenADeposedOneReportsLate() {
        heartbeats.heard(leading(3, 4, 900));

        heartbeats.heard(leading(2, 3, 100));

        assertThat(leaders.endOf(FIRST)).hasValue(900);
    }

    private static HeartbeatRequest leading(int node, long term, long endOffset) {
        return beat(40, 1).toBuilder()
                .setNodeId(node)
                .addLed(LedGroup.newBuilder()
                        .setGroupId(FIRST.toString())
                        .setTerm(term)
                        .setEndOffset(endOffset))
                .build();
    }

    @Test
    void shouldBelieveABrokerThatBeginsToCountAnew() {
        heartbeats.heard(beat(40, 900, FIRST));

        heartbeats.heard(beat(41, 1, SECOND)); // it was restarted

        assertThat(leaders.leaderOf(FIRST)).isEmpty();
        assertThat(leaders.leaderOf(SECOND)).isPresent();
    }

    @Test
    void shouldBelieveABrokerThatDoesNotCount() {
        heartbeats.heard(beat(0, 0, FIRST));

        heartbeats.heard(beat(0, 0, SECOND));

        assertThat(leaders.leaderOf(FIRST)).isEmpty();
        assertThat(leaders.leaderOf(SECOND)).isPresent();
    }

    @Test
    void shouldGatherChangesThatFollowEachOther() {
        heartbeats.beatSoon();
        scheduler.advance(Duration.ofMillis(2));
        assertThat(leaders.leaderOf(FIRST)).isEmpty();

        led.put(FIRST, 5, 0);
        heartbeats.beatSoon(FIRST);
        scheduler.advance(Duration.ofMillis(5));
        led.put(SECOND, 5, 0);
        heartbeats.beatSoon(SECOND);
        assertThat(leaders.leaderOf(FIRST)).isEmpty();
        scheduler.advance(Duration.ofMillis(7));

        assertThat(leaders.leaderOf(FIRST)).isPresent();
        assertThat(leaders.leaderOf(SECOND)).isPresent();
    }

    @Test
    void shouldAnnounceLessOftenWhileALargeTopicIsBeingCreated() {
        ownLeaderless = new Leaderless(
                Set.of(),
                LongStream.range(0, 17)
                        .mapToObj(number -> new GroupId(new UUID(3, number)))
                        .collect(Collectors.toSet()));
        announce(FIRST);

        announce(SECOND);
        assertThat(leaders.leaderOf(SECOND)).isEmpty();

        scheduler.advance(Duration.ofMillis(100));
        assertThat(leaders.leaderOf(SECOND)).isPresent();
    }

    @Test
    void shouldSayWhomItLeadsMomentsAfterAChange() {
        heartbeats.start();
        led.put(FIRST, 5, 0);
        heartbeats.beatSoon(FIRST);
        heartbeats.beatSoon();

        scheduler.advance(Duration.ofMillis(3));

        assertThat(leaders.leaderOf(FIRST)).contains(new LeaderTable.Leader(ONE, 5));
    }

    @Test
    void shouldTellWhichGroupsAnotherHasMadeThatNoLeaderHas() {
        heartbeats.heard(beat(40, 1).toBuilder()
                .addLeaderless(FIRST.toString())
                .addFirstVotes(SECOND.toString())
                .build());
        assertThat(leaderless).containsExactly(Map.entry(TWO, new Leaderless(Set.of(FIRST), Set.of(SECOND))));

        heartbeats.heard(beat(40, 2, FIRST));
        assertThat(leaderless).containsExactly(Map.entry(TWO, Leaderless.NONE));
    }

    @Test
    void shouldRememberWhatABrokerSaidOfItsClock() {
        heartbeats.heard(beat(40, 1));
        assertThat(peers.clock(TWO)).as("it said nothing, as a broker of 0.1.0").isEmpty();

        heartbeats.heard(beat(40, 3).toBuilder().setWallClockMs(77).build());
        heartbeats.heard(beat(40, 2).toBuilder().setWallClockMs(55).build());

        long heardNanos = scheduler.clock().instant().toEpochMilli() * 1_000_000;
        assertThat(peers.clock(TWO)).contains(new ClockAgreement.Reading(77, heardNanos));
    }

    private static HeartbeatRequest beat(long run, long number, GroupId... groups) {
        HeartbeatRequest.Builder beat =
                HeartbeatRequest.newBuilder().setNodeId(TWO.value()).setRun(run).setBeat(number);
        for (GroupId group : groups) {
            beat.addLed(LedGroup.newBuilder().setGroupId(group.toString()).setTerm(3));
        }
        return beat.build();
    }
}
