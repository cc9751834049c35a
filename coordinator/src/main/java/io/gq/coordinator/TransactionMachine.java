package io.gq.coordinator;

import static io.gq.proto.v1.TransactionRecord.Handover.HANDOVER_ABORT;
import static io.gq.proto.v1.TransactionRecord.Handover.HANDOVER_COMMIT;
import static io.gq.proto.v1.TransactionRecord.Handover.HANDOVER_FORCED_ABORT;
import static io.gq.proto.v1.TransactionRecord.Handover.HANDOVER_INIT;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_COMPLETE;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_DECIDED;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_EMPTY;
import static io.gq.proto.v1.TransactionRecord.Phase.PHASE_OPEN;

import io.gq.core.ErrorCode;
import io.gq.core.UnsupportedVersionException;
import io.gq.proto.v1.DecideTransaction;
import io.gq.proto.v1.InitTransactionalId;
import io.gq.proto.v1.JoinTransaction;
import io.gq.proto.v1.ProducerEpoch;
import io.gq.proto.v1.TransactionCommand;
import io.gq.proto.v1.TransactionParticipants;
import io.gq.proto.v1.TransactionRecord;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one shard. The order of the log arbitrates between a commit, a timeout and a new producer. Deterministic; one
 * thread applies, any thread reads.
 *
 * <pre>
 *   EMPTY --join--> OPEN --decide, init or forced abort--> DECIDED --markers written--> COMPLETE --join--> OPEN
 * </pre>
 */
final class TransactionMachine {

    /** After this epoch, the transactional id gets a new producer id. Kafka's clients reserve the next value. */
    static final int EPOCH_MAX = Short.MAX_VALUE - 1;

    /** The approximate heap of an idle record without its id. */
    private static final int RECORD_BYTES = 300;

    private final Map<String, TransactionRecord> records = new ConcurrentHashMap<>();

    /** The ids that are open or decided, so that the leader's frequent checks skip the idle ones. */
    private final Map<String, TransactionRecord> active = new ConcurrentHashMap<>();

    private final AtomicLong heapBytes = new AtomicLong();

    @Nullable
    TransactionRecord find(String transactionalId) {
        return records.get(transactionalId);
    }

    Collection<TransactionRecord> all() {
        return records.values();
    }

    Collection<TransactionRecord> active() {
        return active.values();
    }

    /** Estimates the heap that the ids take, without the participants of open transactions. */
    long heapBytes() {
        return heapBytes.get();
    }

    private static long heapBytes(TransactionRecord record) {
        return RECORD_BYTES
                + (long) Character.BYTES * record.getTransactionalId().length();
    }

    static boolean isActive(TransactionRecord record) {
        return record.getPhase() == PHASE_OPEN || record.getPhase() == PHASE_DECIDED;
    }

    void put(TransactionRecord record) {
        if (records.put(record.getTransactionalId(), record) == null) {
            heapBytes.addAndGet(heapBytes(record));
        }
        if (isActive(record)) {
            active.put(record.getTransactionalId(), record);
        } else {
            active.remove(record.getTransactionalId());
        }
    }

    Applied apply(TransactionCommand command, long timeMs) {
        TransactionRecord before = records.get(command.getTransactionalId());
        if (command.getCommandCase() == TransactionCommand.CommandCase.COMMAND_NOT_SET) {
            throw new UnsupportedVersionException("transaction command of kinds "
                    + command.getUnknownFields().asMap().keySet());
        }
        if (before == null) {
            return command.hasInit()
                    ? create(command, timeMs)
                    : TransactionErrors.unknownId(command.getTransactionalId());
        }
        return switch (command.getCommandCase()) {
            case INIT -> init(before, command, timeMs);
            case JOIN -> join(before, command.getJoin(), timeMs);
            case DECIDE -> decide(before, command, timeMs);
            case FORCE_ABORT -> forceAbort(before, command, timeMs);
            case COMPLETE ->
                before.getPhase() == PHASE_DECIDED && before.getNumber() == command.getComplete()
                        ? store(before.toBuilder().setPhase(PHASE_COMPLETE).clearParticipants(), timeMs)
                        : Applied.DONE;
            case EXPIRE_IDLE_SINCE_MS -> expire(before, command.getExpireIdleSinceMs());
            case COMMAND_NOT_SET -> throw new AssertionError();
        };
    }

    private Applied create(TransactionCommand command, long timeMs) {
        if (!command.hasFreshProducerId()) {
            return TransactionErrors.needsProducerId();
        }
        TransactionRecord.Builder created = TransactionRecord.newBuilder()
                .setTransactionalId(command.getTransactionalId())
                .setProducer(ProducerEpoch.newBuilder().setProducerId(command.getFreshProducerId()))
                .setTimeoutMs(command.getInit().getTimeoutMs());
        if (command.getInit().hasCurrent()) {
            created.setPrevious(command.getInit().getCurrent()); // the id expired under a running producer
        }
        return store(created, timeMs);
    }

    private Applied init(TransactionRecord before, TransactionCommand command, long timeMs) {
        InitTransactionalId init = command.getInit();
        if (init.hasCurrent() && !init.getCurrent().equals(before.getProducer())) {
            return isPrevious(before, init.getCurrent()) ? Applied.of(before) : TransactionErrors.fenced(before);
        }
        if (before.getPhase() == PHASE_DECIDED) {
            return TransactionErrors.completing(before.getTransactionalId());
        }
        TransactionRecord.Builder after = before.toBuilder()
                .setTimeoutMs(init.getTimeoutMs())
                .setPhase(before.getPhase() == PHASE_OPEN ? PHASE_DECIDED : PHASE_EMPTY)
                .setCommit(false);
        if (before.getPhase() != PHASE_OPEN) {
            after.clearWriter();
        }
        return newEpoch(after, init.hasCurrent() ? HANDOVER_INIT : null, command, timeMs);
    }

    private Applied join(TransactionRecord before, JoinTransaction join, long timeMs) {
        if (!join.getProducer().equals(before.getProducer())) {
            return TransactionErrors.outdated(before, join.getProducer());
        }
        if (before.getPhase() == PHASE_DECIDED) {
            return TransactionErrors.completing(before.getTransactionalId());
        }
        TransactionParticipants participants = Participants.union(before.getParticipants(), join.getParticipants());
        if (!Participants.withinLimits(participants)) {
            return TransactionErrors.tooLarge();
        }
        TransactionRecord.Builder after = before.toBuilder().setParticipants(participants);
        if (before.getPhase() != PHASE_OPEN) {
            start(after).setPhase(PHASE_OPEN).setStartMs(timeMs).setStartWallTimeMs(join.getWallTimeMs());
        }
        return store(after, timeMs);
    }

    private static TransactionRecord.Builder start(TransactionRecord.Builder record) {
        return record.setNumber(record.getNumber() + 1)
                .setWriter(record.getProducer())
                .setCommit(false);
    }

    private Applied decide(TransactionRecord before, TransactionCommand command, long timeMs) {
        DecideTransaction decide = command.getDecide();
        if (!decide.getProducer().equals(before.getProducer())) {
            return decidedEarlier(before, decide);
        }
        TransactionRecord.Builder after = before.toBuilder();
        boolean decidedInThisEpoch = before.hasWriter() && before.getWriter().equals(before.getProducer());
        if (before.getPhase() == PHASE_OPEN) {
            after.setPhase(PHASE_DECIDED);
        } else if (decidedInThisEpoch && before.getCommit() != decide.getCommit()) {
            return TransactionErrors.decidedOtherwise(before.getTransactionalId(), before.getCommit());
        } else if (!decide.getNewEpoch()) {
            return decidedInThisEpoch ? Applied.of(before) : TransactionErrors.notOpen(before.getTransactionalId());
        } else if (before.getPhase() == PHASE_DECIDED) {
            return TransactionErrors.completing(before.getTransactionalId());
        } else {
            // Nothing has joined, but a write may be in flight: the new epoch keeps it out of the next transaction.
            start(after).setPhase(PHASE_COMPLETE);
        }
        after.setCommit(decide.getCommit());
        return decide.getNewEpoch()
                ? newEpoch(after, decide.getCommit() ? HANDOVER_COMMIT : HANDOVER_ABORT, command, timeMs)
                : store(after, timeMs);
    }

    /** Repeats the outcome to a producer that has not learned its new epoch. */
    private static Applied decidedEarlier(TransactionRecord record, DecideTransaction decide) {
        if (!isPrevious(record, decide.getProducer())
                || record.getHandover() == HANDOVER_INIT
                || (record.getHandover() == HANDOVER_FORCED_ABORT && decide.getCommit())) {
            return TransactionErrors.outdated(record, decide.getProducer());
        }
        boolean committed = record.getHandover() == HANDOVER_COMMIT;
        return committed == decide.getCommit()
                ? Applied.of(record)
                : TransactionErrors.decidedOtherwise(record.getTransactionalId(), committed);
    }

    private Applied forceAbort(TransactionRecord before, TransactionCommand command, long timeMs) {
        if (before.getPhase() != PHASE_OPEN
                || before.getNumber() != command.getForceAbort().getNumber()) {
            return TransactionErrors.notOpen(before.getTransactionalId());
        }
        TransactionRecord.Builder after = before.toBuilder().setPhase(PHASE_DECIDED);
        if (!command.getForceAbort().getIdentity().isEmpty()) {
            after.setAbortedIdentity(command.getForceAbort().getIdentity());
        }
        return newEpoch(after, HANDOVER_FORCED_ABORT, command, timeMs);
    }

    private Applied expire(TransactionRecord record, long idleSinceMs) {
        if (isActive(record) || record.getUsedMs() > idleSinceMs) {
            return Applied.refused(ErrorCode.INVALID_REQUEST, "The transactional id is no longer idle.");
        }
        records.remove(record.getTransactionalId());
        heapBytes.addAndGet(-heapBytes(record));
        return Applied.DONE;
    }

    /** @param handover null if the new epoch belongs to a new producer */
    private Applied newEpoch(
            TransactionRecord.Builder record,
            TransactionRecord.@Nullable Handover handover,
            TransactionCommand command,
            long timeMs) {
        ProducerEpoch old = record.getProducer();
        if (old.getEpoch() < EPOCH_MAX) {
            // The epoch also rises under a renewed id, because clients take epoch 0 for a transactional id that was
            // never used.
            record.setProducer(ProducerEpoch.newBuilder()
                    .setProducerId(
                            command.getInit().getRenewProducerId() ? command.getFreshProducerId() : old.getProducerId())
                    .setEpoch(old.getEpoch() + 1));
        } else if (command.hasFreshProducerId()) {
            record.setProducer(ProducerEpoch.newBuilder().setProducerId(command.getFreshProducerId()));
        } else {
            return TransactionErrors.needsProducerId();
        }
        if (handover == null) {
            record.clearPrevious().clearHandover();
        } else {
            record.setPrevious(old).setHandover(handover);
        }
        return store(record.setAbortReason(command.getForceAbort().getReason()), timeMs);
    }

    static boolean isPrevious(TransactionRecord record, ProducerEpoch producer) {
        return record.hasPrevious() && record.getPrevious().equals(producer);
    }

    private Applied store(TransactionRecord.Builder changed, long timeMs) {
        TransactionRecord record = changed.setUsedMs(timeMs).build();
        put(record);
        return Applied.of(record);
    }
}
