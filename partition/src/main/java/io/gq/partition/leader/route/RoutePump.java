package io.gq.partition.leader.route;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.backup.PauseGate;
import io.gq.core.record.RecordBatch;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteId;
import io.gq.core.route.RouteProgress;
import io.gq.core.time.Scheduler;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.route.RouteTable;
import io.gq.partition.state.route.RouteVersion;
import io.gq.partition.tier.NotLocalException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the records of one source partition along one route, for one term of its leader. It runs in rounds: read, plan, send, and wait
 * until every target has confirmed. A failed round is planned again from the same position, without what the targets report that they
 * have. An idle pump has no thread and no timer; a commit wakes it. Thread-safe.
 *
 * <pre>
 *   IDLE --wake--> RUNNING --nothing to do--> IDLE
 *                  RUNNING --failure--> BACKOFF --timer, or a change of the route--> RUNNING
 * </pre>
 */
public final class RoutePump implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoutePump.class);
    private static final int READ_BYTES = 2 << 20;
    /** The marks prevent duplicates, so a late cursor only delays retention and makes the next leader read records again. */
    private static final Duration CURSOR_DELAY = Duration.ofSeconds(1);

    private static final Duration BACKOFF_STEP = Duration.ofMillis(50);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);
    /** Earlier failures are usually a leader change. */
    private static final int FAILURES_UNTIL_STALLED = 5;

    /**
     * @param executor reads and plans rounds, which blocks on the disk
     * @param gate holds back what would make a backup's restore point inconsistent
     */
    public record Environment(
            Executor executor,
            Scheduler scheduler,
            RouteMemory memory,
            PauseGate gate,
            Forward.Sender sender,
            Function<RouteDefinition, RouteMatcher> matchers) {}

    /** A route and its version, both from the same metadata. */
    public record Wanted(Route route, RouteVersion version) {}

    private enum State {
        IDLE,
        RUNNING,
        BACKOFF
    }

    private record Compiled(long revision, RouteMatcher matcher) {}

    private final Environment env;
    private final RouteLedger ledger;
    private final PartitionStateMachine machine;
    private final TopicPartition source;
    private final RouteId id;
    private final RoutedRecords records;
    private final RouteCounters counters;
    private final Runnable waker = this::wake;
    private final Runnable unsubscribe;
    /** The target partitions whose marks are beyond the position. */
    private final Map<TopicPartition, Long> marks = new ConcurrentHashMap<>();

    private final AtomicBoolean cursorDue = new AtomicBoolean();
    private final AtomicBoolean resumeDue = new AtomicBoolean();

    private volatile Wanted wanted;
    private volatile long position;
    private volatile String error = "";
    private volatile boolean closed;
    private volatile boolean diverged;
    private @Nullable Compiled compiled;
    private State state = State.IDLE;
    private boolean woken;
    private int failures;

    /** The pump starts with the first call of {@link #configure}, or with the next commit. */
    public RoutePump(
            Environment env, RouteLedger ledger, TopicPartition source, Wanted wanted, RouteCounters counters) {
        this.env = env;
        this.ledger = ledger;
        this.machine = ledger.machine();
        this.source = source;
        this.id = wanted.route().id();
        this.records = new RoutedRecords(wanted.route().name(), source);
        this.counters = counters;
        this.wanted = wanted;
        this.unsubscribe = machine.onHighWatermark(offset -> wake());
    }

    public void configure(Wanted changed) {
        wanted = changed;
        retry();
        wake();
    }

    /** Returns empty until the partition has logged the route or has stalled. */
    public Optional<RouteProgress> progress() {
        boolean copying;
        synchronized (this) {
            copying = state == State.RUNNING;
        }
        return Optional.ofNullable(ledger.table().cursor(id))
                .map(cursor -> new RouteProgress(
                        source.partition(),
                        Math.max(position, cursor.offset()),
                        machine.highWatermark(),
                        cursor.revision(),
                        copying,
                        error))
                .or(() -> error.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new RouteProgress(
                                source.partition(),
                                machine.highWatermark(),
                                machine.highWatermark(),
                                0,
                                false,
                                error)));
    }

    @Override
    public void close() {
        closed = true;
        unsubscribe.run();
    }

    private void wake() {
        start(State.IDLE);
    }

    private void retry() {
        start(State.BACKOFF);
    }

    private void start(State expected) {
        synchronized (this) {
            woken = true;
            if (closed || state != expected) {
                return;
            }
            state = State.RUNNING;
        }
        env.executor().execute(this::run);
    }

    private void run() {
        synchronized (this) {
            woken = false;
        }
        var unused = completedFuture(this).thenCompose(RoutePump::step).whenComplete((more, failure) -> {
            if (failure == null) {
                succeeded(more);
            } else {
                failed(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
    }

    private void succeeded(boolean more) {
        synchronized (this) {
            if (closed || !(more || woken)) {
                state = State.IDLE;
                return;
            }
        }
        env.executor().execute(this::run); // behind the other pumps, which share the threads
    }

    private void failed(Throwable cause) {
        if (cause instanceof NotLocalException load) {
            load.whenLoaded(() -> succeeded(true));
            return;
        }
        int count;
        synchronized (this) {
            state = State.BACKOFF;
            count = ++failures;
        }
        if (closed) {
            return;
        }
        if (count >= FAILURES_UNTIL_STALLED) {
            error = cause instanceof BrokerException ? String.valueOf(cause.getMessage()) : cause.toString();
        }
        if (count == FAILURES_UNTIL_STALLED) {
            LOG.warn(
                    "route stalled route={} partition={} cause=\"{}\"",
                    wanted.route().name(),
                    source,
                    error);
        }
        env.scheduler()
                .after(
                        Duration.ofMillis(Math.min(BACKOFF_MAX.toMillis(), BACKOFF_STEP.toMillis() * count)),
                        this::retry);
    }

    private synchronized void recovered() {
        failures = 0;
        error = "";
    }

    /** Completes with whether there may be more to do. */
    private CompletableFuture<Boolean> step() {
        Wanted current = wanted;
        Route route = current.route();
        RouteTable.Cursor cursor = ledger.table().cursor(id);
        if (closed) {
            return completedFuture(false);
        }
        if (cursor == null && ledger.table().isDeleted(id)) {
            throw outdated("the deletion of the route");
        }
        if (cursor == null || cursor.revision() < route.revision()) {
            RouteCommand revise =
                    new RouteCommand.Revise(id, route.readsFromStart(source.partition()), current.version());
            return isHeld() ? completedFuture(false) : ledger.propose(revise).thenApply(done -> true);
        }
        if (diverged) {
            throw new BrokerException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "A target has records from beyond the end of " + source
                            + ", which has lost them in a recovery. Delete the route and create it again.");
        }
        position = Math.max(position, cursor.offset());
        if (cursor.revision() > route.revision()) {
            throw outdated("revision " + cursor.revision() + " of the route");
        }
        if (route.paused() || position >= machine.lastStableOffset()) {
            recovered();
            return completedFuture(false);
        }
        return env.memory().admits(waker) ? round(position) : completedFuture(false);
    }

    /** Metadata that is older than the partition's rows may lack a target. Usually it only lags, and the next attempt succeeds. */
    private BrokerException outdated(String change) {
        return new BrokerException(
                ErrorCode.NOT_READY,
                "Partition " + source + " has logged " + change
                        + ", which this broker's metadata lacks. If a recovery of the controller has lost it, delete the route and create it again.");
    }

    private CompletableFuture<Boolean> round(long fromOffset) {
        // The records are read first: a version that is logged afterwards starts behind them.
        Slice slice = machine.readCommitted(fromOffset, READ_BYTES);
        RouteTable.Span span = ledger.table().span(id, fromOffset);
        if (isHeld()) {
            return completedFuture(false);
        }
        if (span == null) {
            return completedFuture(true);
        }
        RoundPlanner.Round round = new RoundPlanner(
                        id, source.partition(), span.version(), matcher(span.version()), records, marks)
                .plan(slice, fromOffset, span.endOffset(), machine.contents());
        env.memory().take(round.bytes());
        List<CompletableFuture<Boolean>> sent =
                round.lanes().stream().map(lane -> send(round.version(), lane)).toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> env.memory().release(round.bytes()))
                .thenApply(done -> {
                    if (sent.stream().allMatch(CompletableFuture::join)) {
                        confirmed(round);
                    }
                    return true;
                });
    }

    /** Sends the batches of a lane in order. Completes with false if the target was ahead, so that the round must be planned again. */
    private CompletableFuture<Boolean> send(RouteVersion version, List<Forward> lane) {
        CompletableFuture<Boolean> sent = completedFuture(true);
        for (Forward forward : lane) {
            sent = sent.thenCompose(inOrder -> inOrder && !closed ? send(version, forward) : completedFuture(false));
        }
        return sent;
    }

    private CompletableFuture<Boolean> send(RouteVersion version, Forward forward) {
        String topic = forward.target().topic();
        int count = RecordBatch.at(forward.batch(), 0).recordsCount();
        LongAdder counter =
                topic.equals(version.definition().deadLetterTopic()) ? counters.deadLetters() : counters.copied();
        return env.sender().send(forward, version).thenApply(result -> {
            counter.add(result.appended() ? count : 0);
            marks.merge(forward.target(), result.mark(), Math::max);
            // A deposed leader can also see this, but its successor has a new pump.
            if (result.mark() > machine.highWatermark()) {
                diverged = true;
            }
            return result.appended();
        });
    }

    private void confirmed(RoundPlanner.Round round) {
        position = round.nextOffset();
        marks.values().removeIf(mark -> mark <= round.nextOffset());
        counters.unparsable().add(round.unparsable());
        recovered();
        scheduleCursor();
    }

    private void scheduleCursor() {
        if (!closed && cursorDue.compareAndSet(false, true)) {
            env.scheduler().after(CURSOR_DELAY, () -> env.executor().execute(this::saveCursor));
        }
    }

    private void saveCursor() {
        cursorDue.set(false);
        long offset = position;
        if (env.gate().isPaused()) {
            scheduleCursor();
        } else if (!closed) {
            var unused = ledger.propose(new RouteCommand.Advance(id, offset)).whenComplete((done, failure) -> {
                if (failure != null) {
                    scheduleCursor();
                }
            });
        }
    }

    /**
     * Whether a backup is taking a restore point; if so, the pump is woken afterwards. What was read before this returned false is in the
     * restore point, so neither a mark nor a version can be ahead of the records and metadata that it refers to.
     */
    private boolean isHeld() {
        boolean held = env.gate().isPaused();
        if (held && resumeDue.compareAndSet(false, true)) {
            env.gate().whenResumed(() -> {
                resumeDue.set(false);
                wake();
            });
        }
        return held;
    }

    private RouteMatcher matcher(RouteVersion version) {
        if (compiled == null || compiled.revision() != version.revision()) {
            compiled = new Compiled(version.revision(), env.matchers().apply(version.definition()));
        }
        return compiled.matcher();
    }
}
