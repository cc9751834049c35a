package io.gq.broker.repair;

import io.gq.broker.host.HostedPartition;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.partition.log.LogScrub;
import io.gq.partition.log.LogVerdict;
import io.gq.partition.machine.TableVerification;
import io.gq.partition.machine.TieredLog;
import io.gq.proto.v1.MarkTablesRequest;
import io.gq.proto.v1.ObjectCheck;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.VerifyReplicaRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads whole replicas from the disk because somebody asked for it, in place of the scrub. Safe for use by many threads. */
public final class ReplicaVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaVerifier.class);

    private final NodeId self;
    private final BiConsumer<GroupId, String> rebuild;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Waits waits;

    /**
     * @param rebuild told of a damaged replica, and of what is wrong
     * @param executor reads one replica at a time
     */
    public ReplicaVerifier(
            NodeId self, BiConsumer<GroupId, String> rebuild, Scheduler scheduler, Executor executor, Waits waits) {
        this.self = self;
        this.rebuild = rebuild;
        this.scheduler = scheduler;
        this.executor = executor;
        this.waits = waits;
    }

    public CompletableFuture<Void> markTables(HostedPartition partition, MarkTablesRequest request) {
        TableVerification tables = partition.view().tableVerification();
        long token = request.getToken();
        if (request.getPropose()) {
            return partition.markTables(token).thenAccept(outcome -> {});
        }
        tables.expect(token);
        scheduler.after(Duration.ofMillis(request.getTimeoutMs()), () -> executor.execute(() -> tables.release(token)));
        return CompletableFuture.completedFuture(null);
    }

    public CompletableFuture<ReplicaVerification> verify(HostedPartition partition, VerifyReplicaRequest request) {
        CompletableFuture<ReplicaVerification.Builder> local = CompletableFuture.supplyAsync(
                () -> verifyTables(partition, request)
                        .mergeFrom(verifyLog(partition, request.getFromOffset(), request.getToOffset())),
                executor);
        if (request.getObjectsTimeoutMs() == 0) {
            return local.thenApply(ReplicaVerification.Builder::build);
        }
        Duration timeout = Duration.ofMillis(request.getObjectsTimeoutMs());
        AtomicBoolean timedOut = new AtomicBoolean();
        CompletableFuture<ObjectCheck> objects = local.thenApplyAsync(
                done -> verifyObjects(partition, request.getReadObjects(), timedOut::get), executor);
        Scheduler.Cancellable stop = scheduler.after(timeout, () -> timedOut.set(true));
        // A check that hangs in the store cannot stop, and the caller would take this broker for unreachable.
        Scheduler.Cancellable abandon = scheduler.after(
                timeout.plus(timeout.dividedBy(20)),
                () -> objects.complete(ObjectCheck.newBuilder()
                        .setError("The time limit was reached while waiting for the object store.")
                        .build()));
        return local.thenCombine(
                        objects, (result, check) -> result.setObjects(check).build())
                .whenComplete((result, failure) -> {
                    stop.cancel();
                    abandon.cancel();
                });
    }

    private static ObjectCheck verifyObjects(HostedPartition partition, boolean read, BooleanSupplier timedOut) {
        TieredLog tiers = partition.tiers();
        ObjectCheck check = new ObjectVerifier(
                        tiers.catalogue()::from,
                        tiers.objects(),
                        partition.view()::logStartOffset,
                        timedOut,
                        tiers::suspect)
                .run(read, ObjectVerifier.WINDOW_EXTENTS);
        LOG.info(
                "verified objects partition={} objects={} read={} damaged={} error=\"{}\"",
                partition.name(),
                check.getObjects(),
                read,
                check.getDamaged(),
                check.getError());
        return check;
    }

    private ReplicaVerification.Builder verifyTables(HostedPartition partition, VerifyReplicaRequest request) {
        ReplicaVerification.Builder result = ReplicaVerification.newBuilder();
        if (request.getTableToken() == 0) {
            return result;
        }
        try {
            TableVerification.Digest digest = partition
                    .view()
                    .tableVerification()
                    .digest(request.getTableToken(), Duration.ofMillis(request.getMarkerWaitMs()), waits);
            return result.setTableDigest(digest.sha256()).setTableIndex(digest.index());
        } catch (BrokerException e) {
            return result.setError("cannot read the tables: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is stopping.", e);
        }
    }

    private ReplicaVerification verifyLog(HostedPartition partition, long fromOffset, long toOffset) {
        LogVerdict verdict;
        try {
            verdict = partition.view().verify(fromOffset, toOffset);
        } catch (IOException e) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "cannot read " + partition.name() + " to the end: " + e.getMessage(), e);
        }
        LOG.info(
                "verified partition={} offsets=[{},{}) bytes={} damage={}",
                partition.name(),
                verdict.startOffset(),
                verdict.endOffset(),
                verdict.bytes(),
                verdict.damage().size());
        verdict.damage().stream()
                .filter(LogScrub.Damage::rebuild)
                .findFirst()
                .ifPresent(damage -> rebuild.accept(partition.id(), damage.what()));
        return ReplicaVerification.newBuilder()
                .setNodeId(self.value())
                .setRole(partition.group().leadership().role().name())
                .setStartOffset(verdict.startOffset())
                .setEndOffset(verdict.endOffset())
                .setBytes(verdict.bytes())
                .setDigest(verdict.digest())
                .setCleanTo(verdict.cleanTo())
                .setCompacting(verdict.cleaning())
                .addAllDamage(
                        verdict.damage().stream().map(LogScrub.Damage::what).toList())
                .build();
    }
}
