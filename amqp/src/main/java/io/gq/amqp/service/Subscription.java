package io.gq.amqp.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A consumer of a queue, which follows the queue's leader. Used in its connection's strand. */
public interface Subscription {

    /** The consumer's side. */
    interface Receiver {
        /** It may receive more than it has requested, if it has lowered its request. */
        void deliver(List<Delivery> deliveries);

        /** The queue was deleted, or the consumer has lost its right to it. Nothing follows. */
        void cancelled();
    }

    /** The routing key by which the default exchange reaches a consumer of direct replies. */
    String address();

    /** Sets how many further messages it may receive. Call it again after each delivery, because their bytes are limited too. */
    void request(int messages);

    /** Completes once the messages that were on their way have returned to the queue. It never fails. */
    CompletableFuture<Void> cancel();
}
