package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.LetterId;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Keeps ended jobs for their deduplication window, and a queue's dead letters for as long as they are dead. */
final class Outcomes {

    /** Bounds the work of one sweep, in jobs and their steps, and the size of one list. */
    private static final int SWEEP_MAX = 2_000;

    private final Rows rows;
    private final QueueKeys keys;
    private final QueueHead head;
    private final DeliveryRows deliveries;
    private final Transitions transitions;
    private final @Nullable ResultWindow window;

    /** Jobs that end together share one row of the expiry index. */
    private Encoder list = new Encoder();

    private long listMs;

    Outcomes(Transitions transitions, @Nullable ResultWindow window) {
        this.rows = transitions.rows();
        this.keys = transitions.keys();
        this.head = transitions.head();
        this.deliveries = transitions.deliveries();
        this.transitions = transitions;
        this.window = window;
    }

    /** Whether the record keeps a row when it ends. One whose mark is outdated may be a job. */
    boolean keeps(long offset, Delivery delivery) {
        return window != null
                || delivery.mark().isJob()
                || offset >= head.next
                || (offset >= head.reindexFrom && offset < head.reindexTo);
    }

    /** @param ended in one of the states {@link State#ENDED} */
    void keep(long offset, @Nullable Delivery before, Delivery ended) {
        transitions.move(offset, before, ended);
        if (window != null) {
            window.add(offset, deliveries.history(offset, ended));
        } else if (ended.letter() == null) {
            expireFrom(ended.timeMs(), offset);
        }
    }

    /** Ends a record, and keeps its row and last attempt if it is a job. */
    void end(long offset, @Nullable Delivery before, Delivery ended, @Nullable Attempt last) {
        if (keeps(offset, ended)) {
            keep(offset, before, last == null ? ended : deliveries.withAttempt(offset, ended, last));
            evict(0);
        } else {
            transitions.move(offset, before, null);
        }
    }

    void evict(long logStart) {
        if (window != null) {
            window.evict(logStart, head.next).forEach(this::forget);
        }
    }

    /** Deletes the row of an ended job, with its dead letter. */
    void forget(long offset) {
        Delivery ended = deliveries.get(offset, State.ENDED);
        if (ended != null && ended.letter() != null) {
            var unused = removeLetter(ended.letter());
        }
        transitions.move(offset, ended, null);
    }

    void sweep(long beforeMs) {
        int checked = 0;
        while (checked < SWEEP_MAX && firstEndedMs() < beforeMs) {
            Row first = Objects.requireNonNull(rows.first(keys.ended));
            rows.delete(first.key());
            int stepsDeleted = 0;
            for (Decoder in = new Decoder(first.value()); in.hasRemaining(); checked++) {
                if (stepsDeleted >= SWEEP_MAX) {
                    Encoder rest = new Encoder();
                    while (in.hasRemaining()) {
                        rest.i64(in.i64());
                    }
                    rows.put(first.key(), rest.toArray());
                    return;
                }
                long offset = in.i64();
                Delivery ended = deliveries.get(offset, State.ENDED);
                if (ended != null && offset >= head.next) {
                    expireFrom(
                            beforeMs, offset); // without its row, a cancelled record in the backlog would be delivered
                } else if (ended != null && ended.letter() == null && ended.timeMs() < beforeMs) {
                    stepsDeleted += ended.hasSteps()
                            ? transitions.steps().summary(ended.steps()).count()
                            : 0;
                    transitions.move(offset, ended, null);
                }
            }
            checked += stepsDeleted;
        }
    }

    long firstEndedMs() {
        Row first = rows.first(keys.ended);
        return first == null ? Long.MAX_VALUE : new Decoder(first.key(), keys.ended.length).i64();
    }

    private void expireFrom(long timeMs, long offset) {
        if (timeMs != listMs || list.size() >= SWEEP_MAX * Long.BYTES) {
            save();
        }
        listMs = timeMs;
        list.i64(offset);
    }

    void save() {
        if (list.size() > 0) {
            rows.insert(QueueKeys.of(keys.ended, Math.max(0, listMs), head.endedLists++), list.toArray());
            list = new Encoder();
        }
    }

    boolean isDead(LetterId letter) {
        return rows.get(letterKey(letter)) != null;
    }

    List<LetterId> letters(@Nullable LetterId after, int max) {
        return rows
                .scan(after == null ? keys.letters : Rows.after(letterKey(after)), Rows.after(keys.letters), max)
                .stream()
                .map(row -> new Decoder(row.key(), keys.letters.length).letter())
                .toList();
    }

    void addLetter(LetterId letter, long offset) {
        if (!isDead(letter)) {
            rows.insert(letterKey(letter), new Encoder().i64(offset).toArray());
            head.letters++;
        }
    }

    /**
     * Removes a dead letter; returns false if it was not dead.
     *
     * @param jobAction is given the letter's job, if it has one
     */
    boolean resolve(LetterId letter, BiConsumer<Long, Delivery> jobAction) {
        OptionalLong offset = removeLetter(letter);
        Delivery job = offset.isEmpty() ? null : deliveries.get(offset.getAsLong(), State.BURIED);
        if (job != null && letter.equals(job.letter())) {
            jobAction.accept(offset.getAsLong(), job);
        }
        return offset.isPresent();
    }

    /** Registers a dead letter that was written at feature level 2, and restores its job's row if that was evicted. */
    void adopt(LetterId letter, long offset, long entryMs) {
        Delivery job = deliveries.get(offset, State.ALL);
        if (!head.adopting || isDead(letter) || (job != null && job.state() == State.DEAD)) {
            return; // an unconfirmed copy is registered when it is confirmed
        }
        addLetter(letter, offset);
        if (job == null && head.layout.indexed() && offset < head.migratedTo) {
            keep(offset, null, new Delivery(State.BURIED, entryMs, 0, 0, 0, Mark.NONE, letter));
        } else if (job != null && job.state() == State.BURIED && job.letter() == null) {
            keep(offset, job, job.withLetter(letter));
        }
    }

    /** Jobs that found no letter keep their rows until they are swept: a level-2 job without a row counts as completed. */
    void finishAdoption() {
        head.adopting = false;
    }

    void detach(LetterId letter, long entryMs) {
        byte[] row = rows.get(letterKey(letter));
        if (row != null) {
            forgetDetached(letter);
            rows.insert(detachedKey(letter), new DetachedLetter(letter, new Decoder(row).i64(), entryMs).encode());
            var unused = resolve(letter, (offset, job) -> {
                // The steps must still be there if the letter is restored and redriven.
                long endedMs = job.hasSteps() ? entryMs + DetachedLetter.KEPT.toMillis() : job.timeMs();
                keep(offset, job, job.in(State.BURIED, endedMs).withLetter(null));
            });
        }
    }

    void attach(LetterId detached, LetterId restored) {
        byte[] row = rows.get(detachedKey(detached));
        if (row == null) {
            return;
        }
        rows.delete(detachedKey(detached));
        long offset = DetachedLetter.decode(detached, row).recordOffset();
        addLetter(restored, offset);
        Delivery job = deliveries.get(offset, State.BURIED);
        if (job != null && job.letter() == null) {
            keep(offset, job, job.withLetter(restored));
        }
    }

    void forgetDetached(LetterId letter) {
        if (rows.get(detachedKey(letter)) != null) {
            rows.delete(detachedKey(letter));
        }
    }

    List<DetachedLetter> detached(@Nullable LetterId after, int max) {
        return rows
                .scan(after == null ? keys.detached : Rows.after(detachedKey(after)), Rows.after(keys.detached), max)
                .stream()
                .map(row -> DetachedLetter.decode(new Decoder(row.key(), keys.detached.length).letter(), row.value()))
                .toList();
    }

    private byte[] detachedKey(LetterId letter) {
        return new Encoder(keys.detached).letter(letter).toArray();
    }

    private OptionalLong removeLetter(LetterId letter) {
        byte[] row = rows.get(letterKey(letter));
        if (row == null) {
            return OptionalLong.empty();
        }
        rows.delete(letterKey(letter));
        head.letters--;
        return OptionalLong.of(new Decoder(row).i64());
    }

    private byte[] letterKey(LetterId letter) {
        return new Encoder(keys.letters).letter(letter).toArray();
    }
}
