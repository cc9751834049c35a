package io.gq.partition.leader.content;

import io.gq.core.BrokerException;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.content.IdTable;
import io.gq.partition.state.content.RecordIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes the entries that sweep a partition's {@link IdTable} and migrate it from feature level 2, one at a time. Thread-safe. */
public final class IdMaintenance {

    private static final Logger LOG = LoggerFactory.getLogger(IdMaintenance.class);

    /** Keeps a short window from causing constant rechecks of a large backlog. */
    private static final long RECHECK_MS_MIN = Duration.ofHours(1).toMillis();

    private static final int BACKFILL_IDS_MAX = 4_000;
    private static final int BACKFILL_BYTES = 4 << 20;

    private final PartitionStateMachine machine;
    private final LeaderContext leader;
    private final AtomicBoolean busy = new AtomicBoolean();

    public IdMaintenance(PartitionStateMachine machine, ReplicatedGroup group) {
        this.machine = machine;
        this.leader = LeaderContext.untimed(machine, group);
    }

    /**
     * Starts the work that is due, if this replica leads. May read the disk.
     *
     * @param now the wall time that the brokers agree on; nothing expires without one
     * @param executor continues after each entry
     */
    public void run(OptionalLong now, Executor executor) {
        if (leader.leads() && machine.level3() && busy.compareAndSet(false, true)) {
            step(now, executor);
        }
    }

    private void step(OptionalLong now, Executor executor) {
        boolean proposed = false;
        try {
            IdCommand command = next(now);
            if (command != null) {
                var unused = leader.propose(timestampMs -> new PartitionCommand.Ids(timestampMs, command))
                        .whenComplete((reply, failure) -> {
                            if (failure == null) {
                                executor.execute(() -> step(now, executor));
                            } else {
                                busy.set(false);
                            }
                        });
                proposed = true;
            }
        } catch (BrokerException e) {
            LOG.debug("id maintenance postponed group={} cause={}", machine.group(), e.toString());
        } finally {
            if (!proposed) {
                busy.set(false);
            }
        }
    }

    private @Nullable IdCommand next(OptionalLong now) {
        if (!machine.upgraded()) {
            // Any level-3 command upgrades the partition.
            return machine.config().deduplicationMs() > 0 ? new IdCommand.Backfill(0, List.of()) : null;
        }
        if (machine.delays().migrating()) {
            return null; // which delayed jobs are still open is not known yet
        }
        OptionalLong from = machine.ids().backfillFrom();
        if (from.isPresent()) {
            return DecodeGate.call(() -> backfill(Math.max(from.getAsLong(), machine.logStartOffset())));
        }
        long windowMs = machine.config().deduplicationMs();
        long beforeMs = now.orElse(0) - windowMs;
        return machine.ids().needsSweep(beforeMs, machine.logStartOffset())
                ? new IdCommand.Sweep(beforeMs, beforeMs + Math.max(windowMs, RECHECK_MS_MIN))
                : null;
    }

    private IdCommand backfill(long from) {
        List<RecordIds.Id> ids = new ArrayList<>();
        long to = from;
        for (RecordBatch batch :
                RecordBatches.in(machine.read(from, BACKFILL_BYTES).batches())) {
            for (Iterator<Record> records = records(batch); records.hasNext(); ) {
                Record record = records.next();
                if (ids.size() == BACKFILL_IDS_MAX) {
                    return new IdCommand.Backfill(record.offset(), ids);
                }
                if (record.offset() >= from) {
                    RecordIds.add(record.offset(), record, ids);
                }
            }
            to = batch.nextOffset();
        }
        return new IdCommand.Backfill(to, ids);
    }

    /** A batch that cannot be decoded has no ids, and must not stop the migration. */
    private static Iterator<Record> records(RecordBatch batch) {
        boolean container = batch.delayed() && batch.baseTimestamp() == RecordBatch.NO_TIMESTAMP;
        if (!batch.asks() || container) {
            return Collections.emptyIterator();
        }
        RecordBatch produced = batch.delayed() ? DelayedRecords.unwrap(batch) : batch;
        try {
            DecodedBatch records = DecodedBatch.of(produced);
            long shift = batch.baseOffset() - produced.baseOffset();
            return IntStream.range(0, records.size())
                    .mapToObj(i -> DelayedRecords.undelayed(records.offset(i) + shift, records.get(i)))
                    .iterator();
        } catch (CorruptBatchException e) {
            return Collections.emptyIterator();
        }
    }
}
