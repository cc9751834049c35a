package io.gq.amqp.service;

import io.gq.amqp.model.Message;
import java.util.concurrent.CompletableFuture;

/** A message that its queue holds for one connection until it is settled. Used in that connection's strand. */
public interface Delivery {

    /** What becomes of the message. */
    enum Outcome {
        ACKNOWLEDGE,
        /** It is delivered again, as redelivered. */
        REQUEUE,
        /** It is dead-lettered or discarded. */
        REJECT,
        /** It returns to the queue as it was, because the client never saw it. */
        RELEASE
    }

    /** Returns the message and forgets it, so that an unacknowledged one takes little memory. It can be called once. */
    Message takeMessage();

    boolean redelivered();

    /** Completes in the strand. It never fails: a message whose settlement is lost is delivered again. */
    CompletableFuture<Void> settle(Outcome outcome);
}
