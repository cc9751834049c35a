package io.gq.coordinator;

import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_DECIDED;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_OPEN;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.service.Identity;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.TransactionService;
import io.gq.core.service.TransactionService.Producer;
import io.gq.core.service.TransactionService.Written;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.DecideTransaction;
import io.gq.proto.v1.ForceAbort;
import io.gq.proto.v1.InitTransactionalId;
import io.gq.proto.v1.JoinTransaction;
import io.gq.proto.v1.ProducerEpoch;
import io.gq.proto.v1.TransactionCommand;
import io.gq.proto.v1.TransactionMarker;
import io.gq.proto.v1.TransactionParticipants;
import io.gq.proto.v1.TransactionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the transactional ids of a shard that this replica leads. See {@link TransactionService} for the contract. Thread-safe. */
public final class TransactionCoordinator {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);

    static final Duration IDLE_KEPT = Duration.ofDays(7);

    /** Per shard. Every replica keeps the ids on the heap. */
    static final int IDS_MAX = 100_000;

    /** Per shard, so that the default of 16 shards takes at most a quarter of a broker's heap. */
    static final long IDS_HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;

    private static final String BY_OPERATOR = "an operator requested it";

    private final GroupMachine shard;
    private final ShardWriter writer;
    private final ShardLog log;
    private final Supplier<TopicCatalog> catalog;
    private final TransactionCluster cluster;
    private final MarkerDelivery markers;
    private final CommitCheck check;

    /** The ids for which a timeout or an expiry is being written. */
    private final Set<String> retiring = ConcurrentHashMap.newKeySet();

    /** For each transactional id, the latest producer id that this leadership has allocated. */
    private final Map<String, Long> allocated = new ConcurrentHashMap<>();

    TransactionCoordinator(
            GroupMachine shard,
            ShardWriter writer,
            ShardLog log,
            Supplier<TopicCatalog> catalog,
            TransactionCluster cluster,
            Scheduler scheduler) {
        this.shard = shard;
        this.writer = writer;
        this.log = log;
        this.catalog = catalog;
        this.cluster = cluster;
        this.check = new CommitCheck(cluster);
        this.markers = new MarkerDelivery(
                shard::transactions,
                cluster,
                scheduler,
                decided -> write(command(decided.getTransactionalId()).setComplete(decided.getNumber())));
    }

    // ---- producers

    public CompletableFuture<ProducerIdentity> init(String id, Duration timeout, @Nullable ProducerIdentity current) {
        Checks.feature(catalog.get().features(), Feature.TRANSACTIONS, "A transactional producer");
        Checks.transactionalId(id);
        Checks.transactionTimeout(timeout);
        if (find(id) == null) {
            checkRoomForId();
        }
        InitTransactionalId.Builder init = InitTransactionalId.newBuilder().setTimeoutMs((int) timeout.toMillis());
        if (current != null) {
            init.setCurrent(epoch(current.producerId(), current.epoch()));
        }
        return submit(command(id).setInit(init)).thenCompose(this::identityOnceMarked);
    }

    private void checkRoomForId() {
        int ids = shard.transactions().all().size();
        if (ids >= IDS_MAX || shard.transactions().heapBytes() >= IDS_HEAP_BYTES_MAX) {
            throw new BrokerException(
                    ErrorCode.THROTTLED,
                    "The coordinator shard has reached its limit with " + ids
                            + " transactional ids, which expire after " + IDLE_KEPT.toDays()
                            + " days without use. Reuse transactional ids"
                            + (ids < IDS_MAX ? ", or raise the brokers' heap." : "."));
        }
    }

    /**
     * Returns the number of the producer's transaction, which was open with these participants at some time during the call.
     *
     * @param add whether to add missing participants, or to reject them
     */
    public CompletableFuture<Long> enlist(Producer producer, TransactionParticipants participants, boolean add) {
        String id = producer.transactionalId();
        ProducerEpoch epoch = epoch(producer.producerId(), producer.epoch());
        Checks.feature(catalog.get().features(), Feature.TRANSACTIONS, "A transaction");
        Checks.transactionalId(id);
        if (!Participants.withinLimits(participants)) {
            throw TransactionErrors.tooLarge().asException();
        }
        if (add) {
            JoinTransaction.Builder join = JoinTransaction.newBuilder()
                    .setProducer(epoch)
                    .setParticipants(participants)
                    .setWallTimeMs(cluster.wallTimeMs());
            return submit(command(id).setJoin(join)).thenApply(TransactionRecord::getNumber);
        }
        return describe(id).thenApply(record -> {
            if (!record.getProducer().equals(epoch)) {
                throw TransactionErrors.outdated(record, epoch).asException();
            }
            if (record.getPhase() != PHASE_OPEN || !Participants.contains(record.getParticipants(), participants)) {
                throw TransactionErrors.notAdded(id).asException();
            }
            return record.getNumber();
        });
    }

    /** @param newEpoch whether the producer uses {@link TransactionService.Protocol#IMPLICIT} */
    public CompletableFuture<ProducerIdentity> end(Producer producer, boolean commit, boolean newEpoch) {
        Checks.feature(catalog.get().features(), Feature.TRANSACTIONS, "A transaction");
        Checks.transactionalId(producer.transactionalId());
        DecideTransaction.Builder decide = DecideTransaction.newBuilder()
                .setProducer(epoch(producer.producerId(), producer.epoch()))
                .setCommit(commit)
                .setNewEpoch(newEpoch);
        return submit(command(producer.transactionalId()).setDecide(decide))
                .thenCompose(this::identityOnceMarked)
                .thenApply(next -> newEpoch ? next : new ProducerIdentity(producer.producerId(), producer.epoch()));
    }

    /** See {@link TransactionService#commit}. */
    public CompletableFuture<ProducerIdentity> commit(Producer producer, Written written) {
        String id = producer.transactionalId();
        ProducerEpoch epoch = epoch(producer.producerId(), producer.epoch());
        Checks.transactionalId(id);
        if (!catalog.get().features().has(Feature.COMMIT_CHECK) || !check.isNeeded(id, epoch, written)) {
            return end(producer, true, true);
        }
        // The log reports the outcome even after a failed check, because an earlier attempt may have committed
        // meanwhile.
        return describe(id)
                .thenCompose(record -> abortIfIncomplete(record, epoch, written))
                .thenCompose(aborted -> end(producer, true, true));
    }

    private CompletableFuture<Boolean> abortIfIncomplete(
            TransactionRecord record, ProducerEpoch producer, Written written) {
        if (TransactionMachine.isPrevious(record, producer)) {
            return completedFuture(false);
        }
        if (!record.getProducer().equals(producer)) {
            throw TransactionErrors.outdated(record, producer).asException();
        }
        if (record.getPhase() == PHASE_OPEN) {
            return check.isComplete(record, written)
                    .thenCompose(complete -> complete
                            ? completedFuture(false)
                            : forceAbort(record, "the cluster has lost a part of it"));
        }
        if (!record.getWriter().equals(producer)) {
            throw TransactionErrors.lost(record.getTransactionalId()).asException();
        }
        return completedFuture(false);
    }

    private CompletableFuture<ProducerIdentity> identityOnceMarked(TransactionRecord record) {
        check.issued(record);
        ProducerEpoch producer = record.getProducer();
        return markers.awaitMarked(record)
                .thenApply(done -> new ProducerIdentity(producer.getProducerId(), producer.getEpoch()));
    }

    // ---- operators and participants

    public List<TransactionRecord> list() {
        return List.copyOf(shard.transactions().all());
    }

    /** Reads behind a barrier, because a leader that was replaced without knowing would report the past. */
    public CompletableFuture<TransactionRecord> describe(String id) {
        return log.barrier()
                .thenApply(done -> Optional.ofNullable(find(id))
                        .orElseThrow(() -> TransactionErrors.unknownId(id).asException()));
    }

    /** Aborts the transaction that {@link #describe} returned. Returns false if it is not open any more, or never was. */
    public CompletableFuture<Boolean> abort(TransactionRecord described) {
        return described.getPhase() == PHASE_OPEN ? forceAbort(described, BY_OPERATOR) : completedFuture(false);
    }

    /**
     * Tells a participant that has a transaction open whether a marker will still come.
     *
     * @param abort whether to abort the transaction if it is open, and to fail if it was committed
     * @return the marker that the participant must write itself; empty if the coordinator is responsible
     */
    public CompletableFuture<Optional<TransactionMarker>> resolve(
            String id, long producerId, long number, boolean abort) {
        return log.barrier().thenCompose(done -> {
            TransactionRecord record = find(id);
            if (record == null
                    || !record.hasWriter()
                    || record.getWriter().getProducerId() != producerId
                    || record.getNumber() != number) {
                // If it completed, its marker is committed, and this one changes nothing.
                return completedFuture(Optional.of(TransactionMarker.newBuilder()
                        .setProducerId(producerId)
                        .setNumber(number)
                        .build()));
            }
            if (abort && record.getPhase() == PHASE_OPEN) {
                return forceAbort(record, BY_OPERATOR).thenCompose(aborted -> resolve(id, producerId, number, true));
            }
            if (abort && record.getCommit()) {
                throw TransactionErrors.decidedOtherwise(id, true).asException();
            }
            boolean responsible = !abort && TransactionMachine.isActive(record);
            return completedFuture(responsible ? Optional.empty() : Optional.of(MarkerDelivery.marker(record)));
        });
    }

    /** Returns false if the transaction was decided first. */
    private CompletableFuture<Boolean> forceAbort(TransactionRecord open, String reason) {
        ForceAbort.Builder abort =
                ForceAbort.newBuilder().setNumber(open.getNumber()).setReason(reason);
        if (reason.equals(BY_OPERATOR) && catalog.get().features().has(Feature.NAMED_IDENTITIES)) {
            ProducerEpoch producer = open.getProducer();
            abort.setIdentity(Identity.ofTransaction(
                            open.getTransactionalId(),
                            producer.getProducerId(),
                            producer.getEpoch(),
                            open.getStartWallTimeMs())
                    .id());
        }
        return write(command(open.getTransactionalId()).setForceAbort(abort)).thenCompose(applied -> {
            if (applied.error() == ErrorCode.INVALID_TRANSACTION_STATE) {
                return completedFuture(false);
            }
            TransactionRecord aborted = record(applied);
            LOG.info("transaction aborted transactionalId={} because=\"{}\"", open.getTransactionalId(), reason);
            // The abort stands even if its markers are late, and a retry would report that nothing was open.
            return markers.awaitMarked(aborted).handle((done, failure) -> true);
        });
    }

    // ---- duties of the leader

    void changed(String id) {
        markers.update(id);
    }

    void follow(BrokerException cause) {
        markers.stop(cause);
        allocated.clear();
        check.clear();
    }

    /** Aborts the transactions that have timed out, and sends the markers that an earlier leader left. */
    void checkActive(long logTimeMs) {
        for (TransactionRecord record : shard.transactions().active()) {
            if (record.getPhase() == PHASE_DECIDED) {
                markers.update(record.getTransactionalId());
            } else if (logTimeMs - record.getStartMs() >= record.getTimeoutMs()) {
                retire(record, () -> forceAbort(record, "it exceeded its timeout of " + record.getTimeoutMs() + " ms"));
            }
        }
    }

    void expireIdle(long logTimeMs) {
        long idleSinceMs = logTimeMs - IDLE_KEPT.toMillis();
        for (TransactionRecord record : shard.transactions().all()) {
            if (!TransactionMachine.isActive(record) && record.getUsedMs() <= idleSinceMs) {
                allocated.remove(record.getTransactionalId());
                check.evict(record.getTransactionalId());
                retire(record, () -> write(command(record.getTransactionalId()).setExpireIdleSinceMs(idleSinceMs)));
            }
        }
    }

    /** A failure is ignored, because the next check finds the same work. */
    private void retire(TransactionRecord record, Supplier<CompletableFuture<?>> step) {
        if (retiring.add(record.getTransactionalId())) {
            var unused = step.get().whenComplete((done, failure) -> retiring.remove(record.getTransactionalId()));
        }
    }

    // ---- the log

    /** Writes a producer's command, and once more if it first has to wait for the previous transaction. */
    private CompletableFuture<TransactionRecord> submit(TransactionCommand.Builder command) {
        return write(command)
                .thenCompose(applied -> applied.error() == ErrorCode.TRANSACTION_COMPLETING
                        ? markers.awaitComplete(command.getTransactionalId()).thenCompose(done -> write(command))
                        : completedFuture(applied))
                .thenApply(TransactionCoordinator::record);
    }

    private CompletableFuture<Applied> write(TransactionCommand.Builder command) {
        TransactionRecord record = find(command.getTransactionalId());
        if (record != null && command.hasInit() && needsRenewal(record)) {
            TransactionCommand.Builder renewing = command.clone();
            renewing.getInitBuilder().setRenewProducerId(true);
            return appendWithProducerId(renewing);
        }
        boolean needsProducerId = record == null
                ? command.hasInit()
                : record.getProducer().getEpoch() >= TransactionMachine.EPOCH_MAX
                        && (command.hasInit()
                                || command.hasForceAbort()
                                || command.getDecide().getNewEpoch());
        return needsProducerId ? appendWithProducerId(command) : append(command);
    }

    /**
     * An inherited record may come from copied disks. A running producer can then already hold one of the next epochs of its producer id,
     * and would share that identity with the new producer.
     */
    private boolean needsRenewal(TransactionRecord record) {
        Long own = allocated.get(record.getTransactionalId());
        return catalog.get().features().has(Feature.PRODUCER_ID_RENEWAL)
                && (own == null || own != record.getProducer().getProducerId());
    }

    private CompletableFuture<Applied> appendWithProducerId(TransactionCommand.Builder command) {
        return cluster.allocateProducerId().thenCompose(fresh -> {
            allocated.put(command.getTransactionalId(), fresh);
            return append(command.clone().setFreshProducerId(fresh));
        });
    }

    private CompletableFuture<Applied> append(TransactionCommand.Builder command) {

        return writer.write(CoordinatorCommand.newBuilder()
                .setNeedsFeatureLevel(needs(command).level())
                .setTransaction(command));
    }

    private static Feature needs(TransactionCommand.Builder command) {
        if (!command.getForceAbort().getIdentity().isEmpty()) {
            return Feature.NAMED_IDENTITIES;
        }
        return command.getInit().getRenewProducerId() ? Feature.PRODUCER_ID_RENEWAL : Feature.TRANSACTIONS;
    }

    private @Nullable TransactionRecord find(String id) {
        return shard.transactions().find(id);
    }

    private static TransactionRecord record(Applied applied) {
        return Objects.requireNonNull(applied.orThrow().transaction());
    }

    private static TransactionCommand.Builder command(String id) {
        return TransactionCommand.newBuilder().setTransactionalId(id);
    }

    private static ProducerEpoch epoch(long producerId, int epoch) {
        return ProducerEpoch.newBuilder()
                .setProducerId(producerId)
                .setEpoch(epoch)
                .build();
    }
}
