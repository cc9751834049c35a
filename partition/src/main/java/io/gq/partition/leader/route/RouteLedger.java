package io.gq.partition.leader.route;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.core.route.RouteId;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.route.RouteTable;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Writes the route table of a partition that this broker leads. Thread-safe. */
public final class RouteLedger {
    private final LeaderContext leader;
    private final PartitionAppender appender;
    private final Set<Stream> inFlight = ConcurrentHashMap.newKeySet();

    private record Stream(RouteId route, int sourcePartition) {}

    public RouteLedger(LeaderContext leader, PartitionAppender appender) {
        this.leader = leader;
        this.appender = appender;
    }

    public RouteTable table() {
        return machine().routes();
    }

    PartitionStateMachine machine() {
        return leader.machine();
    }

    /** Logs a command. Needs feature level 3. */
    public CompletableFuture<Void> propose(RouteCommand command) {
        return leader.propose(timestampMs -> new PartitionCommand.Routing(timestampMs, command))
                .thenAccept(reply -> {});
    }

    /**
     * Appends routed records and moves their mark in one entry, unless the mark has passed the first record. Safe to retry.
     *
     * <p>Only one batch per route and source partition is in flight, so the applied mark is the latest one. If that batch fails, the
     * appender accepts nothing until everything in its log is applied.
     */
    public CompletableFuture<Forward.Result> receive(Forward forward) {
        RouteMark mark = forward.mark();
        Stream stream = new Stream(mark.route(), mark.sourcePartition());
        if (!inFlight.add(stream)) {
            return failedFuture(new BrokerException(
                    ErrorCode.THROTTLED, "An earlier batch of the route has not been committed yet."));
        }
        return completedFuture(forward)
                .thenCompose(this::append)
                .whenComplete((result, failure) -> inFlight.remove(stream));
    }

    private CompletableFuture<Forward.Result> append(Forward forward) {
        RouteMark mark = forward.mark();
        long applied = table().mark(mark.route(), mark.sourcePartition());
        if (applied > forward.fromOffset()) {
            return completedFuture(new Forward.Result(false, applied));
        }
        Runnable check = () -> {
            if (table().isDeleted(mark.route())) {
                throw new BrokerException(ErrorCode.UNKNOWN_ROUTE, "The route has been deleted.");
            }
            // A batch of an earlier leader, or one with an unknown outcome, may have been applied since the first
            // check.
            if (table().mark(mark.route(), mark.sourcePartition()) > forward.fromOffset()) {
                throw new BrokerException(ErrorCode.NOT_READY, "The mark of the route has just moved; try again.");
            }
        };
        RecordBatch header = RecordBatch.at(forward.batch(), forward.batch().position());
        return appender.append(forward.batch(), () -> RecordIds.in(header), new AppendEffect.Route(mark), check)
                .thenApply(appended -> new Forward.Result(true, mark.nextOffset()));
    }
}
