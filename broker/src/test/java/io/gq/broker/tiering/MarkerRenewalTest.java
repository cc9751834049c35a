package io.gq.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.topic.TieringControl;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierMetrics;
import io.gq.proto.v1.AdoptStoreRequest;
import io.gq.proto.v1.ChangeTiering;
import io.gq.proto.v1.StoreStatus;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryObjectStore.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a cluster and of its store. Each cluster is one broker with its own controller's log, unless another joins it. */
class MarkerRenewalTest {

    private static final Duration DELAY = Duration.ofMinutes(10);
    private static final NodeId NODE = new NodeId(1);
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
    private static final String OBJECT = PartitionObjects.prefixOf(TOPIC) + "0/a";

    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore bucket = new MemoryObjectStore();
    private final AtomicLong ids = new AtomicLong();
    private final Cluster original = new Cluster(founded(Feature.LEVEL_KNOWN), DELAY);

    /** The store's objects have the real time, so this is how long ago they were written. */
    private Duration quiet = Duration.ofMinutes(1);

    private static ClusterImage founded(int level) {
        return ClusterImage.EMPTY
                .change(0)
                .clusterId("cluster")
                .featureLevel(level)
                .topic(StoreKeeperTest.topic(TOPIC))
                .build();
    }

    private final class Cluster {
        ClusterImage image;
        boolean leadsController = true;
        boolean hasQuorum = true;
        List<Cluster> brokers = new ArrayList<>(List.of(this));
        final StoreGuard guard;
        final ClusterStore store;
        final StoreKeeper keeper;
        final MarkerRenewer renewer;
        final StoreAdopter adopter;

        Cluster(ClusterImage disks, Duration deletionDelay) {
            this(disks, deletionDelay, bucket);
        }

        Cluster(ClusterImage disks, Duration deletionDelay, MemoryObjectStore mounted) {
            image = disks;
            MarkerObjects markers = new MarkerObjects(mounted, NODE, () -> image);
            guard = new StoreGuard(markers, () -> image, MarkerRenewalTest.this::nowNs, deletionDelay);
            guard.onImage(disks);
            store = new ClusterStore(markers, guard);
            var env = new StoreKeeper.Environment(
                    () -> image,
                    this::commit,
                    MarkerRenewalTest.this::nextId,
                    MarkerRenewalTest.this::nowNs,
                    deletionDelay,
                    TierMetrics.NONE);
            keeper = new StoreKeeper(store, env);
            renewer = new MarkerRenewer(markers, guard, env);
            adopter = new StoreAdopter(
                    markers,
                    guard,
                    new StoreAdopter.Environment(
                            () -> image,
                            change -> CompletableFuture.runAsync(() -> commit(change), Runnable::run),
                            MarkerRenewalTest.this::nextId,
                            () -> Instant.now().plus(quiet)));
        }

        void commit(ChangeTiering change) {
            if (!hasQuorum) {
                throw new CompletionException(
                        new BrokerException(ErrorCode.NO_QUORUM, "The controller has no leader."));
            }
            Decision decision = TieringControl.decide(image, change, 7);
            assertThat(decision.error()).isNull();
            for (Cluster broker : brokers) {
                broker.image = decision.image();
                broker.guard.onImage(broker.image);
            }
        }

        /** Starts another broker with the same controller's log. */
        Cluster join(MemoryObjectStore mounted) {
            Cluster broker = new Cluster(image, DELAY, mounted);
            broker.leadsController = false;
            broker.brokers = brokers;
            brokers.add(broker);
            return broker;
        }

        Cluster copy() {
            return new Cluster(image, DELAY);
        }

        void upload() throws IOException {
            store.put(OBJECT, ByteBuffer.allocate(1));
        }

        StoreStatus adopt(AdoptStoreRequest.Builder request) {
            return adopter.run(request.build()).join().getStore();
        }
    }

    private long nowNs() {
        return clock.millis() * 1_000_000;
    }

    private UUID nextId() {
        return new UUID(0, ids.incrementAndGet());
    }

    private void run(int seconds, Cluster... clusters) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            for (Cluster cluster : clusters) {
                if (cluster.leadsController) {
                    cluster.keeper.run();
                }
                cluster.renewer.run(cluster.leadsController);
            }
        }
    }

    private Map<String, ByteBuffer> contents() throws IOException {
        Map<String, ByteBuffer> contents = new TreeMap<>();
        for (String name : bucket.names()) {
            contents.put(name, ByteBuffer.wrap(bucket.get(name).orElseThrow()));
        }
        return contents;
    }

    private void restore(Map<String, ByteBuffer> contents) throws IOException {
        for (String name : bucket.names()) {
            bucket.delete(name);
        }
        for (var object : contents.entrySet()) {
            bucket.put(object.getKey(), object.getValue());
        }
    }

    private void failMarkerWrites(boolean failing) {
        bucket.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(Operation operation, String name) throws IOException {
                if (failing && operation == Operation.PUT && name.contains(MarkerObjects.PREFIX)) {
                    throw new IOException("access is denied");
                }
            }
        });
    }

    private void assertChangesNothing(Cluster cluster, String cause) throws IOException {
        Map<String, ByteBuffer> before = contents();
        run(100, cluster);
        assertThatThrownBy(cluster::upload).hasMessageContaining(cause);
        assertThatThrownBy(() -> cluster.store.delete(OBJECT)).hasMessageContaining(cause);
        assertThat(cluster.guard.mismatched()).isTrue();
        assertThat(cluster.guard.problem()).contains(cause);
        assertThat(contents()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20, 70, 80, 90, 500})
    void shouldChangeNothingFromACopyThatStartsLater(int seconds) throws IOException {
        run(5, original);
        original.upload();
        ClusterImage snapshot = original.image;
        run(seconds, original);
        Cluster copy = new Cluster(snapshot, DELAY);

        assertChangesNothing(copy, "its disks are an earlier copy");
        assertThat(copy.store.get(OBJECT)).as("it still reads").isPresent();
        run(1, original);
        original.upload();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void shouldNotLetACopyThatStartsImmediatelyLockTheOriginalOut(int deletionDelayS) throws IOException {
        run(1, original);
        original.upload();
        Cluster copy = new Cluster(original.image, Duration.ofSeconds(deletionDelayS));
        copy.image = copy.image
                .change(0)
                .deleteTopic(TOPIC)
                .confirmDeletion(TOPIC, NODE)
                .build();

        assertThatThrownBy(copy::upload).hasMessageContaining("has just started");
        run(700, copy, original);

        assertThat(original.store.get(OBJECT)).isPresent();
        original.upload();
        assertChangesNothing(copy, "its disks are an earlier copy");
    }

    @Test
    void shouldLetOnlyOneOfTwoCopiesThatStartTogetherContinue() throws IOException {
        run(5, original);
        Cluster first = original.copy();
        Cluster second = original.copy();

        run(40, first, second);

        first.upload();
        assertChangesNothing(second, "its disks are an earlier copy");
    }

    @Test
    void shouldChangeNothingFromACopyThatPredatesTheMarker() throws IOException {
        Cluster copy = original.copy();
        run(1, original);
        original.upload();
        Map<String, ByteBuffer> before = contents();

        run(100, copy);
        assertThat(contents()).isEqualTo(before);

        copy.adopt(AdoptStoreRequest.newBuilder());
        copy.upload();
        assertThatThrownBy(original::upload).hasMessageContaining("does not find the cluster's marker");
    }

    @Test
    void shouldResumeAfterACrashBetweenTheEntryAndTheWrite() throws IOException {
        run(5, original);
        failMarkerWrites(true);
        run(100, original);
        assertThat(original.image.tiering().renewal().getGeneration()).isEqualTo(2);
        failMarkerWrites(false);

        Cluster restarted = original.copy();
        run(32, restarted);

        restarted.upload();
        assertThat(restarted.guard.compare().standing()).isEqualTo(StoreGuard.Standing.CURRENT);
    }

    @Test
    void shouldStopBothTheOriginalAndACopyWhileARenewalCannotBeWritten() throws IOException {
        run(5, original);
        failMarkerWrites(true);
        run(20, original);
        original.upload();
        Cluster copy = original.copy();

        for (int second = 0; second < 100; second++) {
            run(1, copy);
            assertThatThrownBy(() -> copy.store.delete(OBJECT)).isInstanceOf(IOException.class);
        }
        assertThat(copy.guard.mismatched()).isTrue();
        assertChangesNothing(original, "has not been renewed");

        failMarkerWrites(false);
        run(2, original);
        original.upload();
        assertThat(original.guard.mismatched()).isFalse();
        assertChangesNothing(copy, "its disks are an earlier copy");
    }

    @Test
    void shouldChangeNothingWhileTheControllerLogsNoRenewal() throws IOException {
        run(5, original);
        original.hasQuorum = false;
        run(20, original);
        original.upload();

        assertChangesNothing(original, "has not been renewed");

        original.hasQuorum = true;
        run(2, original);
        original.upload();
        assertThat(original.guard.mismatched()).isFalse();
    }

    @Test
    void shouldRaiseNoAlertAfterARestartOrAnOutageOfTheStore() throws IOException {
        run(5, original);
        Cluster restarted = original.copy();
        for (int second = 0; second < 200; second++) {
            boolean down = second >= 70 && second < 150;
            bucket.intercept(new MemoryObjectStore.Interceptor() {
                @Override
                public void before(Operation operation, String name) throws IOException {
                    if (down) {
                        throw new IOException("the store is down");
                    }
                }
            });
            run(1, restarted);
            assertThat(restarted.guard.mismatched()).isFalse();
        }
        restarted.upload();
    }

    @Test
    void shouldNotLetACopyThatPredatesTheMarkerMarkTheStoreForAnotherTopic() throws IOException {
        run(1, original);
        original.upload();
        Map<String, ByteBuffer> before = contents();
        Cluster copy = new Cluster(
                ClusterImage.EMPTY
                        .change(0)
                        .clusterId("cluster")
                        .featureLevel(Feature.LEVEL_KNOWN)
                        .topic(StoreKeeperTest.topic(new TopicId(new UUID(2, 2))))
                        .build(),
                DELAY);

        run(100, copy);

        assertThatThrownBy(() -> copy.store.delete(OBJECT)).hasMessageContaining("has not marked the store");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void shouldSurviveTheLateWriteOfAReplacedLeader() throws IOException {
        run(5, original);
        var late = original.image.tiering();
        for (int i = 0; i < 20; i++) {
            run(10, original);
            original.store.markers().write(late.marker(), late.renewal());
            original.upload();
        }
    }

    @Test
    void shouldNotTakeLaggingMetadataForACopy() throws IOException {
        run(5, original);
        ClusterImage lagging = original.image;
        run(20, original);
        StoreGuard follower =
                new StoreGuard(new MarkerObjects(bucket, NODE, () -> lagging), () -> original.image, () -> 0, DELAY);

        assertThat(follower.compare().standing()).isEqualTo(StoreGuard.Standing.CURRENT);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 80, 90, 500})
    void shouldChangeNothingInAStoreThatReturnedToAnEarlierStateUntilItIsAdopted(int seconds) throws IOException {
        run(25, original);
        Map<String, ByteBuffer> earlier = contents();
        run(seconds, original);
        restore(earlier);
        assertChangesNothing(original, "the store is an earlier copy");

        assertThat(original.adopt(AdoptStoreRequest.newBuilder()).getState()).isEqualTo("older");

        run(100, original);
        original.upload();
        assertThat(original.guard.mismatched()).isFalse();
    }

    @Test
    void shouldAdoptAnEmptyStoreAndThenRejectTheLostOne() throws IOException {
        run(25, original);
        Map<String, ByteBuffer> lost = contents();
        restore(Map.of());
        assertChangesNothing(original, "does not find the cluster's marker");

        assertThat(original.adopt(AdoptStoreRequest.newBuilder()).getState()).isEqualTo("unmarked");
        run(1, original);
        original.upload();

        restore(lost);
        assertChangesNothing(original, "adopt-store");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotAdoptAnotherStoreThroughOneBrokerWhileTheOthersUseTheCurrentOne(boolean earlierCopy)
            throws IOException {
        run(25, original);
        MemoryObjectStore other = new MemoryObjectStore();
        if (earlierCopy) {
            for (var object : contents().entrySet()) {
                other.put(object.getKey(), object.getValue());
            }
        }
        run(30, original);
        Cluster astray = original.join(other);

        assertNeverAdopts(astray, original);

        original.upload();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotAdoptAnUnmountedStoreAfterAllBrokersHaveRestarted(boolean onTheLeader) throws IOException {
        run(25, original);
        Cluster restarted = original.copy();
        Cluster unmounted = restarted.join(new MemoryObjectStore());
        unmounted.leadsController = onTheLeader;
        restarted.leadsController = !onTheLeader;

        assertNeverAdopts(unmounted, restarted);

        restarted.upload();
    }

    private void assertNeverAdopts(Cluster broker, Cluster other) {
        for (int second = 0; second < 100; second++) {
            assertThatThrownBy(() -> broker.adopt(AdoptStoreRequest.newBuilder()))
                    .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_READY)
                    .hasMessageContaining("Other brokers may still use");
            run(1, broker, other);
        }
    }

    @Test
    void shouldRenewOnAnotherBrokerOnlyWhileTheControllersLeaderCannot() throws IOException {
        run(5, original);
        Cluster follower = original.join(bucket);
        run(100, original, follower);
        assertThat(original.image.tiering().renewal().getGeneration()).isEqualTo(11);

        Cluster unmounted = original.join(new MemoryObjectStore());
        unmounted.leadsController = true;
        original.leadsController = false;
        Cluster copy = original.copy();
        run(100, copy, unmounted, follower, original);

        follower.upload();
        assertThat(original.image.tiering().renewal().getGeneration()).isBetween(20L, 21L);
        assertChangesNothing(copy, "its disks are an earlier copy");
    }

    @Test
    void shouldLetACopyAdoptTheStoreOnlyAsPlannedAndOnceTheOriginalHasStopped() throws IOException {
        run(5, original);
        Cluster copy = original.copy();
        run(50, original, copy);
        AdoptStoreRequest.Builder dryRun = AdoptStoreRequest.newBuilder().setValidateOnly(true);
        quiet = Duration.ZERO;
        assertThatThrownBy(() -> copy.adopt(dryRun)).hasMessageContaining("another copy of the cluster may still use");

        quiet = Duration.ofMinutes(1);
        StoreStatus plan = copy.adopt(dryRun);
        assertThat(plan.getState()).isEqualTo("newer");
        assertThatThrownBy(() -> copy.adopt(AdoptStoreRequest.newBuilder()
                        .setApproved(plan.toBuilder().setState("older"))))
                .hasMessageContaining("Nothing was changed");
        assertChangesNothing(copy, "its disks are an earlier copy");

        for (int repeated = 0; repeated < 2; repeated++) {
            copy.adopt(AdoptStoreRequest.newBuilder().setApproved(plan));
        }
        run(1, copy);
        copy.upload();
        assertThat(copy.guard.adoptedMs()).isPositive();
        assertChangesNothing(original, "its disks are an earlier copy");
    }

    @Test
    void shouldDeleteTheRenewalsWithTheLastTopic() {
        run(100, original);
        original.image = original.image
                .change(0)
                .deleteTopic(TOPIC)
                .confirmDeletion(TOPIC, NODE)
                .build();

        run(602, original);

        assertThat(bucket.names()).isEmpty();
    }

    @Test
    void shouldRenewOnlyOnceTheUpgradeIsFinalizedAndThenStopAnEarlierCopy() throws IOException {
        Cluster upgraded = new Cluster(founded(Feature.MARKER_RENEWAL.level() - 1), DELAY);
        run(50, upgraded);
        Cluster copy = upgraded.copy();
        copy.upload();
        assertThat(bucket.names()).hasSize(2);
        assertThatThrownBy(() -> upgraded.adopt(AdoptStoreRequest.newBuilder()))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UPGRADE_UNFINISHED));

        upgraded.image =
                upgraded.image.change(0).featureLevel(Feature.LEVEL_KNOWN).build();
        run(10, upgraded);

        assertChangesNothing(copy, "its disks are an earlier copy");
    }
}
