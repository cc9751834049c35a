package io.gq.broker.metadata;

import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Features;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The newest cluster image that this broker has applied, and with it the cluster's feature level. Only {@link #rewind} lowers its version.
 * Publishing never waits: listeners run on the executor, in order, and may skip images that a newer one overtook. Thread-safe.
 */
public final class ImageHolder implements Features {

    private final Executor executor;
    private final CopyOnWriteArrayList<Consumer<ClusterImage>> listeners = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<Runnable> amqpListeners = new CopyOnWriteArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile ClusterImage image;
    private volatile boolean current;
    private final AtomicInteger accepted = new AtomicInteger();

    // What the listeners last saw. Used only on the executor.
    private ClusterImage announced;
    private boolean announcedCurrent;

    private record Waiter(long version, CompletableFuture<ClusterImage> arrived) {}

    /** @param executor runs listeners, one at a time */
    public ImageHolder(ClusterImage empty, Executor executor) {
        this.image = empty;
        this.announced = empty;
        this.executor = executor;
    }

    public ClusterImage image() {
        return image;
    }

    /** As {@link #image}. @throws BrokerException NOT_READY before the first one */
    public ClusterImage ready() {
        ClusterImage present = image;
        if (present.clusterId().isEmpty()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "cluster metadata is not available until the controller has a leader");
        }
        return present;
    }

    /**
     * As {@link #ready}, for whoever says that something is not there: after a start, images come one by one as the controller's log is read again.
     *
     * @throws BrokerException NOT_READY while the image may be one of before the last stop
     */
    public ClusterImage current() {
        if (!current) {
            throw stale();
        }
        return ready();
    }

    /** The error for something that the image lacks. It is NOT_READY instead as long as {@link #current} fails. */
    public BrokerException missing(ErrorCode code, String message) {
        return current ? new BrokerException(code, message) : stale();
    }

    private static BrokerException stale() {
        return new BrokerException(
                ErrorCode.NOT_READY,
                "cluster metadata may be stale until this broker has registered with the controller");
    }

    /** Whether {@link #current} returns an image. */
    public boolean isCurrent() {
        return current;
    }

    /** From now on the image holds all that was there when this node started. Listeners are called again. */
    public void becomeCurrent() {
        current = true;
        announce(image, List.of());
    }

    @Override
    public int level() {
        return image.featureLevel();
    }

    @Override
    public int acceptedLevel() {
        return Math.max(level(), accepted.get());
    }

    /** Records the level with which the data directory is marked. */
    public void accepted(int level) {
        accepted.accumulateAndGet(level, Math::max);
    }

    /** Adds a listener for later images, including those that change only AMQP's topology. */
    public void onEveryImage(Runnable listener) {
        amqpListeners.add(listener);
    }

    /** Adds a listener; it is first called with the present image. Temporary AMQP queues come and go all day, and do not call it. */
    public void onImage(Consumer<ClusterImage> listener) {
        listeners.add(listener);
        executor.execute(() -> listener.accept(image));
    }

    /** Takes an image from the controller's replica, unless it is older: a replica that is reopened or rebuilt replays its log. */
    public void publish(ClusterImage applied) {
        List<Waiter> arrived = new ArrayList<>();
        synchronized (waiters) {
            if (applied.version() < image.version()) {
                return;
            }
            image = applied;
            waiters.removeIf(w -> w.version() <= applied.version() && arrived.add(w));
        }
        announce(applied, arrived);
    }

    /**
     * Returns to the metadata that a recovery of the controller has kept. Does nothing if another image has replaced the lost one.
     *
     * @param recovered the replica's image; it is read under the lock, so that none that the replica publishes meanwhile is missed
     */
    public void rewind(ClusterImage lost, Supplier<ClusterImage> recovered) {
        ClusterImage kept;
        synchronized (waiters) {
            if (image != lost) {
                return;
            }
            kept = recovered.get();
            image = kept;
        }
        announce(kept, List.of());
    }

    private void announce(ClusterImage next, List<Waiter> arrived) {
        executor.execute(() -> {
            arrived.forEach(w -> w.arrived().complete(next));
            ClusterImage latest = image;
            if (latest == next) {
                boolean skipped = latest.differsOnlyInAmqp(announced) && current == announcedCurrent;
                announced = latest;
                announcedCurrent = current;
                if (!skipped) {
                    listeners.forEach(l -> l.accept(latest));
                }
                amqpListeners.forEach(Runnable::run);
            }
        });
    }

    /** Completes with the first image of that version or a later one. */
    public CompletableFuture<ClusterImage> await(long version) {
        synchronized (waiters) {
            if (image.version() >= version) {
                return CompletableFuture.completedFuture(image);
            }
            CompletableFuture<ClusterImage> arrived = new CompletableFuture<>();
            waiters.add(new Waiter(version, arrived));
            CompletableFuture<?> unused = arrived.whenComplete((i, e) -> {
                if (e != null) {
                    synchronized (waiters) {
                        waiters.removeIf(w -> w.arrived() == arrived);
                    }
                }
            });
            return arrived;
        }
    }
}
