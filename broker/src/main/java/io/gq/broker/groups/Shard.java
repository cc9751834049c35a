package io.gq.broker.groups;

import io.gq.coordinator.GroupCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard of the coordinator whose replica is open here. It answers from the moment when this replica leads and has applied what former leaders
 * wrote.
 *
 * <pre>
 *   following --leads--> catching up --applied all--> leading --replaced--> following
 * </pre>
 */
final class Shard {

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);
    private static final long NONE = -1;

    private final ShardReplica replica;
    private final PartitionLog log;
    private final GroupCoordinator coordinator;
    private long term = NONE; // of which it is the leader or about to be; guarded by this
    private boolean leading; // guarded by this
    private boolean stopped; // guarded by this

    Shard(ShardReplica replica, PartitionLog log, GroupCoordinator coordinator) {
        this.replica = replica;
        this.log = log;
        this.coordinator = coordinator;
    }

    void start() {
        log.start(coordinator::apply);
    }

    ShardReplica replica() {
        return replica;
    }

    GroupCoordinator coordinator() {
        return coordinator;
    }

    /**
     * Runs a request. A rejection that it throws follows from this replica's state alone, in which a member or an epoch of a newer leader is
     * missing. A final one therefore waits until a majority has confirmed the term, and becomes retriable if none does.
     */
    <T> CompletableFuture<T> call(Function<GroupCoordinator, CompletableFuture<T>> request) {
        OptionalLong led = coordinatedTerm();
        try {
            return request.apply(coordinator);
        } catch (BrokerException e) {
            if (e.code().retriable()) {
                return CompletableFuture.failedFuture(e);
            }
            return confirm(led).thenCompose(confirmed -> CompletableFuture.failedFuture(e));
        }
    }

    /** Completes once a majority has confirmed that this replica still coordinates, and fails with NOT_LEADER otherwise. */
    CompletableFuture<Void> confirm() {
        return confirm(coordinatedTerm());
    }

    private CompletableFuture<Void> confirm(OptionalLong led) {
        return log.barrier().handle((passed, failure) -> {
            if (failure != null || !replica.leadsReady() || !coordinatedTerm().equals(led)) {
                throw mayHaveChanged();
            }
            return null;
        });
    }

    /**
     * Completes once this replica has every acknowledged change, whichever replica leads, and fails with NOT_LEADER if it cannot tell. One
     * that has been closed still has those that it acknowledged.
     */
    CompletableFuture<Void> catchUp() {
        return log.over()
                ? CompletableFuture.completedFuture(null)
                : log.barrier().exceptionally(failure -> {
                    throw mayHaveChanged();
                });
    }

    private static BrokerException mayHaveChanged() {
        return new BrokerException(ErrorCode.NOT_LEADER, "The group coordinator may have changed; retry the request.");
    }

    /** Returns the term in which the coordinator has taken over, if it has. */
    synchronized OptionalLong coordinatedTerm() {
        return leading ? OptionalLong.of(term) : OptionalLong.empty();
    }

    boolean over() {
        return log.over();
    }

    /** Takes over in the term, or removes silent members if it already has. To be called every few hundred milliseconds while the term lasts. */
    synchronized void lead(long led) {
        if (stopped) {
            return;
        }
        if (led != term) {
            follow();
            term = led;
            CompletableFuture<?> unused =
                    log.readApplied().whenComplete((done, failure) -> caughtUp(led, failure == null));
        } else if (leading) {
            coordinator.removeSilent();
        }
    }

    private synchronized void caughtUp(long led, boolean whole) {
        if (term != led) {
            return;
        }
        if (whole) {
            leading = true;
            coordinator.lead();
            LOG.info(
                    "coordinating consumer groups shard={} term={}",
                    replica.name().partition(),
                    led);
        } else {
            term = NONE; // the next call tries again
        }
    }

    synchronized void follow() {
        term = NONE;
        leading = false;
        coordinator.follow();
    }

    synchronized void stop() {
        stopped = true;
        follow();
        log.stop();
    }
}
