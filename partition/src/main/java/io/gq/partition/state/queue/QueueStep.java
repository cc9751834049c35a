package io.gq.partition.state.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.StepValue;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change to a queue. The leader has made every choice in it; each replica applies it to the records that it still fits, so a step that
 * lands late or twice does no harm. Times are log times unless stated otherwise.
 */
public sealed interface QueueStep {

    /** In place of a token: matches any lease that has expired. */
    long EXPIRED = -1;

    /** Stored by ordinal: add constants only at the end. */
    enum Kind {
        OPEN,
        DROP,
        TICK,
        CONFIGURE,
        ENTER,
        REINDEX,
        GRANT,
        ACKNOWLEDGE,
        RELEASE,
        RELEASE_CALL,
        RETRY,
        EXTEND,
        BURY,
        GIVE_UP,
        COPIED,
        CANCEL,
        PURGE,
        RUN_NOW,
        SWEEP,
        REMOVE_LETTER,
        ADOPT_LETTER,
        FINISH_ADOPTION,
        SALT,
        DETACH_LETTER,
        ATTACH_LETTER,
        FORGET_LETTER,
        FORGET_BATCH,
        OPEN_RANGE,
        REMEMBER,
        SAVE,
        SIGNAL,
        END_CHILDREN,
        COPY_RECORD
    }

    Kind kind();

    /** A step that reports the offsets it did not fit. */
    sealed interface Ranged extends QueueStep {
        OffsetRange offsets();
    }

    /** Starts the queue at an offset, unless it is open. */
    record Open(long start, long metadataVersion) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.OPEN;
        }
    }

    /** Like {@link Open}, for a queue that delivers nothing from {@code end} on, apart from its redriven letters. Feature level 4. */
    record OpenRange(long start, long end, long metadataVersion) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.OPEN_RANGE;
        }
    }

    /** Deletes the queue, but only by metadata newer than those that opened it: a lagging leader does not know the newest queues. */
    record Drop(long metadataVersion) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.DROP;
        }
    }

    /** Only advances the log time. */
    record Tick() implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.TICK;
        }
    }

    record Configure(QueueLayout layout) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.CONFIGURE;
        }
    }

    /**
     * Takes offsets from the start of the backlog.
     *
     * @param marks one per offset; if empty, the offsets are skipped
     * @param level2Limits the key limits at feature level 2, which has no {@link Configure}
     */
    record Enter(OffsetRange offsets, List<Mark> marks, KeyLimits level2Limits) implements Ranged {

        public Enter {
            marks = List.copyOf(marks);
            if (!marks.isEmpty() && marks.size() != offsets.size()) {
                throw new IllegalArgumentException("marks: " + marks.size() + " (expected: " + offsets.size() + ")");
            }
        }

        Mark mark(long offset) {
            return marks.get((int) (offset - offsets.from()));
        }

        public static Enter skip(long from, long to) {
            return new Enter(new OffsetRange(from, to), List.of(), KeyLimits.NONE);
        }

        @Override
        public Kind kind() {
            return Kind.ENTER;
        }
    }

    record Marked(long offset, Mark mark) {}

    /** Replaces the marks of the open records at the start of {@link QueueHead#reindexing}, if the layout is still the queue's. */
    record Reindex(OffsetRange offsets, QueueLayout layout, List<Marked> marks) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.REINDEX;
        }
    }

    /**
     * Leases records to a worker.
     *
     * @param entered whether only entered records may be leased, and not the start of the backlog
     * @param confirmsStart see {@link LeaseRequest#confirmsStart}
     */
    record Grant(OffsetRange offsets, String worker, long call, long untilMs, boolean entered, boolean confirmsStart)
            implements Ranged {
        @Override
        public Kind kind() {
            return Kind.GRANT;
        }
    }

    record Acknowledge(OffsetRange offsets, long token, String result) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.ACKNOWLEDGE;
        }
    }

    /** Ends a lease without counting an attempt, and adds {@code suspicion} to each record's. */
    record Release(OffsetRange offsets, long token, long readyMs, int suspicion) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.RELEASE;
        }
    }

    /** Releases everything that a lease request was granted. */
    record ReleaseCall(long call, long readyMs) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.RELEASE_CALL;
        }
    }

    record Retry(OffsetRange offsets, long token, long readyMs, String cause) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.RETRY;
        }
    }

    record Extend(OffsetRange offsets, long token, long untilMs, String progress, boolean starts) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.EXTEND;
        }
    }

    /** Counts the last failed attempt. */
    record Bury(OffsetRange offsets, long token, String cause) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.BURY;
        }
    }

    /** Declares records dead that no worker holds, without counting an attempt. */
    record GiveUp(OffsetRange offsets, String cause) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.GIVE_UP;
        }
    }

    /** Confirms that a dead record is in the dead-letter topic. */
    record Copied(OffsetRange offsets, @Nullable LetterId letter) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.COPIED;
        }
    }

    /** Cancels the first record of the range. */
    record Cancel(OffsetRange offsets) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.CANCEL;
        }
    }

    /** Cancels the ready and waiting records of a range. */
    record Purge(OffsetRange offsets) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.PURGE;
        }
    }

    /** Ends backoffs. */
    record RunNow(OffsetRange offsets) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.RUN_NOW;
        }
    }

    /** Deletes some of the jobs that ended before a wall time. */
    record Sweep(long beforeMs) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.SWEEP;
        }
    }

    /** @param discarded whether an operator removed it, which cancels its job, rather than retention */
    record RemoveLetter(LetterId letter, boolean discarded) implements Ranged {

        public RemoveLetter {
            var unused = OffsetRange.of(letter.offset());
        }

        /** The letter's offset in its own topic. */
        @Override
        public OffsetRange offsets() {
            return OffsetRange.of(letter.offset());
        }

        @Override
        public Kind kind() {
            return Kind.REMOVE_LETTER;
        }
    }

    /** Registers a dead letter that was written at feature level 2 for the record at {@code offset}. */
    record AdoptLetter(LetterId letter, long offset) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.ADOPT_LETTER;
        }
    }

    record FinishAdoption() implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.FINISH_ADOPTION;
        }
    }

    /** As the last step of an entry, adds random bits to the {@linkplain QueueCommand#token token} of its leases. Needs feature level 4. */
    record Salt(int bits) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.SALT;
        }
    }

    /** Adds the leases that workers ended in the entry's earlier steps to the {@link SettlementJournal}. Feature level 5. */
    record Remember() implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.REMEMBER;
        }
    }

    /** Turns a dead letter whose topic does not exist into a {@link DetachedLetter}. Feature level 4. */
    record DetachLetter(LetterId letter) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.DETACH_LETTER;
        }
    }

    /** Makes a detached letter dead again, at its position in a restored topic. Feature level 4. */
    record AttachLetter(LetterId detached, LetterId restored) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.ATTACH_LETTER;
        }
    }

    /** Deletes a detached letter. Feature level 4. */
    record ForgetLetter(LetterId detached) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.FORGET_LETTER;
        }
    }

    /** Deletes the counts of a batch of jobs if their number of changes is still this one. Feature level 4. */
    record ForgetBatch(String batch, long changes) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.FORGET_BATCH;
        }
    }

    /**
     * Stores a step of the job at the start of the range, if it is leased under the token. Feature level 5.
     *
     * @param timeMs how long a step ran, or how long a sleep or signal waits
     * @param batch for children, the name of their batch unless the step has one
     * @param enqueued for children, whether the batch is complete
     */
    record Save(
            OffsetRange offsets,
            long token,
            JobStep.Kind stepKind,
            String name,
            StepValue value,
            long timeMs,
            String batch,
            boolean enqueued)
            implements Ranged {
        @Override
        public Kind kind() {
            return Kind.SAVE;
        }
    }

    /** Stores a signal for the job at the start of the range, which needs no lease. Feature level 5. */
    record Signal(OffsetRange offsets, String name, StepValue value) implements Ranged {
        @Override
        public Kind kind() {
            return Kind.SIGNAL;
        }
    }

    /** Completes the step that waits for a batch of children. Feature level 5. */
    record EndChildren(BatchResult counts) implements QueueStep {
        @Override
        public Kind kind() {
            return Kind.END_CHILDREN;
        }
    }

    /**
     * Stores a part of a batch that holds only the record at {@link QueueView#firstUnsettled}. Feature level 5.
     *
     * @param crc of the whole batch
     */
    record CopyRecord(long offset, int crc, int totalBytes, int position, ByteBuffer bytes) implements QueueStep {

        /** Returns the part of a batch that follows what the queue has stored of it. */
        public static CopyRecord next(QueueView queue, long offset, ByteBuffer batch, int bytesMax) {
            int crc = RecordCopies.crc(batch);
            int position = queue.copiedBytes(offset, crc);
            return new CopyRecord(
                    offset,
                    crc,
                    batch.remaining(),
                    position,
                    batch.slice(batch.position() + position, Math.min(bytesMax, batch.remaining() - position)));
        }

        @Override
        public Kind kind() {
            return Kind.COPY_RECORD;
        }
    }
}
