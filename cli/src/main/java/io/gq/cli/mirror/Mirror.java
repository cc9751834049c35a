package io.gq.cli.mirror;

import io.gq.cli.support.Parallel;
import io.gq.client.admin.TopicDescription;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps copies up to date until they are promoted. Lanes copy the records. Periodic tasks follow topics and group offsets,
 * each on its own thread, so that an unreachable cluster does not delay the reports.
 */
final class Mirror implements AutoCloseable {

    private static final int TASKS = 4;

    private final Clusters clusters;
    private final TargetTopics targets;
    private final Copier copier;
    private final MirroredOffsets offsets;
    private final TombstoneCheck tombstones;
    private final ScheduledExecutorService tasks =
            Executors.newScheduledThreadPool(TASKS, Parallel.daemons("gq-import"));
    private final Map<String, TopicCopy> copies = new ConcurrentHashMap<>();
    private final Set<String> promoted = ConcurrentHashMap.newKeySet();

    /** Topics whose copy cannot begin or continue. */
    private final Map<String, RuntimeException> conflicts = new ConcurrentHashMap<>();

    /** Topics that could not be created or updated, for a reason that an operator can repair. */
    private final Map<String, Blocked> blocked = new ConcurrentHashMap<>();

    private record Blocked(BrokerException reason, long sinceNanos) {}

    /** The last failure of each task, until it succeeds. */
    private final Map<String, String> problems = new ConcurrentHashMap<>();

    private volatile @Nullable RuntimeException crash;

    Mirror(Clusters clusters, TargetTopics targets) {
        this.clusters = clusters;
        this.targets = targets;
        this.copier = new Copier(clusters, true);
        this.offsets = new MirroredOffsets(clusters);
        this.tombstones = new TombstoneCheck(clusters);
    }

    /** Fails if a selected name belongs to an unrelated topic. A copy that has diverged only stops, like one that does so later. */
    MirrorStatus start(Duration interval) {
        List<TopicPlan> plans = TopicPlan.required(clusters);
        plans.stream()
                .filter(plan -> plan.conflict() != null && plan.conflict().code() == ErrorCode.TOPIC_EXISTS)
                .forEach(TopicPlan::requireNoConflict);
        reconcile(plans);
        repeat("topics", interval, () -> reconcile(TopicPlan.of(clusters)));
        repeat("promotions", interval, this::noticePromotions);
        repeat("group offsets", interval, () -> offsets.copy(active()));
        repeat("tombstones", interval, () -> tombstones.run(active().values(), this::reload));
        return status();
    }

    private void repeat(String name, Duration interval, Runnable task) {
        Runnable attempt = () -> {
            try {
                task.run();
                problems.remove(name);
            } catch (BrokerException e) {
                problems.put(name, String.valueOf(e.getMessage()));
            } catch (RuntimeException | Error e) {
                crash = new IllegalStateException(e);
            }
        };
        var unused =
                tasks.scheduleWithFixedDelay(attempt, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void reconcile(List<TopicPlan> plans) {
        Set<String> names = plans.stream().map(TopicPlan::name).collect(Collectors.toSet());
        conflicts.keySet().retainAll(names);
        blocked.keySet().retainAll(names);
        copies.keySet().stream().filter(name -> !names.contains(name)).toList().forEach(this::forget);
        for (TopicPlan plan : plans) {
            try {
                plan.requireNoConflict();
                if (plan.pending()) {
                    follow(plan);
                } else {
                    promote(plan.name());
                }
                conflicts.remove(plan.name());
                blocked.remove(plan.name());
            } catch (BrokerException e) {
                if (e.code().kind() != ErrorCode.Kind.FATAL) {
                    throw e;
                }
                failed(plan.name(), e);
            }
        }
        copier.update(active().values());
    }

    private void failed(String name, BrokerException failure) {
        // A rejected setting does not keep the records of a running copy from being copied, and a promotion is noticed
        // in the next round.
        boolean continues = copies.containsKey(name) && failure.code() == ErrorCode.INVALID_CONFIG;
        if (continues || Failures.isRepairable(failure) || failure.code() == ErrorCode.TOPIC_NOT_LOADING) {
            blocked.merge(
                    name,
                    new Blocked(failure, System.nanoTime()),
                    (first, latest) -> new Blocked(failure, first.sinceNanos()));
            conflicts.remove(name);
            return;
        }
        if (!promoted.contains(name)) {
            conflicts.put(name, failure);
        }
        blocked.remove(name);
        forget(name);
    }

    private void follow(TopicPlan plan) {
        TopicCopy copy = copies.get(plan.name());
        TopicDescription existing = plan.target();
        if (copy != null
                && (existing == null || !existing.id().equals(copy.target().id()))) {
            forget(plan.name());
            copy = null;
        }
        if (copy == null) {
            promoted.remove(plan.name());
        }
        TopicDescription target = targets.prepare(plan);
        boolean compacted = targets.compacted(plan.sourceTopic(), target);
        if (copy == null) {
            copies.put(plan.name(), new TopicCopy(plan.sourceTopic(), target, compacted));
        } else {
            copy.update(plan.sourceTopic(), compacted);
        }
    }

    /** The next reconciliation finds the new, empty topic and copies it. */
    private synchronized void reload(TopicCopy topic) {
        targets.reset(topic);
    }

    /** Needs no call to the source, which may be lost. */
    private void noticePromotions() {
        clusters.targetTopics().forEach((name, target) -> {
            if (!target.loading()
                    && Origin.isFrom(clusters.source().clusterId(), target)
                    && (copies.containsKey(name) || conflicts.containsKey(name) || blocked.containsKey(name))) {
                promote(name);
            }
        });
    }

    private void promote(String name) {
        promoted.add(name);
        conflicts.remove(name);
        blocked.remove(name);
        forget(name);
    }

    private void forget(String name) {
        TopicCopy copy = copies.remove(name);
        if (copy != null) {
            copy.end();
        }
    }

    private Map<String, TopicCopy> active() {
        return copies.values().stream()
                .filter(TopicCopy::active)
                .collect(Collectors.toMap(TopicCopy::name, copy -> copy));
    }

    /** May be called from any thread. */
    MirrorStatus status() {
        long nowNanos = System.nanoTime();
        Map<String, MirrorStatus.Topic> topics = new TreeMap<>();
        copies.forEach((name, copy) -> topics.put(name, MirrorStatus.Topic.of(copy, nowNanos)));
        Set<String> retried = new TreeSet<>(problems.values());
        blocked.forEach((name, block) -> {
            if (topics.containsKey(name)) {
                retried.add(name + ": " + block.reason().getMessage());
            } else {
                topics.put(name, MirrorStatus.Topic.waiting(name, block.reason(), nowNanos - block.sinceNanos()));
            }
        });
        conflicts.forEach((name, reason) -> topics.put(name, MirrorStatus.Topic.stopped(name, reason)));
        promoted.forEach(name -> topics.put(name, MirrorStatus.Topic.promoted(name)));
        return new MirrorStatus(Instant.now(), List.copyOf(topics.values()), offsets.ageSeconds(nowNanos), retried);
    }

    /** Throws what ended a background thread, if anything did. */
    void requireRunning() {
        copier.requireRunning();
        if (crash != null) {
            throw crash;
        }
    }

    /** Lets a copy of group offsets that raced with the promotion repair what it wrote. */
    void finish() {
        tasks.shutdown();
        offsets.awaitWrites();
    }

    @Override
    public void close() {
        tasks.shutdownNow();
        copier.close();
    }
}
