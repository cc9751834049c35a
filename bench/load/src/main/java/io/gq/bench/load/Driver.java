package io.gq.bench.load;

import io.gq.client.GqException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * What a workload asks of a product's Java client: as thin as can be, so that the client is what is measured. Failures come as the
 * client's own unchecked exceptions.
 */
public interface Driver extends AutoCloseable {

    /** Makes a topic and waits until all its partitions take writes. */
    void createTopic(String topic, int partitions, int replicas, Map<String, String> config);

    void deleteTopic(String topic);

    /** Why no broker has answered yet, where that is known. */
    default Optional<GqException> unreachable() {
        return Optional.empty();
    }

    /** A producer with connections of its own. */
    RecordSender sender(String topic, SenderOptions options);

    /** A consumer of every partition of the topic, at its first records. */
    RecordReceiver receiver(String topic);

    /**
     * Workers of a queue over the topic; they get what is written from now on.
     *
     * @param jobs its records are jobs
     */
    default RecordReceiver workers(String topic, int count, boolean jobs) {
        throw new UnsupportedOperationException("this driver does not support queues");
    }

    /** A consumer of the topic that joins a group. Some share connections. */
    default GroupConsumer member(String group, String topic) {
        throw new UnsupportedOperationException("this driver does not support consumer groups");
    }

    /** For use by one thread. */
    interface GroupConsumer extends AutoCloseable {

        /** How many it has been given by now. */
        int partitions();

        /** Commits where it is, and waits for the answer. */
        void commit();

        @Override
        void close();
    }

    @Override
    void close();

    /**
     * What a workload sets on a producer; empty: the client's default.
     *
     * @param delay until readers get the records
     * @param jobs each record has an id of its own
     */
    record SenderOptions(OptionalInt batchBytes, Optional<Duration> linger, Optional<Duration> delay, boolean jobs) {

        public static final SenderOptions DEFAULTS = new SenderOptions(OptionalInt.empty(), Optional.empty());

        public SenderOptions(OptionalInt batchBytes, Optional<Duration> linger) {
            this(batchBytes, linger, Optional.empty(), false);
        }
    }

    /** For use by one thread. */
    interface RecordSender extends AutoCloseable {

        /** Hands a record over; may wait for room in the client's buffer. The value stays unchanged afterwards. */
        void send(byte[] value, Answer answer);

        /** Waits until everything handed over is answered. */
        void flush();

        @Override
        void close();
    }

    /** Called once for each record, by any thread. */
    interface Answer {
        /** @param failure null: acknowledged */
        void answered(@Nullable Throwable failure);
    }

    /** For use by one thread. */
    interface RecordReceiver extends AutoCloseable {

        /** Records the topic holds now. */
        long available();

        void seekToStart();

        /** To what is written from now on; when this returns, nothing later is missed. */
        void seekToEnd();

        /** Hands over what is there, or comes within the time. */
        void poll(Duration wait, Sink sink);

        @Override
        void close();
    }

    /** Takes a record that was read. */
    interface Sink {
        /** @param value valid during the call, position to limit; not to be changed */
        void record(ByteBuffer value);
    }
}
