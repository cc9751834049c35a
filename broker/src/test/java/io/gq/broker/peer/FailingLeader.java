package io.gq.broker.peer;

import io.gq.broker.metadata.PeerTable;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.testing.ManualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The only voter of a controller, whose proposals fail with one code and then with another. */
public final class FailingLeader implements ReplicatedGroup {

    private static final NodeId SELF = new NodeId(1);

    private final ErrorCode later;
    private ErrorCode next;

    public FailingLeader(ErrorCode first, ErrorCode later) {
        this.next = first;
        this.later = later;
    }

    public ControllerClient client(ManualScheduler scheduler) {
        LongSupplier nanoClock = () -> scheduler.clock().millis() * 1_000_000;
        PeerClients peers =
                new PeerClients(new PeerTable(), nanoClock, NettyConnector.forCalls(Runnable::run, Optional.empty()));
        return new ControllerClient(SELF, () -> Optional.of(this), () -> List.of(SELF), peers, scheduler, nanoClock);
    }

    @Override
    public GroupId id() {
        return new GroupId(new UUID(1, 1));
    }

    @Override
    public Leadership leadership() {
        return new Leadership(Leadership.Role.LEADER, 1, Optional.of(SELF), true);
    }

    @Override
    public CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
        ErrorCode code = next;
        next = later;
        return CompletableFuture.failedFuture(new BrokerException(code, code.name()));
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to, Duration timeout) {
        throw new UnsupportedOperationException();
    }
}
