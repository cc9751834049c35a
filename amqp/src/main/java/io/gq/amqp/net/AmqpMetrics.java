package io.gq.amqp.net;

import io.gq.amqp.model.ReplyCode;

/** What the AMQP listeners count. Thread-safe. */
public interface AmqpMetrics {

    void connectionOpened();

    void connectionClosed();

    void connectionRefused();

    /** What became of a published message. */
    enum Publish {
        STORED,
        UNROUTABLE,
        FAILED
    }

    void published(Publish outcome);

    void delivered();

    /** The broker closed a channel or a connection. */
    void failed(ReplyCode code);
}
