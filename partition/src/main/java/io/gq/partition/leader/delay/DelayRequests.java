package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Cancelled;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayedBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Carries out the requests of clients that change waiting records. Thread-safe. */
record DelayRequests(PartitionStateMachine machine, DelayProposer proposer, DelayedDispatcher.Outside outside) {

    /** Cancels the matching records in the first part of an offset range. */
    CompletableFuture<Cancelled> cancel(long from, long to, Predicate<Delayed> filter) {
        if (!machine.level3()) {
            return proposer.cancelLevel2(() -> new WaitingRecords(machine, machine.delays())
                            .range(from, to, 1, filter).stream()
                                    .mapToLong(delayed -> delayed.record().offset())
                                    .findFirst())
                    .thenApply(offset -> offset.isEmpty()
                            ? new Cancelled(0, offset)
                            : new Cancelled(1, OptionalLong.of(offset.getAsLong() + 1)));
        }
        return CompletableFuture.supplyAsync(() -> endOfPart(from, to), outside.reads())
                .thenCompose(end -> cancelIndexed(from, end, filter)
                        .thenApply(part -> part.nextOffset().isEmpty() && end < to
                                ? new Cancelled(part.count(), OptionalLong.of(end))
                                : part));
    }

    /** Limits how many records one request has to index first. */
    private long endOfPart(long from, long to) {
        return machine.delays().batchesByOffset(from, 2).stream()
                .filter(batch -> batch.offset() > from)
                .mapToLong(batch -> batch.offset() + DelayDraft.RECORDS_MAX)
                .reduce(to, Math::min);
    }

    private CompletableFuture<Cancelled> cancelIndexed(long from, long to, Predicate<Delayed> filter) {
        return onceIndexed(from, to, draft -> {
            int max = (int) Math.max(1, Math.min(DelayDraft.RECORDS_MAX, to - from));
            List<DelayEntry> entries = machine.delays().read(index -> index.byId(from, max)).stream()
                    .filter(entry -> entry.id() < to)
                    .toList();
            List<Delayed> records = new PayloadReader(machine).read(DelayDraft.fitting(entries));
            int seen = 0;
            int cancelled = 0;
            for (; seen < records.size() && !draft.isFull(); seen++) {
                if (filter.test(records.get(seen))) {
                    draft.cancel(records.get(seen), machine.features());
                    cancelled++;
                }
            }
            boolean more = seen < entries.size() || seen == max;
            return new Cancelled(
                    cancelled, more ? OptionalLong.of(entries.get(seen - 1).id() + 1) : OptionalLong.empty());
        });
    }

    /** Returns whether the record was waiting. */
    CompletableFuture<Boolean> deliverNow(long offset) {
        return onceIndexed(offset, offset + 1, draft -> {
            DelayEntry entry = machine.delays().read(index -> index.find(offset));
            if (entry == null) {
                return false;
            }
            if (entry.recurring()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "Offset " + offset + " is a schedule; only a delayed record can be delivered early.");
            }
            if (!entry.batches().awaited().isEmpty()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "The job waits for batch '" + entry.batches().awaited()
                                + "'. To run it now, cancel the batch's open jobs.");
            }
            long nowMs = outside.now().get().orElse(machine.lastTimestampMs());
            draft.remove(offset);
            draft.deliver(
                    new PayloadReader(machine).read(entry).record(),
                    Math.min(nowMs, entry.dueMs()),
                    entry.compression(),
                    machine.contents());
            return true;
        });
    }

    CompletableFuture<ScheduleService.Saved> put(String name, int partition, ByteBuffer batch, boolean skipIfOpen) {
        return proposer.commit(draft -> {
                    ScheduleDefinition definition = definition(name, partition, batch, skipIfOpen);
                    DelayEntry replaced = machine.delays().read(index -> index.named(name));
                    DelayEntry entry = definition.entry(
                            replaced,
                            replaced != null
                                    && definition.hasJobOf(new PayloadReader(machine)
                                            .read(replaced)
                                            .record()));
                    draft.putCopy(entry, definition.first().record());
                    return entry;
                })
                .thenApply(committed -> {
                    DelayEntry entry = committed.result();
                    boolean replaced = entry.id() != DelayEntry.UNASSIGNED;
                    return new ScheduleService.Saved(
                            replaced ? entry.id() : committed.offset(), entry.dueMs(), replaced);
                });
    }

    /** Reads no table, so any thread may call it. */
    ScheduleDefinition definition(String name, int partition, ByteBuffer batch, boolean skipIfOpen) {
        int bytesMax = machine.config().batchBytesMax();
        if (batch.remaining() > bytesMax) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "schedule: " + batch.remaining() + " bytes (expected: <= " + bytesMax + ")");
        }
        if (skipIfOpen) {
            checkStatusSupported();
        }
        return ScheduleDefinition.of(name, partition, batch, skipIfOpen, outside);
    }

    /** Returns the changed entry, or nothing if the schedule does not exist. */
    CompletableFuture<Optional<DelayEntry>> control(String name, ScheduleService.Control control, LongConsumer check) {
        return proposer.submit(draft -> {
            checkStatusSupported();
            ScheduleDefinition.checkName(name);
            DelayEntry entry = machine.delays().read(index -> index.named(name));
            if (entry == null) {
                return Optional.empty();
            }
            check.accept(entry.id());
            long nowMs = outside.now()
                    .get()
                    .orElseThrow(
                            () -> new BrokerException(ErrorCode.NOT_READY, "The brokers do not agree on the time."));
            Repeat repeat = new PayloadReader(machine).read(entry).repeat().orElseThrow();
            DelayEntry changed = new ScheduleTiming(entry, repeat, outside.calendar()).after(control, nowMs);
            if (!changed.equals(entry)) {
                draft.put(changed);
            }
            return Optional.of(changed);
        });
    }

    private void checkStatusSupported() {
        if (!machine.features().has(Feature.SCHEDULE_STATUS)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "This operation needs feature level 4; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
    }

    /** Returns whether the schedule existed. */
    CompletableFuture<Boolean> delete(String name, LongConsumer check) {
        return proposer.submit(draft -> {
            ScheduleDefinition.checkName(name);
            DelayEntry entry = machine.delays().read(index -> index.named(name));
            if (entry != null) {
                check.accept(entry.id());
                draft.remove(entry.id());
            }
            return entry != null;
        });
    }

    /** Runs the plan after indexing the records of the range that are in the log by now. */
    private <T> CompletableFuture<T> onceIndexed(long from, long to, Function<DelayDraft, T> plan) {
        long end = Math.min(to, machine.logEndOffset());
        return proposer.<Optional<T>>submit(draft -> {
                    PayloadReader reader = new PayloadReader(machine);
                    List<DelayedBatch> batches =
                            machine.delays().batchesByOffset(from, BatchIndexer.BATCHES_MAX).stream()
                                    .filter(batch -> batch.offset() < end
                                            && (batch.offset() >= from
                                                    || reader.wrapper(batch.offset())
                                                                    .nextOffset()
                                                            > from))
                                    .toList();
                    if (batches.isEmpty()) {
                        return Optional.of(plan.apply(draft));
                    }
                    new BatchIndexer(machine, reader, draft).index(batches);
                    return Optional.empty();
                })
                .thenCompose(result ->
                        result.map(CompletableFuture::completedFuture).orElseGet(() -> onceIndexed(from, end, plan)));
    }
}
