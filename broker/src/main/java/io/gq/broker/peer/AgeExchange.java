package io.gq.broker.peer;

import io.gq.broker.data.StorageAges;
import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.proto.v1.Ages;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.PeerGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brokers tell each other the ages of their storages, so that one finds out that its data directory is an older copy. Each listens
 * before it asks, and asks before it opens a group. So of two that start at the same time one hears from the other before both can
 * vote, and nobody has to wait for anybody.
 *
 * <p>Safe for use by many threads.
 */
public final class AgeExchange {

    private static final Logger LOG = LoggerFactory.getLogger(AgeExchange.class);
    private static final long TIMEOUT_MS = 1_000;
    private static final Duration GROWTH = Duration.ofSeconds(5);
    private static final Duration LEADER_POLL = Duration.ofMillis(500);
    private static final int POLLS_PER_REPORT = 60;

    private final PeerId self;
    private final StorageAges ages;
    private final Supplier<Map<NodeId, Endpoint>> brokers;
    private final PeerClients clients;
    private final Supplier<Optional<NodeId>> controllerLeader;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Waits waits;
    private final AtomicBoolean left = new AtomicBoolean();
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile boolean answered;
    private final CompletableFuture<Void> othersLed = new CompletableFuture<>();
    private volatile @Nullable Runnable leave;
    private Scheduler.Cancellable growing = () -> {};

    /**
     * @param brokers where gRPC of all that are known is
     * @param controllerLeader as far as this node knows
     * @param executor runs what may wait for a disk
     */
    public AgeExchange(
            PeerId self,
            StorageAges ages,
            Supplier<Map<NodeId, Endpoint>> brokers,
            PeerClients clients,
            Supplier<Optional<NodeId>> controllerLeader,
            Scheduler scheduler,
            Executor executor,
            Waits waits) {
        this.self = self;
        this.ages = ages;
        this.brokers = brokers;
        this.clients = clients;
        this.controllerLeader = controllerLeader;
        this.scheduler = scheduler;
        this.executor = executor;
        this.waits = waits;
    }

    /** Asks everybody else at once; completes, within a second, when all have answered who do. Brokers of versions that tell no ages do not. */
    public CompletableFuture<Void> ask() {
        Ages request = told();
        return CompletableFuture.allOf(brokers.get().entrySet().stream()
                .filter(broker -> !broker.getKey().equals(self.node()))
                .map(broker -> clients.call(broker.getValue(), PeerGrpc.getCompareAgesMethod(), request, TIMEOUT_MS)
                        .thenAcceptAsync(this::hear, executor)
                        .exceptionally(failure -> {
                            LOG.debug("no ages from node={} cause={}", broker.getKey(), failure.toString());
                            return null;
                        }))
                .toArray(CompletableFuture[]::new));
    }

    /** Another broker asks. Where it knows this storage older than it is, this node has let go of its groups before it answers. */
    public Ages answer(Ages asked) {
        hear(asked);
        return told();
    }

    /**
     * Waits until another broker knows a leader of the controller group: a majority then goes on without this node, and takes it in
     * anew. Where a whole cluster was put back there may be none, and whose copy counts is for a person to say.
     */
    public void awaitLeader() throws InterruptedException {
        for (int poll = 0; !othersLed.isDone(); poll++) {
            if (poll % POLLS_PER_REPORT == 0) {
                LOG.warn(
                        "this older copy of a data directory will rejoin once the other"
                                + " brokers have a leader; if every broker was restored from a backup,"
                                + " stop them all, delete {} from every data directory and restart",
                        StorageAges.NAME);
            }
            CompletableFuture<Void> unused = ask();
            try {
                waits.get(othersLed, LEADER_POLL);
            } catch (TimeoutException e) {
                LOG.trace("no leader elsewhere yet");
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /**
     * From now on the storage gets older.
     *
     * @param onOutdated called, once, where it turns out to be an older copy after all; at once where that is known already
     */
    public void start(Runnable onOutdated) {
        leave = onOutdated;
        leaveIfOutdated();
        executor.execute(this::grow);
        growing = scheduler.every(GROWTH, () -> executor.execute(this::grow));
    }

    /** What was learnt of others last is on the disk when it returns. */
    public void stop() {
        growing.cancel();
        if (answered) {
            growNow();
        }
    }

    /** Only while somebody hears of it: an older copy that runs alone must not reach the age that others remember. */
    private void grow() {
        if (answered && writing.compareAndSet(false, true)) { // a disk that stands still holds one thread
            try {
                growNow();
            } finally {
                writing.set(false);
            }
        }
        CompletableFuture<Void> unused = ask();
    }

    private void growNow() {
        try {
            ages.grow();
        } catch (BrokerException e) {
            LOG.warn("cannot write storage age cause={}", e.getMessage());
        }
    }

    private void hear(Ages told) {
        Map<PeerId, Long> heard = new HashMap<>();
        told.getAgesMap().forEach((storage, age) -> heard.put(PeerId.parse(storage), age));
        if (ages.learn(heard)) {
            leaveIfOutdated();
        }
        answered = true;
        if (told.getControllerLeader() != 0
                && told.getControllerLeader() != self.node().value()) {
            othersLed.complete(null);
        }
    }

    private void leaveIfOutdated() {
        Runnable action = leave;
        if (action != null && ages.outdated() && left.compareAndSet(false, true)) {
            action.run();
        }
    }

    private Ages told() {
        Ages.Builder told = Ages.newBuilder()
                .setControllerLeader(controllerLeader.get().map(NodeId::value).orElse(0));
        ages.told().forEach((storage, age) -> told.putAges(storage.toString(), age));
        return told.build();
    }
}
