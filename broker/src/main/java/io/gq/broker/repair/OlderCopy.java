package io.gq.broker.repair;

import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.StorageAges;
import io.gq.broker.host.NodeHost;
import io.gq.broker.peer.AgeExchange;
import io.gq.broker.peer.PeerClients;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.proto.v1.Endpoint;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Finds out whether the data directory is an older copy, and lets no group that lies on one vote or answer. */
public final class OlderCopy {

    private final DataDirectory directory;
    private final RandomGenerator random;
    private final Executor executor;
    private final Waits waits;
    private final StorageAges ages;
    private final AgeExchange exchange;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);

    /**
     * @param brokers where gRPC of all that are known is
     * @param executor runs what may wait for a disk, with as many threads as it needs
     */
    public OlderCopy(
            DataDirectory directory,
            RandomGenerator random,
            Supplier<Map<NodeId, Endpoint>> brokers,
            PeerClients clients,
            Supplier<Optional<NodeId>> controllerLeader,
            Scheduler scheduler,
            Executor executor,
            Waits waits) {
        this.directory = directory;
        this.random = random;
        this.executor = executor;
        this.waits = waits;
        this.ages = new StorageAges(directory.files(), directory.path(), directory.peer());
        this.exchange =
                new AgeExchange(directory.peer(), ages, brokers, clients, controllerLeader, scheduler, executor, waits);
    }

    /** Answers others from the start on. */
    public AgeExchange exchange() {
        return exchange;
    }

    /** Whether it is one, as far as is known. */
    public boolean found() {
        return ages.outdated();
    }

    /** Asks the other brokers, when this one answers already; waits for none. */
    public void ask() {
        asked = exchange.ask();
    }

    /**
     * To be called before any group is opened, after {@link #ask}. Of an older copy nothing is opened: this waits until a majority goes on
     * without it, and gives it up. Then, and where it turns out later, the node is to be closed, and the next one on the directory joins
     * anew: see {@link #awaitEnd}.
     *
     * @return whether groups may be opened
     */
    public boolean mayOpen(NodeHost host) throws InterruptedException {
        waits.join(asked);
        if (ages.outdated()) {
            exchange.awaitLeader();
            host.distrustAll();
            directory.renew(random);
            end.complete(null);
            return false;
        }
        exchange.start(() -> {
            leave(host);
            end.complete(null);
        });
        return true;
    }

    /** No group votes or answers any more when this returns. */
    private void leave(NodeHost host) {
        waits.join(CompletableFuture.allOf(host.rafts().stream()
                .map(raft -> CompletableFuture.runAsync(raft::close, executor))
                .toArray(CompletableFuture[]::new)));
    }

    /** Returns when the node is to be closed, or {@link #stop} was called. */
    public void awaitEnd() {
        waits.join(end);
    }

    public void stop() {
        exchange.stop();
        end.complete(null);
    }
}
