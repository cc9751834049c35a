package io.gq.broker.service;

import io.gq.broker.host.CatchUp;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.Leadership;
import io.gq.core.service.FetchService;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.OffsetQuery;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.Isolation;
import io.gq.core.service.Principal;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.ScheduleService.Listed;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.machine.TierStatus;
import io.gq.partition.tier.NotLocalException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads from the replicas hosted here, up to their high watermarks, without asking Raft unless the reader wants linearizability. Raft is
 * asked as well before something is said of the end that a reader would act upon: a replica just opened knows only what its disk
 * remembers of it, and a leader may have been replaced without knowing.
 */
public final class PartitionFetchService implements FetchService {

    private final Router router;
    private final CatchUp catchUp;
    private final FollowerReads followers;
    private final ReadRedirects redirects;
    private final ReadSpaces spaces;
    private final Scheduler scheduler;
    private final Executor rounds;
    private final Executor reads;
    private final Duration barrierTimeout;

    /**
     * @param rounds runs short steps
     * @param reads runs whatever may wait for a disk
     * @param barrierTimeout bounds each ReadIndex round
     */
    public PartitionFetchService(
            Router router,
            CatchUp catchUp,
            FollowerReads followers,
            ReadRedirects redirects,
            ReadSpaces spaces,
            Scheduler scheduler,
            Executor rounds,
            Executor reads,
            Duration barrierTimeout) {
        this.router = router;
        this.catchUp = catchUp;
        this.followers = followers;
        this.redirects = redirects;
        this.spaces = spaces;
        this.scheduler = scheduler;
        this.rounds = rounds;
        this.reads = reads;
        this.barrierTimeout = barrierTimeout;
    }

    @Override
    public CompletableFuture<List<Fetched>> fetch(Principal principal, FetchQuery query) {
        List<CompletableFuture<HostedPartition>> replicas =
                query.partitions().stream().map(q -> readable(q, query)).toList();
        return CompletableFuture.allOf(replicas.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> null)
                .thenCompose(ignored ->
                        new LongPoll(query, replicas, followers, redirects, spaces, scheduler, rounds, reads).start())
                .thenCompose(fetched -> confirmed(replicas, counted(replicas, fetched)));
    }

    @Override
    public Scheduler.Cancellable watch(Principal principal, IdlePartition partition, Runnable changed) {
        HostedPartition replica;
        try {
            replica = router.replica(partition.topic(), partition.partition());
        } catch (BrokerException e) {
            changed.run();
            return () -> {};
        }
        replica.waiters().add(changed);
        if (!isUnchanged(replica, partition)) {
            changed.run();
        }
        return () -> replica.waiters().remove(changed);
    }

    private boolean isUnchanged(HostedPartition replica, IdlePartition seen) {
        try {
            replica.checkServing();
            return (followers.serves(seen.locality()) || replica.leadsReady())
                    && replica.view().highWatermark() == seen.highWatermark()
                    && replica.view().lastStableOffset() == seen.lastStableOffset();
        } catch (RuntimeException e) {
            return false; // the next read reports it
        }
    }

    private static List<Fetched> counted(List<CompletableFuture<HostedPartition>> replicas, List<Fetched> fetched) {
        for (int i = 0; i < fetched.size(); i++) {
            int bytes = fetched.get(i).bytes();
            if (bytes > 0) {
                replicas.get(i).join().traffic().fetched(bytes);
            }
        }
        return fetched;
    }

    /** That an offset is beyond the end is said by a leader only once it has confirmed that it leads. */
    private CompletableFuture<List<Fetched>> confirmed(
            List<CompletableFuture<HostedPartition>> replicas, List<Fetched> fetched) {
        if (fetched.stream().noneMatch(PartitionFetchService::beyondTheEnd)) {
            return CompletableFuture.completedFuture(fetched);
        }
        List<CompletableFuture<Fetched>> answers = new ArrayList<>(fetched.size());
        for (int i = 0; i < fetched.size(); i++) {
            Fetched one = fetched.get(i);
            answers.add(
                    beyondTheEnd(one)
                            ? confirmed(one, replicas.get(i).join())
                            : CompletableFuture.completedFuture(one));
        }
        return all(answers);
    }

    private CompletableFuture<Fetched> confirmed(Fetched refused, HostedPartition replica) {
        return replica.group().readBarrier(barrierTimeout).handle((done, failure) -> {
            long lastStable = replica.view().lastStableOffset();
            long highWatermark = replica.view().highWatermark();
            boolean there = failure == null && refused.nextOffset() <= highWatermark;
            BrokerException error = failure == null ? refused.error() : ErrorMapping.toBrokerException(failure);
            return new Fetched(
                    refused.batches(),
                    highWatermark,
                    lastStable,
                    refused.logStartOffset(),
                    refused.nextOffset(),
                    there ? null : error);
        });
    }

    private static boolean beyondTheEnd(Fetched fetched) {
        return fetched.error() != null
                && fetched.error().code() == ErrorCode.OFFSET_OUT_OF_RANGE
                && fetched.nextOffset() > fetched.highWatermark();
    }

    @Override
    public CompletableFuture<List<Listed>> listOffsets(
            Principal principal, List<OffsetQuery> queries, ReadLevel level) {
        List<CompletableFuture<Listed>> answers = queries.stream()
                .map(q -> readable(q.topic(), q.partition(), level)
                        .thenCompose(replica -> q.at() instanceof At.Earliest
                                ? CompletableFuture.completedFuture(replica)
                                : catchUp.reach(replica.group(), barrierTimeout).thenApply(done -> replica))
                        .thenCompose(replica ->
                                NotLocalException.retrying(() -> listed(replica, q.at(), q.isolation()), reads))
                        .exceptionally(e -> new Listed(-1, -1, 0, ErrorMapping.toBrokerException(e))))
                .toList();
        return all(answers);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<HostedPartition> readable(PartitionQuery wanted, FetchQuery query) {
        boolean inRack = followers.serves(query.locality());
        ReadLevel level = inRack ? ReadLevel.COMMITTED : query.level();
        CompletableFuture<HostedPartition> readable = readable(wanted.topic(), wanted.partition(), level);
        if (level == ReadLevel.LEADER || (!inRack && query.waitMax().isZero())) {
            return readable;
        }
        return readable.thenApply(replica -> {
            followers.reading(replica, query.waitMax());
            return replica;
        });
    }

    /** The replica to read from, once it may answer at that level. */
    private CompletableFuture<HostedPartition> readable(TopicSpec topic, int partition, ReadLevel level) {
        try {
            HostedPartition replica =
                    level == ReadLevel.LEADER ? router.leader(topic, partition) : router.replica(topic, partition);
            replica.checkServing();
            return level == ReadLevel.LINEARIZABLE
                    ? replica.group().readBarrier(barrierTimeout).thenApply(done -> replica)
                    : CompletableFuture.completedFuture(replica);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Bisects on the timestamp, because the log is indexed only for "the first record at or after a time". */
    private static Optional<TimestampOffset> maxTimestamp(PartitionView log) {
        Optional<TimestampOffset> best = log.offsetForTimestamp(0);
        long boundMs = Long.MAX_VALUE;
        while (best.isPresent() && best.get().timestampMs() < boundMs) {
            long probeMs = boundMs - (boundMs - best.get().timestampMs()) / 2;
            Optional<TimestampOffset> later = log.offsetForTimestamp(probeMs);
            if (later.isPresent()) {
                best = later;
            } else {
                boundMs = probeMs - 1;
            }
        }
        return best;
    }

    private static Listed listed(HostedPartition replica, At at, Isolation isolation) {
        Leadership leadership = replica.group().leadership();
        if (at instanceof At.Earliest) {
            return new Listed(replica.view().logStartOffset(), -1, leadership.term(), null);
        }
        if (at instanceof At.EarliestLocal) {
            return new Listed(replica.view().localStartOffset(), -1, leadership.term(), null);
        }
        if (at instanceof At.LatestTiered) {
            TierStatus tiers = replica.view().tierStatus();
            return new Listed(
                    tiers.remoteBytes() > 0 ? tiers.uploadedEndOffset() - 1 : -1, -1, leadership.term(), null);
        }
        if (at instanceof At.EarliestPendingUpload) {
            return new Listed(
                    replica.uploads() ? replica.view().tierStatus().uploadedEndOffset() : -1,
                    -1,
                    leadership.term(),
                    null);
        }
        long end = isolation == Isolation.READ_COMMITTED
                ? replica.view().lastStableOffset()
                : replica.view().highWatermark();
        if (at instanceof At.Latest) {
            return new Listed(end, -1, leadership.term(), null);
        }
        if (at instanceof At.TermEnd wanted) {
            long offset = wanted.term() >= leadership.term() ? end : TermEnd.find(replica.view(), wanted.term(), end);
            return new Listed(offset, -1, leadership.term(), null);
        }
        Optional<TimestampOffset> match = at instanceof At.Timestamp time
                ? replica.view().offsetForTimestamp(time.timestampMs())
                : maxTimestamp(replica.view());
        return match.filter(found -> found.offset() < end)
                .map(found -> new Listed(found.offset(), found.timestampMs(), leadership.term(), null))
                .orElseGet(() -> new Listed(end, -1, leadership.term(), null));
    }
}
