package io.gq.amqp.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** A queue has rejected a message because of its own length limit. */
public final class QueueFullException extends BrokerException {

    private static final long serialVersionUID = 1;

    public QueueFullException(String queue) {
        super(ErrorCode.CONFLICT, "Queue '" + queue + "' has reached its x-max-length.");
    }
}
