package io.gq.broker.letters;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueueDepth;
import io.gq.core.service.DryRun;
import io.gq.core.time.Waits;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.tier.NotLocalException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the dead-letter work of one queue in one partition, for one term of its leader. Thread-safe. */
public final class DeadLetters {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final int RECOVERY_STEPS_PER_SCAN = 8;
    private static final Duration BACKOFF_FIRST = Duration.ofMillis(200);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(5);
    private static final int FAILURES_PER_WARNING = 12;
    private static final Duration PREVIEW_POLL = Duration.ofMillis(20);
    private static final int PREVIEW_POLLS_MAX = 50;

    /**
     * @param background runs copying, adoption, recovery and expiry, which block
     * @param scans runs clients' scans, which block
     * @param onCopied receives the number of letters written
     */
    public record Environment(
            Features features,
            LongSupplier nanoTime,
            Executor background,
            Executor scans,
            Waits waits,
            LongConsumer onCopied) {}

    private final Environment env;
    private final LetterSource source;
    private final QueueLeader leader;
    private final LetterTopic topic;
    private final Blocking blocking;
    private final LetterCopier copier;
    private final LetterDiscarder discarder;
    private final LetterRecovery recovery;
    private final Task copying;
    private final Task adoption;
    private final Task expiry;
    private final Task recovering;
    private final Task sweeping;
    private volatile boolean closed;

    public DeadLetters(
            Environment env,
            LetterSource source,
            PartitionView log,
            QueueLeader leader,
            LetterTopic topic,
            LetterSink sink) {
        this.env = env;
        this.source = source;
        this.leader = leader;
        this.topic = topic;
        blocking = new Blocking(env.waits());
        LetterLedger ledger = leader.letters();
        copier = new LetterCopier(source, log, ledger, topic, env.onCopied(), blocking);
        discarder = new LetterDiscarder(source, log, leader, sink, blocking);
        copying = new Task("copying", this::copy, Duration.ZERO);
        adoption = new Task("adoption", new LetterAdoption(source, ledger, topic, blocking)::step, Duration.ZERO);
        LetterExpiry expirer = new LetterExpiry(ledger, topic, env.features(), blocking);
        expiry = new Task("expiry", expirer::step, EXPIRY_INTERVAL);
        recovery = new LetterRecovery(source, log, ledger, topic, expirer, blocking);
        recovering = new Task("recovery", recovery::step, Duration.ZERO);
        sweeping = new Task("sweep", recovery::sweep, SWEEP_INTERVAL);
    }

    private boolean copy() {
        return QueueConfig.discardsDeadLetters(leader.policy().config()) ? discarder.step() : copier.step();
    }

    /** Does not wait for the next {@link #tick}. Returns whether any dead record is not copied yet. Does not block. */
    public boolean startCopying() {
        boolean dying = leader.depth().dying() > 0;
        if (dying) {
            copying.start();
        }
        return dying;
    }

    /** Starts the work that is due. Does not block. */
    public void tick() {
        QueueDepth depth = leader.depth();
        if (depth.dying() > 0) {
            copying.start();
        }
        if (env.features().has(Feature.STORED_TABLES)) {
            if (leader.letters().adopting()) {
                adoption.start();
            } else if (depth.deadLetters() > depth.dying()) {
                expiry.start();
            }
        }
        if (env.features().has(Feature.DETACHED_LETTERS) && !leader.letters().adopting()) {
            sweeping.start();
            if (recovery.due()) {
                recovering.start();
            }
        }
    }

    /** Needs feature level 3. */
    public CompletableFuture<LetterScan.Page> scan(LetterScan scan) {
        return leader.confirm().thenApplyAsync(leads -> run(scan), env.scans());
    }

    private LetterScan.Page run(LetterScan scan) {
        if (!scan.cursor().hasRemaining()) {
            finishRecovery();
            try {
                boolean unused = copy(); // so that a job that was just reported as dead can be retried
            } catch (BrokerException e) {
                LOG.debug("scanning without the uncopied dead letters queue={}", source.queue(), e);
            }
        }
        LetterLedger ledger = leader.letters();
        ScanStep step = new ScanStep(source, ledger, topic, scan);
        ByteBuffer next = step.run();
        if (!step.gone().isEmpty()) {
            blocking.await(ledger.expired(step.gone()));
        }
        int resolved = 0;
        if (!step.redriven().isEmpty()) {
            resolved = blocking.await(ledger.redrive(step.redriven()));
        } else if (scan.action() == LetterScan.Action.DISCARD && !step.matches().isEmpty()) {
            resolved = blocking.await(ledger.discard(step.matches()));
        }
        return step.page(resolved, next);
    }

    /**
     * Like {@link #scan}, for a dry run. It waits briefly for the copying and recovery that a scan would do itself.
     *
     * @throws BrokerException DRY_RUN_PASSED for a redrive or a discard
     */
    public CompletableFuture<LetterScan.Page> preview(LetterScan scan) {
        if (scan.action() == LetterScan.Action.REDRIVE || scan.action() == LetterScan.Action.DISCARD) {
            throw DryRun.passed();
        }
        return leader.confirm()
                .thenApplyAsync(
                        leads -> {
                            if (!scan.cursor().hasRemaining()) {
                                awaitBackground();
                            }
                            ScanStep step = new ScanStep(source, leader.letters(), topic, scan);
                            return step.page(0, step.run());
                        },
                        env.scans());
    }

    private void awaitBackground() {
        for (int polls = 0;
                polls < PREVIEW_POLLS_MAX && (recoveryDue() || leader.depth().dying() > 0);
                polls++) {
            blocking.pause(PREVIEW_POLL);
        }
        if (recoveryDue()) {
            throw stillRecovering();
        }
    }

    private boolean recoveryDue() {
        return env.features().has(Feature.DETACHED_LETTERS) && recovery.due();
    }

    private static BrokerException stillRecovering() {
        return new BrokerException(
                ErrorCode.NOT_READY, "The queue is still adopting its restored dead letters; retry shortly.");
    }

    /** A scan that starts after a restore must not miss the restored letters. */
    private void finishRecovery() {
        for (int steps = 0; recoveryDue(); steps++) {
            if (steps == RECOVERY_STEPS_PER_SCAN) {
                throw stillRecovering();
            }
            boolean unused = recovery.step();
        }
    }

    public void close() {
        closed = true;
    }

    /** Runs steps until one returns false. Each is queued separately, so that partitions share the threads fairly. */
    private final class Task {

        private final String name;
        private final BooleanSupplier step;
        private final Duration interval;
        private final AtomicBoolean running = new AtomicBoolean();
        private volatile long dueNs = env.nanoTime().getAsLong();
        private int failures;

        Task(String name, BooleanSupplier step, Duration interval) {
            this.name = name;
            this.step = step;
            this.interval = interval;
        }

        void start() {
            if (env.nanoTime().getAsLong() - dueNs >= 0 && running.compareAndSet(false, true)) {
                env.background().execute(this::runStep);
            }
        }

        private void runStep() {
            long pauseNs = interval.toNanos();
            try {
                if (!closed && step.getAsBoolean()) {
                    env.background().execute(this::runStep);
                    return;
                }
                failures = 0;
            } catch (NotLocalException e) {
                e.whenLoaded(() -> env.background().execute(this::runStep));
                return;
            } catch (RuntimeException e) {
                // The first failures are usually a leader change.
                if (++failures % FAILURES_PER_WARNING == 3) {
                    LOG.warn(
                            "dead-letter {} failed and will be retried queue={} partition={} cause={}",
                            name,
                            source.queue(),
                            source.partition(),
                            e.toString());
                }
                pauseNs = Math.min(BACKOFF_MAX.toNanos(), BACKOFF_FIRST.toNanos() * failures);
            }
            dueNs = env.nanoTime().getAsLong() + pauseNs;
            running.set(false);
        }
    }
}
