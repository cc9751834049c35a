package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.ControllerClient;
import io.gq.controller.ControllerConfig;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Waits;
import io.gq.raft.RaftConfig;
import io.gq.raft.RatisGroup;
import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose metadata lags, is replayed, or was lost in a recovery. Its groups are real, and it is their only voter. */
class StaleMetadataTest {

    private static final NodeId SELF = new NodeId(1);

    @TempDir
    static Path servers;

    private static RaftTrio trio;

    @TempDir
    Path directory;

    private final GroupId group = new GroupId(UUID.randomUUID());
    private final TopicId topic = new TopicId(UUID.randomUUID());
    private final ImageHolder images = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final ControllerProposals proposals =
            new ControllerProposals(scheduler.clock(), Seeds.of(1).random(), ControllerConfig.defaults());
    private final List<Long> versions = new CopyOnWriteArrayList<>();
    private Supplier<CompletableFuture<?>> confirmation =
            () -> CompletableFuture.failedFuture(new BrokerException(ErrorCode.NO_QUORUM, "no leader"));

    @BeforeAll
    static void start() throws IOException {
        trio = new RaftTrio(servers, new GroupId(UUID.randomUUID()), RaftConfig.controller());
    }

    @AfterAll
    static void stop() {
        trio.close();
    }

    @Test
    void shouldNotTrimByALimitThatWasLiftedWithoutItsKnowledge() {
        HostedPartition partition = leadWithRetention("1000");
        append(partition);
        scheduler.advance(Duration.ofSeconds(30));

        confirmation = () -> CompletableFuture.completedFuture(publishRetention("-1"));
        scheduler.advance(Duration.ofSeconds(30));

        await().until(() -> partition.storedMetadataVersion() > 1);
        append(partition);
        assertThat(partition.view().logStartOffset()).isZero();

        confirmation = () -> CompletableFuture.completedFuture(publishRetention("1000"));
        scheduler.advance(Duration.ofSeconds(30));
        await().until(() -> partition.view().logStartOffset() > 0);
    }

    @Test
    void shouldKeepItsImageWhileTheControllerReplicaReplays() {
        RatisGroup before = controllerWithHistory(Feature.LEVEL_KNOWN);
        long version = images.image().version();
        trio.host(SELF).close(before.id());
        images.onImage(image -> versions.add(image.version()));

        RatisGroup reopened = openController();

        assertThat(latest(reopened).confirm(version).join().version()).isEqualTo(version);
        assertThat(versions).containsOnly(version);
    }

    @Test
    void shouldWithholdTheImagesOfItsFirstReplay() {
        RatisGroup before = controllerWithHistory(Feature.LEVEL_KNOWN);
        long version = images.image().version();
        // The log learns that an entry is committed only with a later one.
        for (int timeMs = 4; timeMs <= 5; timeMs++) {
            propose(before, proposals.recordBackup(images.image(), timeMs)).join();
        }
        trio.host(SELF).close(group);
        ImageHolder restarted = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
        ReplayGate gate = new ReplayGate(restarted, (image, current) -> versions.add(image.version()), Runnable::run);
        restarted.onImage(image -> gate.imageChanged());
        CompletableFuture<Void> resumed = new CompletableFuture<>();

        try {
            gate.controllerOpened(trio.host(SELF)
                    .open(
                            group,
                            List.of(trio.peer(SELF)),
                            new ControllerMachines(directory.resolve("no-checkpoint"), new NioStorageFiles(), image -> {
                                restarted.publish(image);
                                if (image.version() == version - 1) {
                                    resumed.join();
                                }
                            })));
            await().until(() -> restarted.image().version() == version - 1);
            assertThat(versions).isEmpty();
            assertThatThrownBy(restarted::current).hasMessageContaining("may be stale");
        } finally {
            resumed.complete(null);
        }

        await().until(() -> !versions.isEmpty());
        assertThat(versions).allMatch(passed -> passed >= version);
    }

    @Test
    void shouldRegisterAgainOnlyWhenARecoveryHasLostItsRegistration() {
        AtomicReference<RatisGroup> controller = new AtomicReference<>(controllerWithHistory(Feature.LEVEL_KNOWN));
        Registration registration = new Registration(
                trio.peer(SELF),
                "",
                Map::of,
                images,
                proposals,
                new ControllerClient(
                        SELF, () -> Optional.of(controller.get()), List::of, null, scheduler, System::nanoTime),
                scheduler.clock(),
                RaftTrio.LONG,
                image -> versions.add(image.version()),
                Runnable::run,
                scheduler);
        registration.start();
        await().until(() -> versions.size() == 1);
        ClusterImage lost = images.image();
        registration.start();

        ControllerMachines recovered =
                new ControllerMachines(directory.resolve("recovered"), new NioStorageFiles(), images::publish);
        controller.set(trio.host(SELF).open(new GroupId(UUID.randomUUID()), List.of(trio.peer(SELF)), recovered));
        await().atMost(RaftTrio.LONG).until(() -> controller.get().leadership().ready());
        propose(controller.get(), proposals.foundCluster(ClusterImage.EMPTY, lost.clusterId(), Feature.LEVEL_KNOWN))
                .join();
        assertThat(versions).hasSize(1);
        assertThat(latest(controller.get()).confirm(0).join().broker(SELF)).isEmpty();
        registration.start();

        await().until(() -> versions.size() == 2);
        assertThat(images.image().broker(SELF).orElseThrow().processEpoch()).isEqualTo(registration.processEpoch());
    }

    @Test
    void shouldReturnToTheRecoveredMetadataAndSkipTheLostVersions() {
        RatisGroup controller = controllerWithHistory(Feature.LEVEL_KNOWN);
        long lost = publishRetention("-1").version();

        latest(controller).opened(controller);

        await().until(() -> images.image().version() > lost);
        assertThat(images.image().topics()).isEmpty();
    }

    @Test
    void shouldReturnToTheRecoveredMetadataBeforeTheUpgradeIsFinalized() {
        RatisGroup controller = controllerWithHistory(Feature.METADATA_VERSIONS.level() - 1);
        long kept = images.image().version();
        publishRetention("-1");

        assertThat(latest(controller).confirm(0).join().version()).isEqualTo(kept);
    }

    @Test
    void shouldSkipPastAStoredVersionThatIsAheadOfTheClock() {
        RatisGroup controller = controllerWithHistory(Feature.LEVEL_KNOWN);
        long stored = scheduler.clock().millis() + 1_000_000;

        assertThat(latest(controller).confirm(stored).join().version()).isGreaterThan(stored);
    }

    private RatisGroup controllerWithHistory(int featureLevel) {
        RatisGroup controller = openController();
        propose(
                        controller,
                        proposals.foundCluster(images.image(), UUID.randomUUID().toString(), featureLevel))
                .join();
        for (int timeMs = 1; timeMs <= 3; timeMs++) {
            propose(controller, proposals.recordBackup(images.image(), timeMs)).join();
        }
        return controller;
    }

    private RatisGroup openController() {
        RatisGroup controller = trio.host(SELF)
                .open(
                        group,
                        List.of(trio.peer(SELF)),
                        new ControllerMachines(directory, new NioStorageFiles(), images::publish));
        await().atMost(RaftTrio.LONG).until(() -> controller.leadership().ready());
        return controller;
    }

    private static CompletableFuture<?> propose(RatisGroup controller, Proposal proposal) {
        return controller.propose(proposal.command().toByteString().asReadOnlyByteBuffer(), null);
    }

    private LatestMetadata latest(RatisGroup controller) {
        return new LatestMetadata(
                images,
                () -> Optional.of(controller),
                lost -> propose(controller, proposals.skipVersions(images.image(), lost)),
                RaftTrio.LONG,
                ForkJoinPool.commonPool(),
                scheduler);
    }

    private HostedPartition leadWithRetention(String retentionMs) {
        HostedPartitions hosted = new HostedPartitions();
        LedPartitions led = new LedPartitions(hosted, images, scheduler, Runnable::run, Runnable::run, () -> 0);
        PartitionHost host =
                SoleVoter.host(trio, SELF, SoleVoter.machines(directory, images), images, hosted, scheduler);
        host.open(publishRetention(retentionMs).group(group).orElseThrow(), SELF)
                .join();
        scheduler.advance(Duration.ZERO);
        HostedPartition partition = hosted.find(group).orElseThrow();
        await().atMost(RaftTrio.LONG).until(partition::leadsReady);
        ClockAgreement time = new ClockAgreement(
                scheduler.clock(),
                () -> scheduler.clock().millis() * 1_000_000,
                Set::of,
                node -> Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ZERO);
        Duties<CleanupDuty> cleanups = led.add("cleanup", (replica, term) -> new CleanupDuty(replica, time));
        cleanups.refresh(Stream.of(group)).join();
        new RetentionTask(
                        hosted,
                        cleanups,
                        time,
                        version -> confirmation.get(),
                        host::reconfigure,
                        () -> {},
                        scheduler,
                        Runnable::run,
                        Duration.ofSeconds(10),
                        Waits.REAL)
                .start();
        return partition;
    }

    private ClusterImage publishRetention(String retentionMs) {
        images.publish(images.image()
                .change(0)
                .featureLevel(Feature.LEVEL_KNOWN)
                .topic(new TopicImage(
                        topic,
                        "t",
                        0,
                        Map.of("retention_ms", retentionMs),
                        List.of(new PartitionImage(0, group, List.of(trio.peer(SELF))))))
                .build());
        return images.image();
    }

    private static void append(HostedPartition partition) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 100);
        batch.append(1, null, ByteBuffer.allocate(10), List.of());
        partition.appender().append(batch.build()).join();
    }
}
