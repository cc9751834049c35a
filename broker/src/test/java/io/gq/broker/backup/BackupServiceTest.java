package io.gq.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.GroupSettings;
import io.gq.core.NameGlobs;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteId;
import io.gq.core.security.AuditEvent;
import io.gq.core.service.GroupService;
import io.gq.core.service.Principal;
import io.gq.proto.v1.BackupOffsets;
import io.gq.proto.v1.BackupPageRequest;
import io.gq.proto.v1.ClusterImageRecord;
import io.gq.proto.v1.ReleaseBackupRequest;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BackupServiceTest {

    private static final Principal OPERATOR = new Principal(Principal.USER, "operator");
    private static final TopicImage ORDERS =
            new TopicImage(new TopicId(new UUID(5, 5)), "orders", 0, Map.of(), List.of(partition(0)));

    private final ManualScheduler scheduler = new ManualScheduler();
    private final PauseGate gate = new PauseGate();
    private final Source source = new Source();
    private final List<AuditEvent> audited = new ArrayList<>();
    private boolean allowed = true;
    private final BackupService service = new BackupService(new BackupService.Environment(
            source,
            new BackupAccess((principal, operation, resource) -> allowed, audited::add),
            gate,
            scheduler,
            Runnable::run,
            Runnable::run,
            scheduler.clock(),
            () -> scheduler.clock().millis() * 1_000_000,
            Seeds.of(1).random()));

    @Test
    void shouldServeTheOffsetsOfTheCaptureInPagesAndReportThePause() {
        source.offsets = IntStream.range(0, 1000)
                .mapToObj(i -> new GroupService.Offset(new TopicId(new UUID(1, 1)), "t", i, i, "x".repeat(4000)))
                .toList();
        String id = capture();
        source.offsets = List.of();
        scheduler.advance(Duration.ofMillis(30));

        assertThat(service.resume(OPERATOR, id).join().getPausedUs()).isEqualTo(30_000);
        assertThat(gate.isPaused()).isFalse();
        int first = offsets(id, 0).join().getGroupsCount();
        assertThat(first).isBetween(1, 999);
        assertThat(offsets(id, first).join().getGroupsCount()).isEqualTo(1000 - first);
        assertThat(offsets(id, 1000).join().getGroupsCount()).isZero();
        assertThat(failure(() -> offsets(id, -1)).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(audited).extracting(AuditEvent::operation).containsExactly("begin-backup");
    }

    @Test
    void shouldEndAPauseThatIsNotResumedAndDiscardItsCapture() {
        String id = capture();

        scheduler.advance(TimedPause.LIMIT);

        assertThat(gate.isPaused()).isFalse();
        assertThat(failure(() -> service.resume(OPERATOR, id))).hasMessageContaining("not captured within the pause");
        assertThat(failure(() -> offsets(id, 0)).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void shouldCaptureNothingWhileAStepIsInFlight() {
        var unused = gate.run(CompletableFuture::new);
        String id = begin();

        CompletableFuture<Void> paused = service.pause(OPERATOR, id, Set.of());

        assertThat(paused).isNotDone();
        assertThat(failure(() -> service.captureOffsets(OPERATOR, id)).code()).isEqualTo(ErrorCode.NOT_READY);
        scheduler.advance(TimedPause.LIMIT);
        assertThat(failure(() -> paused)).hasMessageContaining("did not finish");
        assertThat(gate.isPaused()).isFalse();
    }

    @Test
    void shouldNotWaitForACommitToReachAnOmittedTopic() {
        TopicId offline = new TopicId(new UUID(3, 3));
        CompletableFuture<Void> online = new CompletableFuture<>();
        gate.awaitAlso(offline, new CompletableFuture<>());
        gate.awaitAlso(new TopicId(new UUID(4, 4)), online);
        String partial = begin();

        CompletableFuture<Void> paused =
                service.pause(OPERATOR, partial, Set.of(offline.value().toString()));
        assertThat(paused).isNotDone();
        online.complete(null);
        assertThat(paused).isCompleted();

        release(partial);
        assertThat(service.pause(OPERATOR, begin(), Set.of())).isNotDone();
    }

    @Test
    void shouldNotLetOneBackupEndThePauseOfAnother() {
        String first = capture();
        String second = begin();
        assertThat(failure(() -> service.pause(OPERATOR, second, Set.of()))).hasMessageContaining("Another backup");
        scheduler.advance(TimedPause.LIMIT.minusMillis(1));
        service.resume(OPERATOR, first).join();

        service.pause(OPERATOR, second, Set.of()).join();
        release(first);
        scheduler.advance(Duration.ofMillis(1));

        assertThat(gate.isPaused()).isTrue();
        release(second);
        assertThat(gate.isPaused()).isFalse();
    }

    @Test
    void shouldDiscardACaptureAfterALeaderChange() {
        String id = capture();
        source.confirmation = CompletableFuture.failedFuture(new BrokerException(ErrorCode.NOT_READY, "deposed"));

        assertThat(failure(() -> service.resume(OPERATOR, id))).hasMessage("deposed");
        assertThat(gate.isPaused()).isFalse();
        assertThat(failure(() -> offsets(id, 0)).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void shouldServeTheSettingsOfTheEndOfACaptureDuringWhichTheyChanged() throws IOException {
        source.image =
                source.image.change(1).topic(ORDERS).route(route(1, false)).build();
        String id = capture();
        source.image = source.image
                .change(2)
                .nextProducerId(1000)
                .groupSettings("g", new GroupSettings(Map.of("share.auto.offset.reset", "earliest")))
                .topic(ORDERS.withConfig(new TreeMap<>(Map.of("retention_ms", "-1"))))
                .route(route(1, true))
                .build();

        service.resume(OPERATOR, id).join();

        ClusterImageRecord served = ClusterImageRecord.parseFrom(service.metadata(
                        OPERATOR, BackupPageRequest.newBuilder().setSession(id).build())
                .join()
                .getContent());
        assertThat(served.getTopics(0).getConfigMap()).containsEntry("retention_ms", "-1");
        assertThat(served.getRoutes(0).getPaused()).isTrue();
        assertThat(served.getGroupSettingsCount()).isOne();
    }

    static Stream<UnaryOperator<ClusterImageDelta>> changesOfTheContents() {
        QueueImage queue = new QueueImage(new QueueId(new UUID(7, 7)), "q", 1, true, QueuePolicy.DEFAULT);
        return Stream.of(
                change -> change.topic(new TopicImage(new TopicId(new UUID(8, 8)), "new", 0, Map.of(), List.of())),
                change -> change.deleteTopic(ORDERS.id()),
                change -> change.topic(ORDERS.withPartitions(List.of(partition(0), partition(1)))),
                change -> change.topic(ORDERS.withQueues(List.of(queue))),
                change -> change.topic(ORDERS.withAnnotations(Map.of("promoted", "7"))),
                change -> change.deleteRoute("r"),
                change -> change.route(route(2, false)));
    }

    @ParameterizedTest
    @MethodSource("changesOfTheContents")
    void shouldDiscardACaptureDuringWhichItsContentsChanged(UnaryOperator<ClusterImageDelta> change) {
        source.image =
                source.image.change(1).topic(ORDERS).route(route(1, false)).build();
        String id = capture();
        source.image = change.apply(source.image.change(2)).build();

        assertThat(failure(() -> service.resume(OPERATOR, id))).hasMessageContaining("changed during the capture");
    }

    @Test
    void shouldLimitSessionsAndExpireTheIdleOnes() {
        List<String> ids = IntStream.range(0, BackupService.SESSIONS_MAX)
                .mapToObj(i -> begin())
                .toList();
        assertThat(failure(() -> service.begin(OPERATOR, false, new NameGlobs(List.of())))
                        .code())
                .isEqualTo(ErrorCode.THROTTLED);

        scheduler.advance(BackupService.IDLE_MAX);
        service.release(
                        OPERATOR,
                        ReleaseBackupRequest.newBuilder().setSession(ids.get(0)).build())
                .join();
        scheduler.advance(Duration.ofSeconds(2));

        assertThat(failure(() -> service.pause(OPERATOR, ids.get(1), Set.of()))).hasMessageContaining("expired");
        assertThat(service.pause(OPERATOR, ids.get(0), Set.of())).isCompleted();
        assertThat(begin()).isNotIn(ids);
    }

    @Test
    void shouldServeASessionOnlyToItsOwnerWhileThePermissionLasts() {
        String id = begin();

        assertThat(failure(() -> service.pause(new Principal(Principal.USER, "other"), id, Set.of())))
                .hasMessageContaining("expired");
        allowed = false;
        assertThat(failure(() -> service.pause(OPERATOR, id, Set.of())).code()).isEqualTo(ErrorCode.UNAUTHORIZED);
        assertThat(gate.isPaused()).isFalse();
    }

    @Test
    void shouldRecordTheExactTimeOnlyOfAPointThatThisRunCanHaveCaptured() {
        long earlierRunMs = scheduler.clock().millis();
        scheduler.advance(Duration.ofSeconds(1));
        long capturedMs = service.resume(OPERATOR, capture()).join().getTimeMs();

        service.complete(OPERATOR, earlierRunMs).join();
        assertThat(source.recordedMs).isEqualTo(earlierRunMs - 1);
        service.complete(OPERATOR, capturedMs).join();
        assertThat(source.recordedMs).isEqualTo(capturedMs);
    }

    @Test
    void shouldNeedFeatureLevelThreeAndRecordNoTimeInTheFuture() {
        service.complete(OPERATOR, Long.MAX_VALUE).join();
        assertThat(source.recordedMs).isEqualTo(scheduler.clock().millis());

        source.image =
                ClusterImage.EMPTY.change(0).clusterId("c").featureLevel(2).build();
        assertThat(failure(() -> service.begin(OPERATOR, true, new NameGlobs(List.of()))))
                .hasMessageContaining("finalize-upgrade");
    }

    private static PartitionImage partition(int number) {
        return new PartitionImage(
                number, new GroupId(new UUID(6, number)), List.of(new PeerId(new NodeId(1), "0000000000000001")));
    }

    private static Route route(int id, boolean paused) {
        RouteDefinition definition =
                new RouteDefinition(List.of(new RouteDefinition.Rule("key exists", "copies")), false, "", "dead");
        return new Route(new RouteId(new UUID(9, id)), "r", "orders", definition, false, 1, 1, paused);
    }

    private String begin() {
        return service.begin(OPERATOR, true, new NameGlobs(List.of())).join().getSession();
    }

    private String capture() {
        String id = begin();
        service.pause(OPERATOR, id, Set.of()).join();
        service.captureOffsets(OPERATOR, id).join();
        service.capturePartitions(OPERATOR, id).join();
        return id;
    }

    private void release(String id) {
        service.release(
                        OPERATOR,
                        ReleaseBackupRequest.newBuilder()
                                .setSession(id)
                                .setAll(true)
                                .build())
                .join();
    }

    private CompletableFuture<BackupOffsets> offsets(String id, int from) {
        return service.offsets(
                OPERATOR,
                BackupPageRequest.newBuilder().setSession(id).setFrom(from).build());
    }

    private static BrokerException failure(Supplier<CompletableFuture<?>> call) {
        Throwable thrown = catchThrowable(() -> call.get().getNow(null));
        assertThat(thrown).isNotNull();
        return ErrorMapping.toBrokerException(thrown);
    }

    /** A broker that leads one coordinator shard. */
    private static final class Source implements BackupSource, BackupSource.Shard {

        ClusterImage image = ClusterImage.EMPTY
                .change(0)
                .clusterId("c")
                .featureLevel(Feature.LEVEL_KNOWN)
                .build();
        List<GroupService.Offset> offsets = List.of();
        CompletableFuture<Void> confirmation = CompletableFuture.completedFuture(null);
        long recordedMs;

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public CompletableFuture<ClusterImage> latestImage() {
            return CompletableFuture.completedFuture(image);
        }

        @Override
        public Map<String, String> topicDefaults() {
            return Map.of();
        }

        @Override
        public List<Partition> partitions() {
            return List.of();
        }

        @Override
        public List<Shard> shards() {
            return List.of(this);
        }

        @Override
        public CompletableFuture<?> recordBackup(long timeMs) {
            recordedMs = timeMs;
            return latestImage();
        }

        @Override
        public GroupId id() {
            return new GroupId(new UUID(2, 2));
        }

        @Override
        public CompletableFuture<Void> confirm() {
            return confirmation;
        }

        @Override
        public Map<String, List<GroupService.Offset>> offsets() {
            return Map.of("group", offsets);
        }
    }
}
