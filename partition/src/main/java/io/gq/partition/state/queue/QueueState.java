package io.gq.partition.state.queue;

import io.gq.core.QueueId;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterId;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.DraftRows;
import io.gq.partition.table.Rows;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The tables of one queue in one partition. A {@link QueueEntry} changes them; the {@link QueueTable} guards them. */
final class QueueState implements QueueView {

    static final Delivery FRESH = Delivery.of(State.LEASED, Mark.NONE);

    final QueueHead head;
    final QueueKeys keys;
    final LeaseTable leases;
    final DeliveryRows deliveries;
    final Transitions transitions;
    final Outcomes outcomes;
    final BacklogRanges backlog;
    final SettlementJournal journal;
    final Workflows workflows;

    /** Null at feature level 3. */
    final @Nullable ResultWindow window;

    private final QueueId id;
    private final Rows rows;
    private long nextDueMs;

    private QueueState(
            QueueId id, Rows rows, QueueKeys keys, QueueHead head, LeaseTable leases, @Nullable ResultWindow window) {
        this.id = id;
        this.rows = rows;
        this.keys = keys;
        this.head = head;
        this.leases = leases;
        this.window = window;
        deliveries = new DeliveryRows(rows, keys, head);
        ReadyIndex ready = new ReadyIndex(rows, keys, head);
        transitions = new Transitions(
                rows,
                keys,
                head,
                deliveries,
                ready,
                new KeyLanes(rows, keys, head, ready),
                new JobBatchCounters(rows, keys),
                new StepRows(rows, keys, head),
                new SeriesRows(rows, keys),
                new RecordCopies(rows, keys, head));
        workflows = new Workflows(transitions, transitions.steps(), head);
        outcomes = new Outcomes(transitions, window);
        backlog = new BacklogRanges(rows, keys, head);
        journal = new SettlementJournal(rows, keys);
    }

    static QueueState load(QueueId id, Rows rows, QueueHead head, @Nullable ResultWindow window) {
        QueueKeys keys = new QueueKeys(head.number);
        QueueState queue = new QueueState(id, rows, keys, head, new LeaseTable(rows, keys), window);
        queue.nextDueMs = queue.transitions.nextDueMs();
        return queue;
    }

    /** Writes what is cached on the heap to the rows. Ends every change. */
    void save() {
        outcomes.save();
        leases.save(rows, keys);
        rows.put(QueueKeys.head(id), head.encode());
        nextDueMs = transitions.nextDueMs();
    }

    void advanceBacklog(long next) {
        backlog.advance(next);
        transitions.steps().passed(head.next);
        outcomes.evict(0);
    }

    /** Drops the open records that are no longer in the log, unless they have a copy. */
    void trimmed(long logStart) {
        var unused = leases.take(head.copiedTo, logStart, lease -> true);
        deliveries.forEach(
                State.OPEN, head.copiedTo, logStart, (offset, delivery) -> transitions.move(offset, delivery, null));
        backlog.advance(Math.max(head.next, logStart));
        transitions.steps().passed(head.next);
        outcomes.evict(logStart);
    }

    @Override
    public QueueHead head() {
        return head;
    }

    @Override
    public Collection<Lease> leases() {
        return leases.overlapping(0, Long.MAX_VALUE);
    }

    @Override
    public List<Lease> leasesOfWorker(String worker, int max) {
        return leases.ofWorker(worker, max);
    }

    @Override
    public List<Lease> leasesOfCall(long call) {
        return leases.ofCall(call, Integer.MAX_VALUE);
    }

    @Override
    public long firstExpiryMs() {
        return leases.tree().firstExpiryMs();
    }

    @Override
    public List<Lease> expiredLeases(long nowMs) {
        return leases.tree().expired(nowMs);
    }

    @Override
    public List<Lease> suspectLeases() {
        return leases.tree().holdingSuspects();
    }

    @Override
    public long leasedRecords() {
        return leases.records();
    }

    @Override
    public @Nullable Lease lease(long offset) {
        return leases.at(offset);
    }

    @Override
    public @Nullable Delivery delivery(long offset, List<State> states) {
        Lease lease = states.contains(State.LEASED) ? leases.at(offset) : null;
        if (lease == null) {
            return deliveries.get(offset, states);
        }
        return lease.kind() == Lease.Kind.FRESH ? FRESH : deliveries.get(offset, State.LEASED);
    }

    @Override
    public NavigableMap<Long, Delivery> deliveries(List<State> states, long from, long to, int max) {
        NavigableMap<Long, Delivery> found = deliveries.scan(states, from, to, max);
        if (states.contains(State.LEASED) && leases.records() > head.count(State.LEASED)) {
            leases.overlapping(from, to).stream()
                    .filter(lease -> lease.kind() == Lease.Kind.FRESH)
                    .flatMapToLong(lease -> LongStream.range(Math.max(from, lease.from()), Math.min(to, lease.to())))
                    .limit(max)
                    .forEach(offset -> found.put(offset, FRESH));
            while (found.size() > max) {
                found.pollLastEntry();
            }
        }
        return found;
    }

    @Override
    public List<Attempt> history(long offset, Delivery delivery) {
        return deliveries.history(offset, delivery);
    }

    @Override
    public @Nullable Category forEachCategory(
            CategoryFilter filter, @Nullable Category from, int max, Consumer<Category.Head> visitor) {
        return transitions.ready().forEachHead(filter, from, max, visitor);
    }

    @Override
    public int countReady(Category category, int max) {
        return transitions.ready().size(category, max);
    }

    @Override
    public long readyOfKey(long key) {
        return transitions.lanes().waiting(key);
    }

    @Override
    public List<Category> categoriesOfKey(long key, int max) {
        return transitions.lanes().categories(key, max);
    }

    @Override
    public boolean keyHas(long key, Category category) {
        return transitions.lanes().has(key, category);
    }

    @Override
    public Category.@Nullable Head first(Category category) {
        return transitions.ready().first(category);
    }

    @Override
    public long firstUnsettled() {
        return firstOpenFrom(head.copiedTo);
    }

    long firstOpenFrom(long from) {
        long bound = Math.min(head.next, leases.firstOffset(from));
        NavigableMap<Long, Delivery> first =
                deliveries.scan(List.of(State.READY, State.WAITING, State.DEAD), from, bound, 1);
        return first.isEmpty() ? bound : first.firstKey();
    }

    @Override
    public boolean inBacklog(long offset) {
        return backlog.contains(offset);
    }

    @Override
    public boolean isFinished() {
        return head.next >= head.end
                && leases.records() == 0
                && State.OPEN.stream().allMatch(state -> head.count(state) == 0);
    }

    @Override
    public long nextDueMs() {
        return nextDueMs;
    }

    @Override
    public long firstEndedMs() {
        return outcomes.firstEndedMs();
    }

    @Override
    public Job.@Nullable State level2Outcome(long offset) {
        if (offset >= (window == null ? head.migratedTo : head.next)) {
            return null;
        }
        return offset < (window == null ? head.forgottenTo : window.forgottenTo())
                ? Job.State.ENDED
                : Job.State.COMPLETED;
    }

    @Override
    public List<Settled> settled(Predicate<Settled> filter) {
        return journal.find(filter);
    }

    @Override
    public boolean isDead(LetterId letter) {
        return outcomes.isDead(letter);
    }

    @Override
    public List<LetterId> letters(@Nullable LetterId after, int max) {
        return outcomes.letters(after, max);
    }

    @Override
    public List<DetachedLetter> detachedLetters(@Nullable LetterId after, int max) {
        return outcomes.detached(after, max);
    }

    @Override
    public BatchTally batch(String name) {
        BatchTally tally = transitions.batches().get(name);
        return ChildBatches.isName(name) && transitions.steps().parent(name) != null
                ? tally.plus(new BatchTally(0, 0, 0, 0, 1, 0, 0))
                : tally;
    }

    @Override
    public StepView steps(long offset, @Nullable Delivery job) {
        return new StepView(
                transitions.steps(), job == null ? transitions.steps().carried(offset) : job.steps());
    }

    @Override
    public String successor(long offset, Delivery job, List<Attempt> history) {
        return Debouncing.successor(this, offset, job, history);
    }

    @Override
    public List<String> awaitedBatches(String after, int max) {
        return transitions.steps().awaitedBatches(after, max);
    }

    @Override
    public boolean waitsForWorkflow(Delivery job) {
        if (job.hasSteps() || (job.mark().series() != null && job.state() == State.WAITING)) {
            return true;
        }
        Delivery first = job.mark().orderKey() != Mark.NO_KEY
                ? deliveries.get(transitions.firstOf(job.mark().orderKey()), State.ACTIVE)
                : null;
        return first != null && first.hasSteps();
    }

    @Override
    public @Nullable ByteBuffer recordCopy(long offset) {
        return transitions.copies().get(offset);
    }

    @Override
    public int copiedBytes(long offset, int crc) {
        return transitions.copies().copiedBytes(offset, crc);
    }

    @Override
    public Map<String, BatchTally> batches(String after, int max) {
        return transitions.batches().after(after, max);
    }

    @Override
    public QueueEntry fork(long timeMs, long highWatermark) {
        QueueState copy = new QueueState(
                id, new DraftRows(rows), keys, QueueHead.decode(head.encode()), new LeaseTable(leases), null);
        copy.nextDueMs = nextDueMs;
        return new QueueEntry(copy, Long.MAX_VALUE, 0, timeMs, highWatermark);
    }
}
