package io.gq.partition.state.queue;

import io.gq.core.record.BrokerHeaders;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.Arrays;
import java.util.Optional;

/** A queue's cursors and counters. Only this package changes them. Stored as one row, in the order of the fields. */
public final class QueueHead {

    static final long NO_END = Long.MAX_VALUE;

    final int number;
    final long metadataVersion;
    long next;
    long timeMs;
    long acknowledged;
    long buried;
    long letters;
    long endedLists;
    long reindexFrom;
    long reindexTo;
    long migratedTo;
    long forgottenTo;
    long selective;
    boolean adopting;
    QueueLayout layout = QueueLayout.PLAIN;
    final long[] byState = new long[Delivery.State.ALL.size()];
    final long[] readyByPriority = new long[BrokerHeaders.PRIORITY_MAX + 1];

    // Stored only if the queue has an end, or the following fields are stored; see BacklogRanges.
    long end = NO_END;
    long redriven;

    // Stored only if one is not zero; see StepRows and RecordCopies.
    long parked;
    long workflowBytes;
    long carried;
    long copiedTo;
    int copyingBytes;

    QueueHead(int number, long metadataVersion) {
        this.number = number;
        this.metadataVersion = metadataVersion;
    }

    /** The version of the cluster metadata by which the queue was opened. */
    public long metadataVersion() {
        return metadataVersion;
    }

    /** The start of the backlog: the first offset that was neither entered nor leased. */
    public long next() {
        return next;
    }

    /** Whether the queue ignores what producers append. */
    public boolean hasEnd() {
        return end != NO_END;
    }

    /** Where the backlog ends in a log that ends at {@code logEnd}, apart from the {@link #redriven} records. */
    public long backlogEnd(long logEnd) {
        return Math.min(end, logEnd);
    }

    /** Whether the queue has yet to reach some offset below {@code logEnd}. */
    public boolean hasBacklog(long logEnd) {
        return next < backlogEnd(logEnd);
    }

    /** The number of redriven records that follow the {@link #backlogEnd}. */
    public long redriven() {
        return redriven;
    }

    /** The number of WAITING jobs that wait for one of their steps. */
    public long parked() {
        return parked;
    }

    /** Every open record below this offset has a {@linkplain QueueView#recordCopy copy}. */
    public long copiedTo() {
        return copiedTo;
    }

    /** The log time of the queue's last entry. */
    public long timeMs() {
        return timeMs;
    }

    public long acknowledged() {
        return acknowledged;
    }

    /** How many records were ever copied to the dead-letter topic. */
    public long buried() {
        return buried;
    }

    /** How many of those are still dead. */
    public long letters() {
        return letters;
    }

    /** The offsets whose marks belong to an earlier layout. */
    public Optional<OffsetRange> reindexing() {
        return reindexFrom < reindexTo ? Optional.of(new OffsetRange(reindexFrom, reindexTo)) : Optional.empty();
    }

    /** Whether dead letters from feature level 2 may still be missing from {@link #letters}. */
    public boolean adopting() {
        return adopting;
    }

    public QueueLayout layout() {
        return layout;
    }

    /** The number of rows in a state. Records under a {@link Lease.Kind#FRESH} lease have none. */
    @SuppressWarnings("EnumOrdinal")
    public long count(Delivery.State state) {
        return byState[state.ordinal()];
    }

    /** Whether some of the records that can be leased now are not for every worker. */
    public boolean isSelective() {
        return selective > 0;
    }

    /** The highest priority among the records that can be leased now; -1 if there are none. */
    public int topPriority() {
        int priority = readyByPriority.length - 1;
        while (priority >= 0 && readyByPriority[priority] == 0) {
            priority--;
        }
        return priority;
    }

    boolean hasWorkflows() {
        return parked != 0 || workflowBytes != 0 || carried != 0 || copiedTo != 0 || copyingBytes != 0;
    }

    byte[] encode() {
        Encoder out = new Encoder().i32(number).i64(metadataVersion);
        out.i64(next).i64(timeMs).i64(acknowledged).i64(buried).i64(letters).i64(endedLists);
        out.i64(reindexFrom).i64(reindexTo).i64(migratedTo).i64(forgottenTo).i64(selective);
        layout.encode(out.flag(adopting));
        Arrays.stream(byState).forEach(out::i64);
        Arrays.stream(readyByPriority).forEach(out::i64);
        boolean workflows = hasWorkflows();
        if (hasEnd() || workflows) {
            out.i64(end).i64(redriven);
        }
        if (workflows) {
            out.i64(parked).i64(workflowBytes).i64(carried).i64(copiedTo).i32(copyingBytes);
        }
        return out.toArray();
    }

    static QueueHead decode(byte[] row) {
        Decoder in = new Decoder(row);
        QueueHead head = new QueueHead(in.i32(), in.i64());
        head.next = in.i64();
        head.timeMs = in.i64();
        head.acknowledged = in.i64();
        head.buried = in.i64();
        head.letters = in.i64();
        head.endedLists = in.i64();
        head.reindexFrom = in.i64();
        head.reindexTo = in.i64();
        head.migratedTo = in.i64();
        head.forgottenTo = in.i64();
        head.selective = in.i64();
        head.adopting = in.flag();
        head.layout = QueueLayout.decode(in);
        Arrays.setAll(head.byState, i -> in.i64());
        Arrays.setAll(head.readyByPriority, i -> in.i64());
        if (in.hasRemaining()) {
            head.end = in.i64();
            head.redriven = in.i64();
        }
        if (in.hasRemaining()) {
            head.parked = in.i64();
            head.workflowBytes = in.i64();
            head.carried = in.i64();
            head.copiedTo = in.i64();
            head.copyingBytes = in.i32();
        }
        return head;
    }
}
