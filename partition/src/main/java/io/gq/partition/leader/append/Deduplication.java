package io.gq.partition.leader.append;

import io.gq.core.queue.Job;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/** Decides which records repeat others that are applied or in flight. Called with the appender's lock held. */
final class Deduplication {

    private final PartitionStateMachine machine;
    private final InstantSource clock;

    Deduplication(PartitionStateMachine machine, InstantSource clock) {
        this.machine = machine;
        this.clock = clock;
    }

    /** Returns the batch with its duplicates marked, or an empty replacement if it is a duplicate as a whole. */
    WaitingBatch filter(AppendSession session, WaitingBatch batch) {
        Content content = batch.content();
        if (content != null) {
            WaitingBatch first = session.withContent(content);
            OptionalLong applied = first == null ? original(batch) : OptionalLong.empty();
            return first == null && applied.isEmpty()
                    ? batch
                    : batch.repeating(first == null ? applied::getAsLong : first::placedAt);
        }
        if (batch.ids().isEmpty()) {
            return batch;
        }
        boolean level3 = machine.level3();
        Function<RecordIds.Id, Content> identity = level3 ? RecordIds.Id::content : RecordIds.Id::level2Content;
        RecordIds.Id only = batch.ids().get(0);
        if (batch.isSingleRecord() && !overrides(only, level3)) {
            WaitingBatch first = session.withContent(identity.apply(only));
            OptionalLong applied = first == null ? original(only) : OptionalLong.empty();
            return first == null && applied.isEmpty()
                    ? batch
                    : batch.repeating(first == null ? applied::getAsLong : first::placedAt);
        }
        Set<Content> inBatch = new HashSet<>();
        batch.keepIds(id -> id.mode() != RecordIds.Mode.DUPLICATE
                && (overrides(id, level3)
                        || (session.withContent(identity.apply(id)) == null
                                && original(id).isEmpty()
                                && inBatch.add(identity.apply(id)))));
        return batch;
    }

    private static boolean overrides(RecordIds.Id id, boolean level3) {
        return id.mode() == RecordIds.Mode.MOVE || (id.mode() == RecordIds.Mode.REDRIVE && !level3);
    }

    /** Rebuilds the response for a batch that its producer has retried, and that was applied at {@code baseOffset}. */
    Appended retried(WaitingBatch batch, long baseOffset, long term) {
        boolean single = batch.isSingleRecord() && !batch.ids().isEmpty();
        long offset = (single ? original(batch.ids().get(0)) : original(batch)).orElse(baseOffset);
        List<Integer> known = batch.ids().stream()
                .filter(id -> offset < baseOffset || machine.contents().repeats(baseOffset + id.offset()))
                .map(id -> (int) id.offset())
                .toList();
        return new Appended(offset, term, true, Appended.NO_TIME, known);
    }

    /** Returns the offset of an applied batch with the same content. One that retention has deleted no longer counts. */
    private OptionalLong original(WaitingBatch batch) {
        KnownIds.Holder holder =
                batch.content() == null ? null : machine.contents().holder(batch.content());
        return holder != null && inWindow(holder, batch.isDeadLetter() ? Long.MIN_VALUE : windowStartMs())
                ? OptionalLong.of(holder.offset())
                : OptionalLong.empty();
    }

    /** Returns the offset of the applied job that makes a record with this identity a duplicate. */
    private OptionalLong original(RecordIds.Id id) {
        return machine.readTables(() -> {
            KnownIds.Holder holder = machine.contents().holder(id);
            if (holder == null) {
                return OptionalLong.empty();
            }
            long sinceMs = windowStartMs();
            boolean inWindow = inWindow(holder, sinceMs);
            if (inWindow && id.mode() == RecordIds.Mode.NEW) {
                return OptionalLong.of(holder.offset());
            }
            Job.State state = machine.jobState(holder.offset(), sinceMs);
            boolean duplicate = switch (id.mode()) {
                case REDRIVE -> state != null && state != Job.State.DEAD;
                case REPLACE -> state == null ? inWindow : state != Job.State.CANCELLED;
                case NEW, MOVE, DUPLICATE -> state != null || inWindow;
            };
            return duplicate ? OptionalLong.of(holder.offset()) : OptionalLong.empty();
        });
    }

    private boolean inWindow(KnownIds.Holder holder, long sinceMs) {
        return holder.timeMs() >= sinceMs
                && (holder.offset() >= machine.logStartOffset()
                        || machine.delays().waiting(holder.offset()));
    }

    private long windowStartMs() {
        return Math.max(machine.lastTimestampMs(), clock.millis())
                - machine.config().deduplicationMs();
    }
}
