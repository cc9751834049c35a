package io.gq.broker.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NameGlobs;
import io.gq.core.backup.PauseGate;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.gq.partition.table.FrozenRows;
import io.gq.partition.tier.NotLocalException;
import io.gq.proto.v1.BackupBytes;
import io.gq.proto.v1.BackupOffsets;
import io.gq.proto.v1.BackupPageRequest;
import io.gq.proto.v1.BackupRecordsRequest;
import io.gq.proto.v1.BackupRows;
import io.gq.proto.v1.BackupRowsRequest;
import io.gq.proto.v1.BeginBackupResponse;
import io.gq.proto.v1.ReleaseBackupRequest;
import io.gq.proto.v1.ResumeBackupResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this broker's backup sessions, and serves the calls that backups.proto describes. Thread-safe; no method blocks. */
final class BackupService {

    private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);

    static final Duration IDLE_MAX = Duration.ofSeconds(20);
    static final int SESSIONS_MAX = 8;

    /** Of changed rows, for all partitions together. They are copied during the pause, and count against the table memory. */
    private static final long COPY_BYTES_MAX = 2 << 20;

    /**
     * @param clock the cluster's wall time
     * @param control runs the steps of a capture, which must not wait behind reads
     * @param reads may wait for disks
     */
    public record Environment(
            BackupSource source,
            BackupAccess access,
            PauseGate gate,
            Scheduler scheduler,
            Executor control,
            Executor reads,
            InstantSource clock,
            LongSupplier nanoTime,
            RandomGenerator random) {}

    private record Open(BackupSession session, String owner, long usedNs) {}

    private final Environment env;
    private final Map<String, Open> sessions = new ConcurrentHashMap<>();
    private final AtomicLong firstCaptureMs = new AtomicLong(Long.MAX_VALUE);

    /** Expires sessions until the scheduler stops. */
    BackupService(Environment env) {
        this.env = env;
        env.scheduler().every(Duration.ofSeconds(1), this::expire);
    }

    public CompletableFuture<BeginBackupResponse> begin(Principal principal, boolean withMetadata, NameGlobs excluded) {
        env.access().check(principal);
        ClusterImage known = env.source().image();
        if (known.featureLevel() < Feature.BACKUPS.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Backups need feature level " + Feature.BACKUPS.level()
                            + ". Upgrade all brokers and run gq-admin finalize-upgrade.");
        }
        checkCapacity();
        List<BackupSource.Partition> partitions =
                without(excluded, known, env.source().partitions());
        return CompletableFuture.allOf(partitions.stream()
                        .map(partition -> partition.prepare(COPY_BYTES_MAX / partitions.size()))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(prepared -> withMetadata
                        ? env.source().latestImage()
                        : CompletableFuture.completedFuture(env.source().image()))
                .thenApplyAsync(image -> open(principal, image, partitions, withMetadata, excluded), env.control());
    }

    private synchronized BeginBackupResponse open(
            Principal principal,
            ClusterImage image,
            List<BackupSource.Partition> partitions,
            boolean withMetadata,
            NameGlobs excluded) {
        checkCapacity();
        env.access()
                .begin(
                        principal,
                        image.topics().stream()
                                .filter(BackupMetadata::includes)
                                .map(TopicImage::name)
                                .filter(excluded.negate())
                                .toList());
        // This image may have a new excluded topic, which the caller must not read without permission.
        BackupSession session = new BackupSession(
                env.source(),
                without(excluded, image, partitions),
                env.source().shards(),
                withMetadata ? BackupContents.of(image) : null);
        String id = new UUID(env.random().nextLong(), env.random().nextLong()).toString();
        sessions.put(id, new Open(session, principal.toString(), env.nanoTime().getAsLong()));
        BeginBackupResponse.Builder response = BeginBackupResponse.newBuilder().setSession(id);
        session.led().forEach(group -> response.addLedGroups(group.id().toString()));
        if (withMetadata) {
            BackupMetadata.describe(image, response);
        }
        return response.build();
    }

    private static List<BackupSource.Partition> without(
            NameGlobs excluded, ClusterImage image, List<BackupSource.Partition> partitions) {
        return partitions.stream()
                .filter(partition -> image.group(partition.id())
                        .filter(group -> excluded.test(group.topic().name()))
                        .isEmpty())
                .toList();
    }

    private void checkCapacity() {
        if (sessions.size() >= SESSIONS_MAX) {
            throw new BrokerException(
                    ErrorCode.THROTTLED, "The broker already serves " + SESSIONS_MAX + " backups; try again later.");
        }
    }

    public CompletableFuture<Void> pause(Principal principal, String id, Set<String> omittedTopicIds) {
        return use(principal, id)
                .pause(() -> TimedPause.start(
                        env.gate(),
                        topic -> omittedTopicIds.contains(topic.value().toString()),
                        env.scheduler(),
                        env.nanoTime()));
    }

    public CompletableFuture<Void> captureOffsets(Principal principal, String id) {
        return CompletableFuture.runAsync(use(principal, id)::captureOffsets, env.control());
    }

    public CompletableFuture<Void> capturePartitions(Principal principal, String id) {
        BackupSession session = use(principal, id);
        return CompletableFuture.runAsync(
                () -> {
                    long nowMs = env.clock().millis();
                    firstCaptureMs.accumulateAndGet(nowMs, Math::min);
                    session.capturePartitions(nowMs);
                },
                env.control());
    }

    public CompletableFuture<ResumeBackupResponse> resume(Principal principal, String id) {
        return CompletableFuture.completedFuture(use(principal, id))
                .thenComposeAsync(BackupSession::resume, env.control());
    }

    public CompletableFuture<BackupBytes> metadata(Principal principal, BackupPageRequest request) {
        return read(principal, request.getSession(), session -> bytes(session.metadata(request.getFrom())));
    }

    public CompletableFuture<BackupOffsets> offsets(Principal principal, BackupPageRequest request) {
        return read(principal, request.getSession(), session -> session.offsets(request.getFrom()));
    }

    public CompletableFuture<BackupRows> rows(Principal principal, BackupRowsRequest request) {
        return read(principal, request.getSession(), session -> {
            FrozenRows.Page page = session.partition(request.getGroupId())
                    .rows(request.getFromKey().toByteArray(), BackupSession.PAGE_BYTES / 2);
            return BackupRows.newBuilder()
                    .setRows(UnsafeByteOperations.unsafeWrap(page.rows()))
                    .setNextKey(UnsafeByteOperations.unsafeWrap(page.nextKey()))
                    .build();
        });
    }

    public CompletableFuture<BackupBytes> records(Principal principal, BackupRecordsRequest request) {
        return read(
                principal,
                request.getSession(),
                session -> bytes(UnsafeByteOperations.unsafeWrap(session.partition(request.getGroupId())
                        .records(request.getFromOffset(), request.getToOffset(), BackupSession.PAGE_BYTES))));
    }

    public CompletableFuture<Void> release(Principal principal, ReleaseBackupRequest request) {
        BackupSession session = use(principal, request.getSession());
        if (request.getAll()) {
            sessions.remove(request.getSession());
            return CompletableFuture.runAsync(session::close, env.control());
        }
        return CompletableFuture.runAsync(() -> request.getGroupIdsList().forEach(session::release), env.control());
    }

    public CompletableFuture<?> complete(Principal principal, long timeMs) {
        env.access().complete(principal, timeMs);
        // The exact time tells the next backup that this history includes the point. The disks may have been replaced
        // since an earlier
        // run of this broker captured it.
        long recordedMs = timeMs < firstCaptureMs.get() ? timeMs - 1 : timeMs;
        // A time in the future would silence the alert.
        return env.source().recordBackup(Math.min(recordedMs, env.clock().millis()));
    }

    private <T> CompletableFuture<T> read(Principal principal, String id, Function<BackupSession, T> read) {
        BackupSession session = use(principal, id);
        return NotLocalException.retrying(() -> read.apply(session), env.reads());
    }

    private BackupSession use(Principal principal, String id) {
        env.access().check(principal);
        String caller = principal.toString();
        Open open = sessions.computeIfPresent(
                id,
                (key, found) -> found.owner().equals(caller)
                        ? new Open(found.session(), caller, env.nanoTime().getAsLong())
                        : found);
        if (open == null || !open.owner().equals(caller)) {
            throw BackupSession.expired();
        }
        return open.session();
    }

    private void expire() {
        long nowNs = env.nanoTime().getAsLong();
        sessions.forEach((id, open) -> {
            if (nowNs - open.usedNs() > IDLE_MAX.toNanos() && sessions.remove(id, open)) {
                LOG.info("backup session expired principal={} idleSeconds={}", open.owner(), IDLE_MAX.toSeconds());
                env.control().execute(open.session()::close);
            }
        });
    }

    private static BackupBytes bytes(ByteString content) {
        return BackupBytes.newBuilder().setContent(content).build();
    }
}
