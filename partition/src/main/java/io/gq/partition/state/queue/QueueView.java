package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterId;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Read-only access to one queue in one partition. Methods that return rows may read the disk. */
public interface QueueView {

    QueueHead head();

    /** Copies all leases, in offset order. Too slow for every entry. */
    Collection<Lease> leases();

    /** The first {@code max} in offset order. */
    List<Lease> leasesOfWorker(String worker, int max);

    /** In offset order. */
    List<Lease> leasesOfCall(long call);

    /** The earliest end of a lease; {@code Long.MAX_VALUE} if there is none. */
    long firstExpiryMs();

    /** In offset order. */
    List<Lease> expiredLeases(long nowMs);

    /** The leases that {@link Lease#holdsSuspects}. */
    List<Lease> suspectLeases();

    long leasedRecords();

    @Nullable
    Lease lease(long offset);

    /** Returns the record's row if it is in one of the states. Records under a {@link Lease.Kind#FRESH} lease count as LEASED. */
    @Nullable
    Delivery delivery(long offset, List<Delivery.State> states);

    /** Returns the first {@code max} such rows from {@code from} (inclusive) to {@code to} (exclusive). */
    NavigableMap<Long, Delivery> deliveries(List<Delivery.State> states, long from, long to, int max);

    /** Visits every row in offset order. */
    default void forEachDelivery(BiConsumer<Long, Delivery> visitor) {
        long from = 0;
        while (from < Long.MAX_VALUE) {
            NavigableMap<Long, Delivery> page = deliveries(Delivery.State.ALL, from, Long.MAX_VALUE, 1_000);
            page.forEach(visitor);
            from = page.isEmpty() ? Long.MAX_VALUE : page.lastKey() + 1;
        }
    }

    /** Returns the most recent attempts, oldest first. */
    List<Attempt> history(long offset, Delivery delivery);

    /**
     * Visits the next record of up to {@code max} accepted categories, and seeks past the others.
     *
     * @param from where to start in the index; the visit wraps around at its end
     * @return the first accepted category that was not visited, or null if there is none
     */
    @Nullable
    Category forEachCategory(CategoryFilter filter, @Nullable Category from, int max, Consumer<Category.Head> visitor);

    /** Counts up to {@code max} records of a category that can be leased now. */
    int countReady(Category category, int max);

    /** The number of ready records of a key with limits. */
    long readyOfKey(long key);

    /** Returns up to {@code max} of their categories. */
    List<Category> categoriesOfKey(long key, int max);

    /** Whether one of them has this category. */
    boolean keyHas(long key, Category category);

    Category.@Nullable Head first(Category category);

    /** The first offset that retention must keep, which passes over records that have a copy, unless the queue {@link #isFinished is finished}. */
    long firstUnsettled();

    /** Whether the queue has yet to reach the offset, and will. */
    boolean inBacklog(long offset);

    /** Whether the queue has an end, and has settled every record before it. A redrive gives it work again. */
    boolean isFinished();

    /** The log time at which the next backoff ends or a key's rate allows more; {@code Long.MAX_VALUE} if nothing waits. */
    long nextDueMs();

    /** The wall time at which the oldest job that is kept ended; {@code Long.MAX_VALUE} if there is none. */
    long firstEndedMs();

    /** The state of a job without a row that ended at feature level 2, which kept none for a plain success; otherwise null. */
    Job.@Nullable State level2Outcome(long offset);

    /** Searches the whole {@link SettlementJournal}. Too slow for every entry. */
    List<Settled> settled(Predicate<Settled> filter);

    boolean isDead(LetterId letter);

    List<LetterId> letters(@Nullable LetterId after, int max);

    List<DetachedLetter> detachedLetters(@Nullable LetterId after, int max);

    /** Counts the jobs of a batch that the queue has entered. */
    BatchTally batch(String name);

    /** Returns the batches that follow one, or the first for the empty name, in the order of their rows. */
    Map<String, BatchTally> batches(String after, int max);

    /** @param job the record's row, or null if it is still in the backlog */
    StepView steps(long offset, @Nullable Delivery job);

    /** Returns the id of the newest job that has taken the place of a debounced one, or the empty string. */
    String successor(long offset, Delivery job, List<Attempt> history);

    /** Returns the batches of children that steps wait for: those that follow one, or the first for the empty name. */
    List<String> awaitedBatches(String after, int max);

    /** Whether an unleased job may stay open for long by design: it has steps, is debounced, or its key's current job has steps. */
    boolean waitsForWorkflow(Delivery job);

    /** Returns a batch with only this open record, if the queue has copied it from the log. */
    @Nullable
    ByteBuffer recordCopy(long offset);

    /** How much of the batch with this CRC is stored as the unfinished copy of a record. */
    int copiedBytes(long offset, int crc);

    /** Returns a private copy on which the leader can try out steps. It reads unchanged rows from this queue. */
    QueueEntry fork(long timeMs, long highWatermark);
}
