package io.gq.broker.amqp;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The messages of a queue on its host. Used in the queue's strand; results may complete on any thread. */
interface QueueStore {

    /** Passes messages to one consumer. */
    interface Feed {
        /** Sets the totals that it may have passed on since it was opened. */
        void credit(AmqpRequest.Credit credit);

        /** {@link Sink#ended} follows. */
        void finish();
    }

    /** Is called in the queue's strand. */
    interface Sink {
        void send(List<AmqpMessage> messages);

        /** @param cause null after {@link Feed#finish} */
        void ended(@Nullable BrokerException cause);
    }

    /** Returns empty if the batch is stored, or how many messages still fit if it is rejected for the length limit. */
    CompletableFuture<OptionalLong> append(ByteString batch);

    Feed feed(HostLink link, AmqpRequest.Subscribe subscribe, Sink sink);

    /** Leases the next message, if there is one. */
    CompletableFuture<List<AmqpMessage>> take(HostLink link, String worker);

    /** Ignores the messages whose lease was lost, which are delivered again. */
    CompletableFuture<Void> settle(AmqpRequest.Settle settle);

    /** Returns how many messages it has removed. */
    CompletableFuture<Long> purge();

    /** The messages that wait for a consumer. */
    long ready();

    /** The messages that are stored but not due yet. */
    long delayed();

    /** Returns how long ago a worker, which may use another protocol, last held or requested a message. Empty unless that was lately. */
    Optional<Duration> sinceLastWorker();

    /** The consumers and unacknowledged messages of a link have no broker any longer. */
    void closed(HostLink link);

    /** Does what time has made due, and returns the nanoseconds until the next call is needed. */
    long tick();

    /** This broker no longer hosts the queue. */
    void close();
}
