package io.gq.partition.leader.delay;

import io.gq.core.Feature;
import io.gq.core.queue.JobEncoding;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayIndex;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.delay.DelayedBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Plans the delivery of indexed records and the firings of schedules. */
final class DuePlanner {

    private static final Logger LOG = LoggerFactory.getLogger(DuePlanner.class);
    /** How long a firing for another partition stays unconfirmed before it is sent again. */
    private static final long RESEND_MS = 1_000;
    /** Sequence numbers follow the clock, so that they keep rising if partition 0 is restored from a backup. */
    private static final long SEQUENCES_PER_MS = 1_000;

    private static final DelayedBatch NO_LIMIT = new DelayedBatch(Long.MAX_VALUE, 0, 1);

    private final PartitionStateMachine machine;
    private final Repeat.Calendar calendar;
    private final Overlap overlap;

    /** A firing for another partition, to be sent once the draft that numbers it is committed. */
    record Outgoing(int partition, long sequence, Record record, Repeat repeat) {}

    DuePlanner(PartitionStateMachine machine, Repeat.Calendar calendar) {
        this.machine = machine;
        this.calendar = calendar;
        this.overlap = new Overlap(machine);
    }

    /** @param postpone whether schedules stay due instead of firing */
    List<Outgoing> plan(DelayDraft draft, PayloadReader reader, long nowMs, boolean postpone) {
        DelayTable table = machine.delays();
        // The records of an unindexed batch may have to be delivered before everything that follows it.
        DelayedBatch limit = table.batchesByDue(0, 0, 1).stream().findFirst().orElse(NO_LIMIT);
        List<DelayEntry> due = due(nowMs, postpone).stream()
                .takeWhile(entry -> !limit.precedes(entry.dueMs(), entry.id()))
                .toList();
        UniformDelivery uniform =
                new UniformDelivery(machine, reader, draft, table.uniformDue(nowMs, DelayDraft.RECORDS_MAX));
        List<DelayEntry> entries = DelayDraft.fitting(due);
        List<Delayed> records = reader.read(entries);
        List<Outgoing> outgoing = new ArrayList<>();
        long sequence = Math.max(machine.delays().read(DelayIndex::lastSequence), nowMs * SEQUENCES_PER_MS);
        for (int i = 0; i < entries.size(); i++) {
            DelayEntry entry = entries.get(i);
            if (!uniform.deliverBefore(entry.dueMs(), entry.id()) || !draft.canDeliver(entry.bytes())) {
                return outgoing;
            }
            Delayed delayed = records.get(i);
            DelayEntry.Named named = entry.named();
            if (delayed.repeat().isEmpty()) {
                draft.remove(entry.id());
                draft.deliver(delayed.record(), entry.dueMs(), entry.compression(), machine.contents());
            } else if (named == null || named.partition() == ScheduleService.NAMES_PARTITION) {
                boolean skipped = !fire(draft, firing(delayed, entry.dueMs(), named), entry.compression());
                advance(draft, entry, delayed.repeat().orElseThrow(), nowMs, skipped);
            } else {
                DelayEntry.Named pending = named.sequence() == 0 ? named.firing(++sequence, entry.dueMs()) : named;
                draft.put(entry.rescheduled(nowMs + RESEND_MS, pending));
                outgoing.add(new Outgoing(
                        named.partition(),
                        pending.sequence(),
                        firing(delayed, pending.firingMs(), named),
                        delayed.repeat().orElseThrow()));
            }
        }
        if (entries.size() == due.size() && due.size() < DelayDraft.RECORDS_MAX) {
            uniform.deliverBefore(limit.dueMs(), limit.offset());
        }
        return outgoing;
    }

    /** Returns the first due entries. A firing that already has a sequence number is never postponed, because it may have arrived. */
    private List<DelayEntry> due(long nowMs, boolean postpone) {
        List<DelayEntry> page = machine.delays().read(index -> index.due(nowMs, DelayDraft.RECORDS_MAX));
        if (!postpone) {
            return page;
        }
        List<DelayEntry> due = new ArrayList<>();
        while (true) {
            page.stream()
                    .filter(entry -> !entry.recurring()
                            || (entry.named() != null && entry.named().sequence() != 0))
                    .limit(DelayDraft.RECORDS_MAX - due.size())
                    .forEach(due::add);
            if (page.size() < DelayDraft.RECORDS_MAX || due.size() == DelayDraft.RECORDS_MAX) {
                return due;
            }
            DelayEntry last = page.get(page.size() - 1);
            page =
                    machine
                            .delays()
                            .read(index -> index.byDue(last.dueMs(), last.id() + 1, DelayDraft.RECORDS_MAX))
                            .stream()
                            .takeWhile(entry -> entry.dueMs() <= nowMs)
                            .toList();
        }
    }

    Firings pack(List<Outgoing> outgoing) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
        outgoing.stream()
                .map(Outgoing::record)
                .forEach(record -> batch.append(record.timestampMs(), record.key(), record.value(), record.headers()));
        return new Firings(
                batch.build(),
                outgoing.stream().map(Outgoing::sequence).toList(),
                machine.delays().read(DelayIndex::confirmedBelow));
    }

    /** Appends the firings that this partition does not have yet, and returns the sequence numbers of the skipped ones. */
    List<Long> receive(DelayDraft draft, Firings firings) {
        List<Long> skipped = new ArrayList<>();
        Iterator<Long> sequences = firings.sequences().iterator();
        for (Record record :
                RecordBatch.at(firings.batch(), firings.batch().position()).records()) {
            long sequence = sequences.next();
            boolean repeated = machine.delays().received(sequence);
            if (repeated ? overlap.wasSkipped(record) : !fire(draft, record, Compression.NONE)) {
                skipped.add(sequence);
            }
            if (!repeated) {
                draft.received(sequence, firings.confirmedBelow());
            }
        }
        return skipped;
    }

    /** Returns false if the firing is skipped. */
    private boolean fire(DelayDraft draft, Record firing, Compression compression) {
        if (overlap.skips(firing)) {
            return false;
        }
        draft.fire(Overlap.unguarded(firing), compression);
        return true;
    }

    /** Advances the schedules whose firings have arrived, unless they were replaced or deleted meanwhile. */
    void confirm(DelayDraft draft, List<Outgoing> arrived, List<Long> skipped, long nowMs) {
        for (Outgoing firing : arrived) {
            DelayEntry entry =
                    machine.delays().read(index -> index.find(firing.record().offset()));
            DelayEntry.Named named = entry == null ? null : entry.named();
            if (entry != null && named != null && named.sequence() == firing.sequence()) {
                advance(
                        draft,
                        entry.rescheduled(named.firingMs(), named.firing(0, 0)),
                        firing.repeat(),
                        nowMs,
                        skipped.contains(firing.sequence()));
            }
        }
    }

    private void advance(DelayDraft draft, DelayEntry fired, Repeat repeat, long nowMs, boolean skipped) {
        DelayEntry.Named named = fired.named();
        try {
            if (named == null) {
                draft.put(fired.rescheduled(
                        repeat.nextMs(fired.dueMs(), Math.max(nowMs, fired.dueMs()), calendar), null));
            } else {
                Status status = machine.features().has(Feature.SCHEDULE_STATUS)
                        ? named.status().after(fired.dueMs(), skipped)
                        : named.status();
                draft.put(new ScheduleTiming(fired, repeat, calendar).afterFiring(status, nowMs));
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "schedule has no next firing and ends group={} offset={} cause=\"{}\"",
                    machine.group(),
                    fired.id(),
                    e.getMessage());
            draft.remove(fired.id());
        }
    }

    /** Each firing of a recurring job is a job of its own, so its id includes the due time. */
    private static Record firing(Delayed schedule, long dueMs, DelayEntry.@Nullable Named named) {
        Record record = schedule.record();
        List<RecordHeader> headers = schedule.headers();
        String id = RecordHeaders.lastText(headers, BrokerHeaders.ID);
        if (!id.isEmpty()) {
            // Only the last id counts, and extending every repetition could outgrow an entry.
            headers = RecordHeaders.edit(
                    headers,
                    header -> header.key().equals(BrokerHeaders.ID),
                    List.of(new RecordHeader(
                            BrokerHeaders.ID, StandardCharsets.UTF_8.encode(JobEncoding.firingId(id, dueMs)))));
        }
        Record firing = new Record(record.offset(), dueMs, record.key(), record.value(), headers);
        return named == null ? firing : Overlap.guarded(firing, id, named.status());
    }
}
