package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.consumer.StartingOffsets.Start;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a consumer read what its group gives it, and commits what the application has finished: all that earlier polls returned. Partitions that
 * stay are read on while others come and go. Belongs to the consumer's thread; any may close it.
 */
final class GroupReading {

    private static final Logger LOG = LoggerFactory.getLogger(GroupReading.class);
    private static final Duration LAST_COMMIT = Duration.ofSeconds(5);

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final GroupConfig groupConfig;
    private final Fetcher fetcher;
    private final GroupMembership membership;
    private final RebalanceListener listener;

    private final Set<TopicPartition> reading = new HashSet<>();
    /** What surely stands at the coordinator. */
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();

    private final StartPoint start;
    private final StartingOffsets startingOffsets;
    private Progress progress;

    /** Not read any more, and their last offsets are being committed. */
    private final Set<TopicPartition> givingUp = ConcurrentHashMap.newKeySet();

    private int joins = 1;
    private boolean closed;
    private long lastCommitNs;
    private @Nullable CompletableFuture<Map<TopicPartition, Start>> lookup;
    /** Had been given up by their last readers when the lookup began: what it finds is where to read on. */
    private final Set<TopicPartition> lookedUp = new HashSet<>();

    private @Nullable CompletableFuture<Void> commit;

    GroupReading(
            ClientRuntime runtime,
            ConsumerConfig config,
            GroupConfig groupConfig,
            Fetcher fetcher,
            GroupMembership membership,
            StartPoint start,
            RebalanceListener listener) {
        this.runtime = runtime;
        this.config = config;
        this.groupConfig = groupConfig;
        this.fetcher = fetcher;
        this.membership = membership;
        this.listener = listener;
        this.start = start;
        this.startingOffsets = new StartingOffsets(runtime, config, groupConfig, membership, start);
        this.progress = new PolledProgress(fetcher);
        this.lastCommitNs = now();
    }

    /**
     * Takes over what the group wants by now. What was returned before counts as finished.
     *
     * @throws GqException why this consumer is not in the group any more
     */
    synchronized void follow() {
        membership.polled();
        progress.polling(reading);
        GroupMembership.Task task = membership.task();
        if (membership.commits().takeLoss() || task.joins() != joins) {
            joins = task.joins();
            lose();
        }
        stop(task);
        begin(task);
        commitWhenDue();
    }

    private void lose() {
        Set<TopicPartition> lost = Set.copyOf(reading);
        reading.clear();
        committed.clear();
        var unused = progress.giveUp(lost);
        lookup = null;
        lookedUp.clear();
        read();
        if (!lost.isEmpty()) {
            listener.lost(lost);
        }
    }

    private void stop(GroupMembership.Task task) {
        Set<TopicPartition> stopped = new HashSet<>(reading);
        stopped.removeAll(task.reading().keySet());
        if (!stopped.isEmpty()) {
            listener.revoked(Set.copyOf(stopped));
            Map<TopicPartition, Long> before = Map.copyOf(committed);
            reading.removeAll(stopped);
            committed.keySet().removeAll(stopped);
            read();
            givingUp.addAll(stopped);
            // they are others' only when this is committed, or cannot be
            CompletableFuture<Void> last =
                    progress.giveUp(stopped).thenCompose(finished -> send(toCommit(finished, before), LAST_COMMIT));
            Futures.whenDone(last, (done, failure) -> {
                if (failure != null) {
                    LOG.warn(
                            "final offset commit failed, records will be redelivered partitions={} cause={}",
                            stopped,
                            failure.toString());
                }
                givingUp.removeAll(stopped);
                membership.stopped(stopped);
            });
        }
        Set<TopicPartition> neverRead = new HashSet<>(task.stopping());
        neverRead.removeAll(reading);
        neverRead.removeAll(givingUp);
        if (!neverRead.isEmpty()) {
            membership.stopped(neverRead);
        }
    }

    /** New partitions are looked up all together, while the others are read. */
    private void begin(GroupMembership.Task task) {
        Map<TopicPartition, Integer> added = new HashMap<>(task.reading());
        added.keySet().removeAll(reading);
        lookedUp.retainAll(added.keySet());
        if (added.isEmpty()) {
            lookup = null;
            return;
        }
        CompletableFuture<Map<TopicPartition, Start>> found = lookup;
        if (found == null) {
            added.keySet().forEach(tp -> membership.commits().storedIs(tp, -1));
            found = startingOffsets.find(added);
            lookup = found;
            lookedUp.addAll(added.keySet());
            Futures.whenDone(found, (offsets, failure) -> fetcher.interrupt());
        }
        if (!found.isDone()) {
            return;
        }
        lookup = null;
        Map<TopicPartition, Start> offsets;
        try {
            offsets = found.join();
        } catch (RuntimeException e) {
            lookedUp.clear();
            GqException reason = Errors.fromCall("committed offsets", e);
            if (reason.code().kind() == ErrorCode.Kind.FATAL) {
                throw reason;
            }
            LOG.info("cannot fetch committed offsets, retrying cause={}", reason.getMessage());
            fetcher.interrupt();
            return;
        }
        if (!lookedUp.containsAll(added.keySet())) {
            added.keySet().retainAll(lookedUp);
            fetcher.interrupt(); // the others are next
        }
        lookedUp.clear();
        reading.addAll(added.keySet());
        read();
        added.forEach((tp, first) -> {
            Start from = offsets.get(tp);
            committed.remove(tp);
            if (from != null) {
                fetcher.seek(tp, from.offset(), null);
                if (from.committed()) {
                    committed.put(tp, from.offset());
                    membership.commits().storedIs(tp, from.offset());
                }
            } else if (start.none() && tp.partition() < first) {
                fetcher.fail(
                        tp,
                        new GqException(
                                ErrorCode.OFFSET_OUT_OF_RANGE,
                                "the group has no committed offset for " + tp + ", and the start policy is FAIL"));
            }
        });
        if (!added.isEmpty()) {
            listener.assigned(Set.copyOf(added.keySet()));
        }
    }

    /** Whatever is given no other place begins at its first record: a partition that was added since holds nothing old. */
    private void read() {
        fetcher.assign(reading, Set.of(), new At.Earliest());
    }

    /** What is finished and not committed yet, unless the application commits itself. */
    private Map<TopicPartition, Long> toCommit(Map<TopicPartition, Long> finished, Map<TopicPartition, Long> before) {
        Map<TopicPartition, Long> offsets = new HashMap<>(finished);
        offsets.entrySet().removeAll(before.entrySet());
        return groupConfig.commitInterval().isZero() ? Map.of() : offsets;
    }

    private CompletableFuture<Void> send(Map<TopicPartition, Long> offsets, Duration timeout) {
        Map<TopicPartition, CommittedOffset> plain = new HashMap<>();
        offsets.forEach((tp, offset) -> plain.put(tp, new CommittedOffset(offset)));
        return sendNoted(plain, timeout);
    }

    private CompletableFuture<Void> sendNoted(Map<TopicPartition, CommittedOffset> offsets, Duration timeout) {
        committed.keySet().removeAll(offsets.keySet()); // whether it is written shows with the answer
        return membership
                .commit(offsets, timeout)
                .thenRun(() -> offsets.forEach((tp, offset) -> committed.put(tp, offset.offset())));
    }

    private void commitWhenDue() {
        boolean due = !groupConfig.commitInterval().isZero()
                && now() - lastCommitNs >= groupConfig.commitInterval().toNanos();
        CompletableFuture<Void> before = commit;
        if (!due || (before != null && !before.isDone())) {
            return;
        }
        lastCommitNs = now();
        Map<TopicPartition, Long> offsets = toCommit(progress.finished(reading), committed);
        if (offsets.isEmpty()) {
            return;
        }
        CompletableFuture<Void> next = send(offsets, config.blockMax());
        commit = next;
        Futures.whenDone(next, (done, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "offset commit failed, retrying with the next commit group={} cause={}",
                        membership,
                        failure.toString());
            }
        });
    }

    /** From now on handlers say what is finished. What was before stays so. */
    synchronized void handledBy(Function<Map<TopicPartition, Long>, ? extends Progress> handlers) {
        progress = handlers.apply(progress.declared(reading));
    }

    /** Commits what is finished, and waits for it. */
    synchronized void commit() {
        commit(progress.declared(reading));
    }

    synchronized void commit(Map<TopicPartition, Long> offsets) {
        try {
            send(offsets, config.blockMax()).get();
            progress.named(offsets);
        } catch (ExecutionException e) {
            throw Errors.fromCall("commit", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "commit: interrupted", e);
        }
    }

    synchronized CompletableFuture<Void> commitAsync() {
        return send(progress.declared(reading), config.blockMax());
    }

    synchronized CompletableFuture<Void> commitAsync(Map<TopicPartition, CommittedOffset> offsets) {
        Map<TopicPartition, Long> plain = new HashMap<>();
        offsets.forEach((tp, offset) -> plain.put(tp, offset.offset()));
        progress.named(plain);
        return sendNoted(offsets, config.blockMax());
    }

    synchronized CommitGroupOffsetsRequest transactionalCommit(Map<TopicPartition, Long> offsets) {
        offsets.keySet().forEach(tp -> membership.commits().storedIs(tp, -1));
        return membership.commitRequest(joins, offsets);
    }

    Map<TopicPartition, CommittedOffset> committed() {
        return Futures.join(membership.committed(config.blockMax()), "committed offsets");
    }

    /** Commits what is finished and leaves; takes a few seconds at most. */
    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        Map<TopicPartition, Long> last = toCommit(progress.finished(reading), committed);
        try {
            CompletableFuture<?> gone = send(last, LAST_COMMIT)
                    .exceptionally(failure -> {
                        LOG.warn(
                                "final offset commit failed, records will be redelivered cause={}", failure.toString());
                        return null;
                    })
                    .thenCompose(done -> membership.leave(LAST_COMMIT));
            var unused = gone.get(LAST_COMMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            GqException reason = Errors.fromCall("leave", e);
            // If the join failed, the caller already has that error, and there is no session.
            if (membership.admitted() && reason.code() != ErrorCode.UNKNOWN_MEMBER) {
                LOG.warn(
                        "could not leave the group, the session will expire instead group={} cause={}",
                        membership,
                        reason.getMessage());
            }
        }
    }

    private long now() {
        return runtime.outside().nanoTime().getAsLong();
    }
}
