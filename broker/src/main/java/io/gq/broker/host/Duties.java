package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.time.Scheduler;
import io.gq.partition.machine.PartitionStateMachine;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The duties of one kind, one for each led partition. Every event only queues a partition; its run then compares the duty with the current
 * replica, term and metadata, so the order of events does not matter. Each kind has threads of its own. Thread-safe.
 */
public final class Duties<D extends LeaderDuty> {

    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);
    private static final int THREADS_MAX = 4;

    /** Most runs are short, so a thread is worth waking only for this many of them. */
    private static final int RUNS_PER_THREAD = 256;

    private static final long RETRY_MS = 1_000;

    public interface Factory<D> {

        /** Returns null if the partition never has such a duty. */
        @Nullable
        D open(HostedPartition replica, long term);
    }

    record Environment(
            HostedPartitions hosted, ImageHolder images, Scheduler scheduler, Executor executor, LongSupplier nowMs) {}

    private record QueuedRun(GroupId group, CompletableFuture<Void> done) {}

    private final String name;
    private final Factory<D> factory;
    private final Environment env;
    private final Map<GroupId, Open> open = new ConcurrentHashMap<>();
    private final Map<GroupId, QueuedRun> queued = new LinkedHashMap<>(); // guarded by this
    private final Set<GroupId> running = new HashSet<>(); // guarded by this
    private int threads; // guarded by this
    private volatile boolean stopped;

    Duties(String name, Factory<D> factory, Environment env) {
        this.name = name;
        this.factory = factory;
        this.env = env;
    }

    public Optional<D> find(GroupId group) {
        return Optional.ofNullable(open.get(group)).map(found -> found.duty);
    }

    /** Completes once the duties of these partitions have been opened, run or closed according to a state that is no older than the call. */
    public CompletableFuture<Void> refresh(Stream<GroupId> groups) {
        return CompletableFuture.allOf(groups.map(this::enqueue).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> enqueue(GroupId group) {
        QueuedRun run;
        synchronized (this) {
            if (stopped && !open.containsKey(group) && !running.contains(group)) {
                return CompletableFuture.completedFuture(null);
            }
            run = queued.computeIfAbsent(group, id -> new QueuedRun(id, new CompletableFuture<>()));
            if (threads == THREADS_MAX || running.contains(group)) {
                return run.done();
            }
            threads++;
        }
        env.executor().execute(this::work);
        return run.done();
    }

    public void wake(GroupId group) {
        var unused = enqueue(group);
    }

    void wake(Collection<GroupId> groups) {
        int started;
        synchronized (this) {
            if (stopped) {
                return; // the stop has queued every duty that is open or running
            }
            groups.forEach(group -> queued.computeIfAbsent(group, id -> new QueuedRun(id, new CompletableFuture<>())));
            started = Math.min(THREADS_MAX - threads, (groups.size() + RUNS_PER_THREAD - 1) / RUNS_PER_THREAD);
            threads += started;
        }
        for (int i = 0; i < started; i++) {
            env.executor().execute(this::work);
        }
    }

    void wakeAll() {
        Set<GroupId> due = new LinkedHashSet<>(open.keySet());
        for (HostedPartition replica : env.hosted().all()) {
            if (leads(replica)) {
                due.add(replica.id());
            }
        }
        if (stopped) {
            due.forEach(this::wake);
        } else {
            wake(due);
        }
    }

    void metadataChanged(Set<GroupId> concerned) {
        Set<GroupId> due = new LinkedHashSet<>();
        for (GroupId group : concerned) {
            if (env.hosted().find(group).filter(Duties::leads).isPresent()) {
                due.add(group);
            }
        }
        open.forEach((group, found) -> {
            if (concerned.contains(group) || found.duty.followsOtherTopics()) {
                due.add(group);
            }
        });
        wake(due);
    }

    private static boolean leads(HostedPartition replica) {
        return replica.leaderTerm() != PartitionStateMachine.NOT_LEADING;
    }

    void applied(GroupId group) {
        Open found = open.get(group);
        if (found != null && found.duty.wakesOnCommit()) {
            wake(group);
        }
    }

    /** Closes the duties without waiting for them, and opens no more. */
    public void stop() {
        stopped = true;
        wakeAll();
    }

    private void work() {
        for (QueuedRun run = next(null); run != null; run = next(run)) {
            GroupId group = run.group();
            try {
                update(group);
            } catch (BrokerException e) {
                // A starting broker is not ready in any of its partitions.
                LOG.atLevel(e.code() == ErrorCode.NOT_READY ? Level.DEBUG : Level.WARN)
                        .log("leader duty postponed duty={} group={} cause={}", name, group, e.toString());
                retry(group);
            } catch (RuntimeException | Error e) {
                LOG.error("leader duty failed duty={} group={}", name, group, e);
                retry(group);
            }
            run.done().complete(null);
        }
    }

    private synchronized @Nullable QueuedRun next(@Nullable QueuedRun finished) {
        if (finished != null) {
            running.remove(finished.group());
        }
        for (GroupId group : queued.keySet()) {
            if (running.add(group)) {
                return queued.remove(group);
            }
        }
        threads--;
        return null;
    }

    private void update(GroupId group) {
        HostedPartition replica =
                env.hosted().find(group).filter(HostedPartition::serving).orElse(null);
        long term = stopped || replica == null ? PartitionStateMachine.NOT_LEADING : replica.leaderTerm();
        Open current = open.get(group);
        if (current != null && !(current.replica.equals(replica) && current.term == term)) {
            open.remove(group);
            current.timer.cancel();
            current.duty.close();
            current = null;
        }
        if (current == null && replica != null && term != PartitionStateMachine.NOT_LEADING) {
            D duty = factory.open(replica, term);
            if (duty != null) {
                current = new Open(replica, term, duty);
                open.put(group, current);
            }
        }
        if (current != null) {
            current.run();
        }
    }

    private void retry(GroupId group) {
        Scheduler.Cancellable timer = wakeAt(group, env.nowMs().getAsLong() + RETRY_MS);
        Open current = open.get(group);
        if (current != null) {
            current.arm(timer);
        }
    }

    private Scheduler.Cancellable wakeAt(GroupId group, long deadlineMs) {
        if (deadlineMs == LeaderDuty.NEVER || stopped) {
            return () -> {};
        }
        Duration delay = Duration.ofMillis(Math.max(0, deadlineMs - env.nowMs().getAsLong()));
        return env.scheduler().after(delay, () -> wake(group));
    }

    /** Changed only in its partition's run. */
    private final class Open {
        private final HostedPartition replica;
        private final long term;
        private final D duty;
        private @Nullable ClusterImage image;
        private Scheduler.Cancellable timer = () -> {};

        Open(HostedPartition replica, long term, D duty) {
            this.replica = replica;
            this.term = term;
            this.duty = duty;
        }

        void run() {
            ClusterImage latest = env.images().image();
            if (latest != image) {
                duty.onImage(latest);
                image = latest;
            }
            arm(wakeAt(replica.id(), duty.run(env.nowMs().getAsLong())));
        }

        void arm(Scheduler.Cancellable next) {
            timer.cancel();
            timer = next;
        }
    }
}
