package io.gq.broker.transactions;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.core.time.Scheduler;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.proto.v1.StagedOffsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends transactions that are open in a partition or group led by this broker, although their coordinator will send no marker. Only a
 * recovery with data loss leaves such transactions, which would otherwise block readers forever.
 */
public final class OrphanedTransactions {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedTransactions.class);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private record Seen(String participant, long producerId, long number) {}

    private final HostedPartitions hosted;
    private final TransactionRouter router;
    private Set<Seen> seenBefore = Set.of();

    public OrphanedTransactions(HostedPartitions hosted, TransactionRouter router) {
        this.hosted = hosted;
        this.router = router;
    }

    /** Ends with the scheduler. */
    public void start(Scheduler scheduler) {
        scheduler.every(INTERVAL, this::check);
    }

    /** Asks only about transactions that were already open at the previous check. A failed request is repeated at the next one. */
    public synchronized void check() {
        Set<Seen> seen = new HashSet<>();
        for (HostedPartition replica : hosted.all()) {
            for (OpenTransaction open : replica.transactions().open()) {
                Seen one = new Seen(replica.name().toString(), open.producerId(), open.number());
                if (replica.leadsReady() && seen.add(one) && seenBefore.contains(one)) {
                    report(one, open.transactionalId(), resolve(router, replica, open, false));
                }
            }
        }
        for (StagedOffsets staged : router.local().shards().stagedOffsets()) {
            Seen one = new Seen("group " + staged.getOffsets().getGroup(), staged.getProducerId(), staged.getNumber());
            if (seen.add(one) && seenBefore.contains(one)) {
                report(one, staged.getTransactionalId(), resolve(staged));
            }
        }
        seenBefore = seen;
    }

    /** Returns whether this broker wrote a marker. */
    static CompletableFuture<Boolean> resolve(
            TransactionRouter router, HostedPartition replica, OpenTransaction open, boolean abort) {
        return router.resolve(open.transactionalId(), open.producerId(), open.number(), abort)
                // The coordinator's own marker may have arrived meanwhile, and a second one would take another offset.
                .thenApply(marker -> marker.filter(own -> replica.transactions().open(own.getProducerId()) != null))
                .thenCompose(marker -> marker.map(own -> replica.appender()
                                .appendMarker(own.getProducerId(), own.getNumber(), own.getCommit())
                                .thenApply(appended -> true))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private CompletableFuture<Boolean> resolve(StagedOffsets staged) {
        return router.resolve(staged.getTransactionalId(), staged.getProducerId(), staged.getNumber(), false)
                .thenCompose(marker -> marker.map(own ->
                                router.mark(own, staged.getOffsets().getGroup()).thenApply(done -> true))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private static void report(Seen transaction, String id, CompletableFuture<Boolean> ended) {
        var unused = ended.thenAccept(written -> {
            if (written) {
                LOG.warn(
                        "ended a transaction that its coordinator no longer tracks transactionalId={} participant=\"{}\"",
                        id,
                        transaction.participant());
            }
        });
    }
}
