package io.gq.broker.queues;

import io.gq.core.BrokerException;
import io.gq.core.queue.Settlement;
import io.gq.core.security.Authorizer;
import io.gq.core.service.WorkStream;
import io.gq.core.time.Scheduler;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Ends a worker's stream as soon as its permission is revoked. */
final class AuthorizedWorkStream implements WorkStream.Receiver {

    private final WorkStream.Receiver receiver;
    private volatile Scheduler.Cancellable watch = () -> {};
    private volatile boolean ended;

    private AuthorizedWorkStream(WorkStream.Receiver receiver) {
        this.receiver = receiver;
    }

    /** @param check throws unless the worker may read the queue */
    static WorkStream open(
            Authorizer authorizer,
            Runnable check,
            WorkStream.Receiver receiver,
            Function<WorkStream.Receiver, WorkStream> subscribe) {
        check.run();
        AuthorizedWorkStream watched = new AuthorizedWorkStream(receiver);
        WorkStream stream = subscribe.apply(watched);
        Runnable review = () -> {
            try {
                check.run();
            } catch (BrokerException e) {
                stream.finish(e);
            }
        };
        watched.watch = authorizer.onChange(review);
        if (watched.ended) {
            watched.watch.cancel();
        }
        return new WorkStream() {
            // Requests are checked too, because a change can precede the watch.
            @Override
            public void credit(long limit, long clockMs) {
                review.run();
                stream.credit(limit, clockMs);
            }

            @Override
            public void settle(long id, List<Settlement> settlements, boolean deferrable) {
                review.run();
                stream.settle(id, settlements, deferrable);
            }

            @Override
            public void resume() {
                stream.resume();
            }

            @Override
            public void finish(@Nullable BrokerException cause) {
                stream.finish(cause);
            }
        };
    }

    @Override
    public boolean isReady() {
        return receiver.isReady();
    }

    @Override
    public void send(WorkStream.@Nullable Delivery delivery, List<WorkStream.Settled> settled) {
        receiver.send(delivery, settled);
    }

    @Override
    public void unreadable(BrokerException cause) {
        receiver.unreadable(cause);
    }

    @Override
    public void ended(@Nullable BrokerException cause) {
        ended = true;
        watch.cancel();
        receiver.ended(cause);
    }
}
