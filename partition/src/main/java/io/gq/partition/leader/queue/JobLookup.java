package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.Workflow;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.delay.WaitingRecords;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.state.queue.StepView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds a queue's jobs in one partition, by id or by state. For one thread; may read the disk. */
public final class JobLookup {

    private static final int KEYS_MAX = 1_000;

    /** Rows read per turn of the table's lock. */
    private static final int PAGE = 200;

    /** A topic without deduplication rarely holds jobs, so only the start of its backlog is searched for ids. */
    private static final int PLAIN_BACKLOG_MAX = 10_000;

    private final QueueContext queue;
    private final PartitionStateMachine machine;
    private final WaitingRecords delayed;
    private final BatchCache log;
    private final long nowMs;
    private final long wallMs;

    /** What the tables hold about one job, read at one moment. */
    private record Found(
            long offset,
            Job.State state,
            Delivery delivery,
            @Nullable Lease lease,
            List<Attempt> history,
            Workflow workflow) {

        static Found withoutRow(long offset, Job.State state) {
            return new Found(offset, state, Delivery.of(State.READY, Mark.NONE), null, List.of(), Workflow.NONE);
        }

        Found with(Workflow other) {
            return new Found(offset, state, delivery, lease, history, other);
        }
    }

    JobLookup(QueueContext queue, long nowMs, long wallMs) {
        this.queue = queue;
        this.machine = queue.machine();
        this.delayed = new WaitingRecords(machine, machine.delays());
        this.log = new BatchCache(queue, false, null);
        this.nowMs = nowMs;
        this.wallMs = wallMs;
    }

    /** @param key null for the jobs of every key that have the id, at most 1,000 */
    public List<Job> find(String id, @Nullable String key, boolean payload) {
        List<Job> found = log.decoding(() -> findById(id, key, payload));
        if (!found.isEmpty() || key == null || !Mark.mayBeShortened(key)) {
            return found;
        }
        // A job's status shows only the start of a long key, and either form must find the job.
        return find(id, null, payload).stream()
                .filter(job -> job.key().equals(key))
                .toList();
    }

    /** Returns the type of the job with this key and id, unless it is the given one. */
    public Optional<String> otherType(String id, String key, String type) {
        return find(id, key, false).stream()
                .map(Job::type)
                .filter(known -> !known.equals(Mark.shortened(type)))
                .findFirst();
    }

    /**
     * Returns the offset of the job to send a signal to; empty if it has that signal already.
     *
     * @throws BrokerException if there is no such job, or it cannot take the signal
     */
    public OptionalLong signalTarget(JobSignal signal) {
        Job job = find(signal.id(), signal.key(), false).stream()
                .findFirst()
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_RESOURCE, "Job '" + Mark.shortened(signal.id()) + "' does not exist."));
        return queue.read(view -> SignalCheck.isNew(view, job, signal, wallMs - nowMs))
                        .orElse(true)
                ? OptionalLong.of(job.offset())
                : OptionalLong.empty();
    }

    private List<Job> findById(String id, @Nullable String key, boolean payload) {
        while (true) {
            List<KnownIds.Holder> holders = holders(id, key);
            Map<String, Job> byKey = new LinkedHashMap<>();
            for (KnownIds.Holder holder : holders) {
                Job job = at(holder, payload);
                if (job != null
                        && job.id().equals(id)
                        && (key == null || job.key().equals(Mark.shortened(key)))) {
                    byKey.merge(job.key(), job, (one, other) -> one.offset() > other.offset() ? one : other);
                }
            }
            // A job moves to a new offset when its delay ends or it is redriven.
            if (holders(id, key).containsAll(holders)) {
                return List.copyOf(byKey.values());
            }
        }
    }

    private List<KnownIds.Holder> holders(String id, @Nullable String key) {
        Content ofId = Content.ofId(StandardCharsets.UTF_8.encode(id));
        if (key == null) {
            return machine.readTables(() -> machine.contents().holders(ofId, KEYS_MAX));
        }
        var identity = new RecordIds.Id(0, ofId.withKey(StandardCharsets.UTF_8.encode(key)), ofId, RecordIds.Mode.NEW);
        return machine.readTables(
                () -> Stream.ofNullable(machine.contents().holder(identity)).toList());
    }

    private @Nullable Job at(KnownIds.Holder holder, boolean payload) {
        long offset = holder.offset();
        Found found = queue.read(view -> {
                    Delivery delivery = view.delivery(offset, State.ALL);
                    if (delivery != null) {
                        return found(view, offset, delivery, payload);
                    }
                    boolean inWindow = !machine.upgraded()
                            || holder.timeMs() >= wallMs - machine.config().deduplicationMs();
                    Job.State state =
                            view.inBacklog(offset) ? Job.State.PENDING : inWindow ? view.level2Outcome(offset) : null;
                    return state == null
                            ? null
                            : Found.withoutRow(offset, state).with(workflow(view, offset, null, List.of(), payload));
                })
                .orElse(null);
        if (found != null && found.delivery().mark().isJob()) {
            return job(found, payload ? log.record(offset) : null, 0, payload);
        }
        // A waiting record is always local, although the batch that it arrived in may be evicted.
        Record record = found == null || offset < machine.localStartOffset() ? null : log.record(offset);
        Optional<DelayedRecords.Delayed> waiting = record == null ? delayed.find(offset) : Optional.empty();
        if (waiting.isPresent()) {
            return deliversDelayed() ? scheduled(waiting.get(), payload) : null;
        }
        if (found == null) {
            return null;
        }
        record = record == null ? log.record(offset) : record;
        if (record == null) {
            return cancelledAtLevel2(offset, payload);
        }
        return isSkipped(offset) ? null : job(found, record, 0, payload);
    }

    /** Level 2 keeps no row for a job that was cancelled during its delay. */
    private @Nullable Job cancelledAtLevel2(long offset, boolean payload) {
        ByteBuffer batch = log.batch(offset);
        if (batch == null || !BatchCache.header(batch).delayed()) {
            return null;
        }
        return delayed.stored(offset)
                .map(record -> job(Found.withoutRow(offset, Job.State.CANCELLED), record, 0, payload))
                .orElse(null);
    }

    /**
     * Returns jobs in offset order; fewer than {@code max} only if there are no more.
     *
     * @param state null for all
     */
    public List<Job> list(Job.@Nullable State state, long fromOffset, int max) {
        return log.decoding(() -> listByState(state, fromOffset, Long.MAX_VALUE, max));
    }

    /** Like {@link #list}, in descending order from an offset, exclusive. */
    public List<Job> listNewest(Job.@Nullable State state, long beforeOffset, int max) {
        List<Job> jobs = new ArrayList<>();
        long end = Math.min(beforeOffset, machine.appliedOffset());
        // The tables are read forwards, so this adapts a window until it holds no more jobs than are wanted.
        for (long span = max; jobs.size() < max && end > 0; ) {
            int wanted = max - jobs.size();
            long from = Math.max(0, end - span);
            long to = end;
            List<Job> window = log.decoding(() -> listByState(state, from, to, wanted + 1));
            if (window.size() > wanted) {
                span = Math.max(wanted, (to - from) / 2);
            } else {
                for (int i = window.size() - 1; i >= 0; i--) {
                    jobs.add(window.get(i));
                }
                end = from;
                span = 2 * (to - from);
            }
        }
        return jobs;
    }

    private List<Job> listByState(Job.@Nullable State state, long fromOffset, long toOffset, int max) {
        long backlog = queue.read(view -> view.head().next()).orElse(Long.MAX_VALUE);
        long backlogEnd = queue.read(view -> view.head().backlogEnd(toOffset)).orElse(toOffset);
        NavigableMap<Long, Job> jobs = new TreeMap<>();
        if ((state == null || state == Job.State.SCHEDULED) && deliversDelayed()) {
            listDelayed(fromOffset, toOffset, max).forEach(job -> jobs.put(job.offset(), job));
        }
        listRows(state, fromOffset, toOffset, max).forEach(job -> jobs.put(job.offset(), job));
        if ((state == null || state == Job.State.PENDING)
                && jobs.headMap(backlog).size() < max) {
            listBacklog(Math.max(fromOffset, backlog), backlogEnd, max)
                    .forEach(job -> jobs.putIfAbsent(job.offset(), job));
        }
        return jobs.values().stream().limit(max).toList();
    }

    private List<Job> listRows(Job.@Nullable State state, long fromOffset, long toOffset, int max) {
        List<State> states = State.ALL.stream()
                .filter(one -> state == null || one.ofJob() == state)
                .toList();
        List<Job> jobs = new ArrayList<>();
        long next = fromOffset;
        while (jobs.size() < max) {
            long from = next;
            List<Found> page = queue.read(
                            view -> view.deliveries(states, from, toOffset, Math.min(max, PAGE)).entrySet().stream()
                                    .map(row -> found(view, row.getKey(), row.getValue(), false))
                                    .toList())
                    .orElse(List.of());
            if (page.isEmpty()) {
                break;
            }
            for (Found found : page) {
                Job job = job(found, found.delivery().mark().isJob() ? null : log.record(found.offset()), 0, false);
                if (job != null && !wasRedriven(job)) {
                    jobs.add(job);
                }
                next = found.offset() + 1;
            }
        }
        return jobs;
    }

    /** A redrive at level 2 leaves the dead row behind, and moves the id to a later record. */
    private boolean wasRedriven(Job job) {
        return job.state() == Job.State.DEAD
                && job.letter() == null
                && holders(job.id(), job.key()).stream().anyMatch(holder -> holder.offset() > job.offset());
    }

    private List<Job> listBacklog(long from, long to, int max) {
        List<Job> jobs = new ArrayList<>();
        long span = Math.min(
                Math.min(to, machine.lastStableOffset()) - from,
                machine.config().deduplicationMs() > 0 ? Long.MAX_VALUE : PLAIN_BACKLOG_MAX);
        for (long next = nextRecord(from, from + span);
                next - from < span && jobs.size() < max;
                next = nextRecord(next + 1, from + span)) {
            long offset = next;
            if (!isSkipped(offset)
                    && queue.read(view -> view.delivery(offset, State.ENDED)).isEmpty()) {
                add(job(Found.withoutRow(offset, Job.State.PENDING), log.record(offset), 0, false), jobs);
            }
        }
        return jobs;
    }

    /** Passes a gap in one step per batch, since it may span billions of offsets. Returns at least {@code end} if no record is below it. */
    private long nextRecord(long from, long end) {
        long offset = from;
        while (offset < end) {
            ByteBuffer bytes = log.batch(offset);
            if (bytes == null) {
                return end;
            }
            offset = log.nextRecord(BatchCache.header(bytes), offset);
            if (offset < BatchCache.header(bytes).nextOffset()) {
                break;
            }
        }
        return offset;
    }

    private List<Job> listDelayed(long fromOffset, long toOffset, int max) {
        List<Job> jobs = new ArrayList<>();
        long next = fromOffset;
        while (jobs.size() < max) {
            List<DelayedRecords.Delayed> page = delayed.between(next, toOffset, Math.min(max, PAGE));
            if (page.isEmpty()) {
                break;
            }
            for (DelayedRecords.Delayed waiting : page) {
                next = waiting.record().offset() + 1;
                if (waiting.repeat().isEmpty()
                        && !machine.contents().repeats(waiting.record().offset())) {
                    add(scheduled(waiting, false), jobs);
                }
            }
        }
        return jobs;
    }

    /** A delayed record is appended when it is due, which is beyond the end of a queue that has one. */
    private boolean deliversDelayed() {
        return queue.policy().range().to().isEmpty();
    }

    private boolean isSkipped(long offset) {
        return machine.contents().nextDelivered(queue.id(), offset) != offset;
    }

    private static void add(@Nullable Job job, List<Job> jobs) {
        if (job != null) {
            jobs.add(job);
        }
    }

    private Found found(QueueView view, long offset, Delivery delivery, boolean withSteps) {
        List<Attempt> history = view.history(offset, delivery);
        return new Found(
                offset,
                delivery.state().ofJob(),
                delivery,
                view.lease(offset),
                history,
                workflow(view, offset, delivery, history, withSteps));
    }

    /** @param row null if the job is still in the backlog */
    private Workflow workflow(
            QueueView view, long offset, @Nullable Delivery row, List<Attempt> history, boolean withSteps) {
        StepView steps = view.steps(offset, row);
        return new Workflow(
                withSteps ? steps.all(wallMs - nowMs) : List.of(),
                row != null && row.state() == State.WAITING ? steps.awaited(wallMs - nowMs) : null,
                row == null ? "" : view.successor(offset, row, history));
    }

    private @Nullable Job scheduled(DelayedRecords.Delayed waiting, boolean payload) {
        return job(
                Found.withoutRow(waiting.record().offset(), Job.State.SCHEDULED),
                waiting.record(),
                waiting.dueMs(),
                payload);
    }

    /** Returns null if neither the row nor the record has an id. */
    private @Nullable Job job(Found found, @Nullable Record record, long dueMs, boolean payload) {
        Delivery delivery = found.delivery();
        Mark mark = record == null ? delivery.mark() : Mark.ofJob(record);
        if (!mark.isJob()) {
            return null;
        }
        Lease lease = found.lease();
        JobStep awaited = found.workflow().awaited();
        boolean oneMore = found.state() == Job.State.IN_FLIGHT || found.state() == Job.State.COMPLETED;
        List<Attempt> history = new ArrayList<>(found.history());
        JobResult result = JobResult.NONE;
        if (found.state() == Job.State.COMPLETED && !history.isEmpty()) {
            Attempt last = history.remove(history.size() - 1);
            result = StoredResults.decode(last.text());
            history.add(new Attempt(last.endedMs(), last.worker(), result.plainText()));
        }
        return new Job(
                mark.id(),
                mark.keyText(),
                mark.type(),
                mark.priority(),
                queue.partition(),
                found.offset(),
                found.state(),
                delivery.attempts() + (oneMore ? 1 : 0),
                lease == null ? "" : lease.worker(),
                dueMs,
                awaited != null
                        ? awaited.untilMs()
                        : delivery.state() == State.WAITING ? wallMs + delivery.timeMs() - nowMs : 0,
                history,
                lease == null ? "" : lease.progress(),
                delivery.letter(),
                payload && record != null ? copy(record.value()) : null,
                times(found, record),
                mark.batch(),
                record != null && dueMs == BrokerHeaders.NEVER_MS ? BatchHeaders.awaited(record.headers()) : "",
                result.kind(),
                result.droppedReason(),
                payload && record != null ? copy(record.headers()) : List.of(),
                found.workflow());
    }

    private static Job.Times times(Found found, @Nullable Record record) {
        Delivery delivery = found.delivery();
        List<Attempt> history = found.history();
        // A dead job's row has the time at which its letter was written.
        long endedMs = found.state() == Job.State.DEAD && !history.isEmpty()
                ? history.get(history.size() - 1).endedMs()
                : State.ENDED.contains(delivery.state()) ? delivery.timeMs() : 0;
        return new Job.Times(
                delivery.enqueuedMs() == 0 && record != null
                        ? Math.max(0, record.timestampMs())
                        : delivery.enqueuedMs(),
                delivery.startedMs(),
                endedMs);
    }

    private static List<RecordHeader> copy(List<RecordHeader> headers) {
        return headers.stream()
                .map(header -> new RecordHeader(header.key(), copy(header.value())))
                .toList();
    }

    /** A slice would keep the whole decompressed batch in memory. */
    private static @Nullable ByteBuffer copy(@Nullable ByteBuffer value) {
        return value == null
                ? null
                : ByteBuffer.allocate(value.remaining()).put(value.duplicate()).flip();
    }
}
