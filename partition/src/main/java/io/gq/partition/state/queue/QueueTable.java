package io.gq.partition.state.queue;

import io.gq.core.QueueId;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.LetterId;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The queues of a partition. The caller of a changing method holds the lock; reading methods take it themselves. */
public final class QueueTable implements FeatureTable {

    private final Rows partitionRows;
    private final Map<QueueId, QueueState> queues = new TreeMap<>(Comparator.comparing(QueueId::value));
    private Rows rows;
    private Supplier<@Nullable ResultWindow> windows = () -> null;
    private long changes;
    private volatile long fanOuts;

    /** @param rows the partition's rows, whose monitor is the lock */
    public QueueTable(Rows rows) {
        this.partitionRows = rows;
        this.rows = rows;
    }

    /** Until the partition is upgraded, its queues are not stored in its rows. */
    @Override
    public void reload() {
        if (partitionRows.get(RowPrefix.LEVEL.key()) != null) {
            reload(partitionRows);
        }
    }

    /** Replaces all queues by those in the rows, at feature level 3. */
    public void reload(Rows stored) {
        reset(stored, () -> null);
        for (Row row : rows.scan(QueueKeys.HEADS, Integer.MAX_VALUE)) {
            QueueId id = new QueueId(new Decoder(row.key(), QueueKeys.HEADS.length).uuid());
            queues.put(id, QueueState.load(id, rows, QueueHead.decode(row.value()), null));
        }
    }

    /** Forgets all queues, and keeps new ones in other rows. A window selects the behaviour of feature level 2. */
    public void reset(Rows newRows, Supplier<@Nullable ResultWindow> newWindows) {
        rows = newRows;
        windows = newWindows;
        queues.clear();
        changes++;
    }

    /** Moves the queues from feature level 2 into the stored rows. */
    public void upgrade(Rows stored) {
        Map<QueueId, QueueState> old = new LinkedHashMap<>(queues);
        reload(stored);
        old.forEach((id, queue) -> create(id, queue.head.next, queue.head.timeMs, queue.head.metadataVersion)
                .migrate(queue));
    }

    /** Adds an empty queue whose backlog starts at {@code next}. */
    public QueueImport create(QueueId id, long next, long timeMs, long metadataVersion) {
        QueueHead head = new QueueHead(
                queues.values().stream()
                        .mapToInt(queue -> queue.head.number + 1)
                        .max()
                        .orElse(0),
                metadataVersion);
        head.next = next;
        head.timeMs = timeMs;
        QueueState queue = QueueState.load(id, rows, head, windows.get());
        queues.put(id, queue);
        return new QueueImport(queue);
    }

    /**
     * @param entryMs the leader's wall time
     * @param startMin the lowest offset at which a queue may start
     */
    public QueueResult apply(QueueCommand command, long index, long entryMs, long startMin, long highWatermark) {
        List<List<OffsetRange>> rejected = new ArrayList<>();
        QueueId id = command.queue();
        long token = command.token(index);
        QueueEntry entry = null;
        for (QueueStep step : command.steps()) {
            QueueState queue = queues.get(id);
            List<OffsetRange> ofStep = List.of();
            if (step instanceof QueueStep.Open open) {
                if (queue == null) {
                    create(
                                    id,
                                    Math.max(startMin, Math.min(open.start(), highWatermark)),
                                    command.timeMs(),
                                    open.metadataVersion())
                            .finish();
                }
            } else if (step instanceof QueueStep.OpenRange open) {
                if (queue == null) {
                    long start = Math.max(startMin, Math.min(open.start(), highWatermark));
                    create(id, start, command.timeMs(), open.metadataVersion())
                            .endingAt(Math.max(start, Math.min(open.end(), highWatermark)))
                            .finish();
                }
            } else if (step instanceof QueueStep.Drop drop) {
                if (queue != null && drop.metadataVersion() > queue.head.metadataVersion) {
                    queues.remove(id);
                    rows.delete(QueueKeys.head(id));
                    rows.deleteRange(queue.keys.all, Rows.after(queue.keys.all));
                    entry = null;
                }
            } else if (queue != null) {
                entry = entry == null ? new QueueEntry(queue, token, entryMs, command.timeMs(), highWatermark) : entry;
                ofStep = entry.apply(step);
                if (step instanceof QueueStep.Save save && save.enqueued()) {
                    fanOuts = index;
                }
            } else if (step instanceof QueueStep.Ranged ranged) {
                ofStep = List.of(ranged.offsets());
            }
            rejected.add(ofStep);
        }
        if (queues.containsKey(id)) {
            queues.get(id).save();
        }
        changes++;
        return new QueueResult(token, rejected);
    }

    /** Lets queues whose backlog starts with these offsets, which hold no records, move past them. */
    public void passed(long from, long to) {
        changeAll(queue -> {
            if (queue.head.next == from) {
                queue.advanceBacklog(to);
            }
        });
    }

    @Override
    public void trimmed(long logStart, long entryMs) {
        changeAll(queue -> queue.trimmed(logStart));
    }

    /** Records that a job was cancelled before its delay ended. Needs feature level 3. */
    public void delayedCancelled(long offset, Mark mark, long entryMs) {
        changeAll(queue -> {
            if (mark.isJob() && !queue.head.hasEnd() && queue.delivery(offset, State.ALL) == null) {
                queue.outcomes.end(
                        offset,
                        null,
                        new Delivery(State.CANCELLED, entryMs, 0, 0, 0, mark, null),
                        new Attempt(entryMs, "", "cancelled"));
            }
        });
    }

    /** Forgets the outcome of a job that a new record has replaced. */
    public void superseded(long offset) {
        changeAll(queue -> {
            Delivery inBacklog = offset < queue.head.next ? null : queue.deliveries.get(offset, State.CANCELLED);
            if (inBacklog == null) {
                queue.transitions.batches().redriven(queue.deliveries.get(offset, State.BURIED));
                queue.outcomes.forget(offset);
            } else {
                // The row still keeps the record from being delivered. The first sweep after the queue has passed it
                // deletes it.
                queue.outcomes.keep(offset, inBacklog, inBacklog.in(State.CANCELLED, 0));
            }
        });
    }

    /** Removes a dead letter whose record has been appended again at {@code newOffset}; returns false if it was not dead. */
    public boolean redrive(QueueId id, LetterId letter, long newOffset) {
        QueueState queue = queues.get(id);
        if (queue == null
                || !queue.outcomes.resolve(letter, (offset, job) -> {
                    queue.transitions.batches().redriven(job);
                    queue.transitions.move(offset, queue.transitions.steps().carry(job, newOffset), null);
                })) {
            return false;
        }
        queue.backlog.addRedriven(newOffset);
        queue.save();
        return true;
    }

    private void changeAll(Consumer<QueueState> change) {
        for (QueueState queue : queues.values()) {
            change.accept(queue);
            queue.save();
            changes++;
        }
    }

    /** The size of the values of steps and of the copies of records, which retention does not bound. */
    public long workflowBytes() {
        synchronized (partitionRows) {
            return queues.values().stream()
                    .mapToLong(queue -> queue.head.workflowBytes)
                    .sum();
        }
    }

    /** Changes whenever a job starts to wait for its children. Takes no lock, and is not replicated. */
    public long fanOutVersion() {
        return fanOuts;
    }

    /** Grows with every change at feature level 2. */
    public long changes() {
        synchronized (partitionRows) {
            return changes;
        }
    }

    /** The first offset that some queue has not settled; empty if there is no unfinished queue. */
    @Override
    public OptionalLong firstHeldOffset() {
        synchronized (partitionRows) {
            return queues.values().stream()
                    .filter(queue -> !queue.isFinished())
                    .mapToLong(QueueState::firstUnsettled)
                    .min();
        }
    }

    /** Like {@link #firstHeldOffset}, among the queues that need nothing below the offset; {@code Long.MAX_VALUE} if there are none. */
    public long firstHeldFrom(long offset) {
        synchronized (partitionRows) {
            return queues.values().stream()
                    .filter(queue -> !queue.isFinished())
                    .mapToLong(QueueState::firstUnsettled)
                    .filter(first -> first >= offset)
                    .reduce(Long.MAX_VALUE, Math::min);
        }
    }

    public Set<QueueId> ids() {
        synchronized (partitionRows) {
            return Set.copyOf(queues.keySet());
        }
    }

    public boolean isEmpty() {
        synchronized (partitionRows) {
            return queues.isEmpty();
        }
    }

    /** Reads a queue between two entries. The function must be short and keep no reference to the view. */
    public <T> Optional<T> read(QueueId id, Function<QueueView, @Nullable T> function) {
        synchronized (partitionRows) {
            QueueState queue = queues.get(id);
            return queue == null ? Optional.empty() : Optional.ofNullable(function.apply(queue));
        }
    }

    /** Like {@link #read}, for every queue in the order of their ids. */
    public void forEach(BiConsumer<QueueId, QueueView> visitor) {
        synchronized (partitionRows) {
            queues.forEach(visitor);
        }
    }
}
