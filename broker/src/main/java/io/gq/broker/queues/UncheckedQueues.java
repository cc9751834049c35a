package io.gq.broker.queues;

import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.Settlement;
import io.gq.core.service.QueueService;
import io.gq.core.service.WorkStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The queues, for a caller that has authorized its clients itself and uses queues of one partition. Thread-safe; no method blocks. */
public final class UncheckedQueues {

    private final LedQueues queues;
    private final LeaderQueueService service;

    UncheckedQueues(LedQueues queues, LeaderQueueService service) {
        this.queues = queues;
        this.service = service;
    }

    public QueueService service() {
        return service;
    }

    /** All queues of the cluster. The map is replaced when a topic changes, and must not be modified. */
    public Map<String, PlacedQueue> byName() {
        return queues.byName();
    }

    /** Whether this broker leads the queue, and has opened it. */
    public boolean serves(QueueImage queue) {
        return !queues.serving(queue.id()).isEmpty();
    }

    /** @throws BrokerException NOT_LEADER */
    public QueueDepth depth(QueueImage queue) {
        return queues.serving(queue, 0).leader().depth();
    }

    /**
     * Returns the workers of all protocols that hold leases, or have requested some in the last seconds.
     *
     * @throws BrokerException NOT_LEADER
     */
    public Collection<QueueService.Worker> workers(QueueImage queue) {
        return service.localWorkers(queue);
    }

    /**
     * Dead-letters the records at the head whose time to live has passed.
     *
     * @throws BrokerException NOT_LEADER
     */
    public CompletableFuture<Void> expire(QueueImage queue) {
        return queues.serving(queue, 0).leader().expire();
    }

    /**
     * Starts to copy the dead records, and returns whether there are any.
     *
     * @throws BrokerException NOT_LEADER
     */
    public boolean copyDeadRecords(QueueImage queue) {
        return queues.serving(queue, 0).letters().startCopying();
    }

    /**
     * As {@link WorkStream#settle}. Unless they are deferrable, it also commits the settlements that were.
     *
     * @throws BrokerException NOT_LEADER
     */
    public CompletableFuture<List<@Nullable BrokerException>> settle(
            QueueImage queue, List<Settlement> settlements, boolean deferrable) {
        LedQueue served = queues.serving(queue, 0);
        var settled = new SettleCall(
                        queues,
                        queue,
                        settlements,
                        (led, part) -> led.leader().settle(part, deferrable && led.ticksOften()))
                .start();
        if (!deferrable) {
            served.leader().flush();
        }
        return settled;
    }
}
