package io.gq.kafka.api;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** What the Kafka listener counts: per connection, request or batch, never per record. */
public interface KafkaMetrics {
    KafkaMetrics NONE = new KafkaMetrics() {};

    default void connectionOpened() {}

    default void connectionClosed() {}

    /** A connection above the limit was closed. */
    default void connectionRefused() {}

    /** A connection was closed because of a malformed, oversized or unsupported request. */
    default void invalidRequest() {}

    /** @param api Kafka's name for it, such as {@code Produce} */
    default void requestDone(String api, long nanos) {}

    default void produceReceived(int bytes) {}

    /** A batch was committed. */
    default void produceDone(long nanos) {}

    /** Reading from a connection paused because a byte budget is exhausted. */
    default void producePaused() {}

    /** @param rack the consumer's; empty if it named none */
    default void fetchDone(String rack, long bytes, long nanos) {}

    /** Bytes of a fetch response were sent with {@code sendfile}. */
    default void sentFromFile(long bytes) {}

    /** A {@code sendfile} call took so long that fetches avoid it for a while. */
    default void sendfileSlow() {}

    /** The memory of all fetch sessions has grown by this many bytes, or shrunk if negative. */
    default void fetchSessionsGrew(long bytes) {}

    /** A fetch session was not opened, or was closed, for lack of memory. */
    default void fetchSessionDeclined() {}

    /** A request, or one partition of it, was rejected by a service. */
    default void refused(ErrorCode code) {}

    /** Counts the failure as {@link #refused} if a service caused it. */
    default void failed(Throwable failure) {
        if (KafkaErrors.cause(failure) instanceof BrokerException e) {
            refused(e.code());
        }
    }
}
