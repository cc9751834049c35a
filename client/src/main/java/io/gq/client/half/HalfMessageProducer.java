package io.gq.client.half;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.HalfMessageCalls;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.Compression;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.gq.proto.v1.UndecidedHalfMessage;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes records if and only if a local transaction commits. While it is open, it also answers the broker's checks
 * for its producer group. Thread-safe; calls block, and concurrent calls share disk writes.
 *
 * <pre>{@code
 * producer.send(ProducerRecord.ofText("orders", order), message -> {
 *     database.storeAndCommit(order, message.id());
 *     return Decision.COMMIT;
 * });
 * }</pre>
 */
public final class HalfMessageProducer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HalfMessageProducer.class);

    private final HalfMessageCalls calls;
    private final ClientRuntime runtime;
    private final String topic;
    private final String group;
    private final CheckPolicy policy;
    private final Compression compression;
    private final CheckResponder responder;
    private volatile boolean closed;

    private HalfMessageProducer(Builder builder, CheckPolicy policy) {
        this.calls = builder.calls;
        this.runtime = calls.runtime();
        this.topic = builder.topic;
        this.group = builder.group;
        this.policy = policy;
        this.compression = builder.compression;
        this.responder = new CheckResponder(calls, topic, group, builder.checker);
    }

    /** Like {@link #send(List, LocalTransaction)}, for one record. */
    public <E extends Exception> Decision send(ProducerRecord record, LocalTransaction<E> transaction) throws E {
        return send(List.of(record), transaction);
    }

    /**
     * Prepares the records, runs the transaction on the calling thread, and sends its decision, which it returns. If the
     * decision cannot be delivered, this logs a warning and returns normally: a check delivers it later.
     *
     * @throws GqException as {@link #prepare(List)}, and then the transaction did not run. After it has run, only
     *     HALF_MESSAGE_DECIDED if a checker or an operator has made the opposite decision, or UNKNOWN_HALF_MESSAGE if the
     *     message to commit is not found, for example because its topic was deleted
     * @throws E if the transaction does; the message is then left to the checks, because a failed commit of a database
     *     may still have taken effect
     */
    public <E extends Exception> Decision send(List<ProducerRecord> records, LocalTransaction<E> transaction) throws E {
        HalfMessage message = prepare(records);
        Decision decision = transaction.run(message);
        try {
            switch (decision) {
                case COMMIT -> commit(message);
                case ROLLBACK -> rollback(message);
                case UNKNOWN -> {}
            }
        } catch (GqException e) {
            // No code of a failed prepare may escape, because the caller would run its transaction a second time.
            if (e.code() == ErrorCode.HALF_MESSAGE_DECIDED) {
                throw e;
            }
            if (decision == Decision.COMMIT && e.code().kind() == ErrorCode.Kind.NOT_FOUND) {
                throw new GqException(
                        ErrorCode.UNKNOWN_HALF_MESSAGE,
                        "The local transaction has committed, but its half message was not found: " + e.getMessage(),
                        e);
            }
            LOG.warn(
                    "decision is left to the checks topic={} id={} decision={} cause={}",
                    topic,
                    message.id(),
                    decision,
                    e.toString());
        }
        return decision;
    }

    /** Like {@link #prepare(List)}, for one record. */
    public HalfMessage prepare(ProducerRecord record) {
        return prepare(List.of(record));
    }

    /**
     * Stores the records as one half message, and returns once a majority of replicas has it on disk. They must belong
     * to one partition; records without a key or a partition join the others.
     *
     * @throws GqException if the message may not be stored, and then the local transaction must not run. INVALID_REQUEST
     *     for delayed records, several partitions, or a topic with deduplication or {@code durability=replicated}
     */
    public HalfMessage prepare(List<ProducerRecord> records) {
        if (closed) {
            throw new IllegalStateException("The producer is closed.");
        }
        long nowMs = runtime.outside().clock().millis();
        HalfBatch batch = new HalfBatch(runtime, topic, records);
        try {
            HalfMessageCalls timed = new HalfMessageCalls(runtime, batch.timeout(calls.timeout()));
            PrepareHalfMessageRequest request = PrepareHalfMessageRequest.newBuilder()
                    .setMessage(HalfMessageRef.newBuilder()
                            .setTopic(topic)
                            .setPartition(batch.partition(timed.topic(topic)))
                            .setGroup(group)
                            .setId(newId(nowMs)))
                    .setBatch(UnsafeByteOperations.unsafeWrap(batch.encode(timed.topic(topic), compression, nowMs)))
                    .setCheckAfterMs(policy.afterMs())
                    .setCheckIntervalMs(policy.intervalMs())
                    .setChecksMax(policy.checksMax())
                    .build();
            long offset = store(timed, request);
            HalfMessage message = HalfMessage.of(UndecidedHalfMessage.newBuilder()
                    .setMessage(request.getMessage())
                    .setBatch(request.getBatch())
                    .setPreparedMs(nowMs)
                    .setNextCheckMs(nowMs + policy.afterMs())
                    .build());
            batch.prepared(message, offset);
            return message;
        } catch (RuntimeException e) {
            batch.failed(e);
            throw e;
        }
    }

    /** A check can roll back the copy of an attempt whose response was lost, and the broker then rejects the retry. */
    private static long store(HalfMessageCalls calls, PrepareHalfMessageRequest request) {
        try {
            return calls.prepare(request);
        } catch (GqException e) {
            if (e.code() != ErrorCode.HALF_MESSAGE_DECIDED) {
                throw e;
            }
            // That code would tell the caller of send that its transaction has run.
            throw new GqException(
                    ErrorCode.TIMEOUT,
                    "The half message was decided before its prepare was acknowledged: " + e.getMessage(),
                    e);
        }
    }

    /** Returns a UUID of version 7. Its time keeps the indexes of brokers and databases compact. */
    private String newId(long nowMs) {
        RandomGenerator random = runtime.outside().random();
        return new UUID(nowMs << 16 | 0x7000 | random.nextInt(0x1000), random.nextLong() >>> 2 | Long.MIN_VALUE)
                .toString();
    }

    /**
     * Makes the records visible, and returns the offset of the first. Safe to repeat.
     *
     * @throws GqException HALF_MESSAGE_DECIDED if it was rolled back; after a timeout, a check completes the commit
     */
    public long commit(HalfMessage message) {
        return calls.commit(message.ref());
    }

    /**
     * Discards the records. Safe to repeat.
     *
     * @throws GqException HALF_MESSAGE_DECIDED if it was committed
     */
    public void rollback(HalfMessage message) {
        calls.rollback(message.ref());
    }

    /** Stops answering checks, and waits for a running checker. Undecided messages go to the group's other producers. */
    @Override
    public void close() {
        closed = true;
        runtime.release(this);
        responder.stop();
    }

    /** Configures and creates a producer of half messages. */
    public static final class Builder {

        private final HalfMessageCalls calls;
        private final String topic;
        private final String group;
        private final TransactionChecker checker;
        private Duration checkAfter = Duration.ofMillis(CheckPolicy.DEFAULT.afterMs());
        private Duration checkInterval = Duration.ofMillis(CheckPolicy.DEFAULT.intervalMs());
        private int checksMax = CheckPolicy.DEFAULT.checksMax();
        private Compression compression = Compression.NONE;

        Builder(HalfMessageCalls calls, String topic, String group, TransactionChecker checker) {
            this.calls = calls;
            this.topic = topic;
            this.group = group;
            this.checker = checker;
        }

        /** Sets the time from a prepare to its first check, from 100 ms to one day. The default is 10 s. */
        public Builder checkAfter(Duration delay) {
            checkAfter = delay;
            return this;
        }

        /** Sets the time between two checks of a message, from 100 ms to one day. The default is 30 s. */
        public Builder checkInterval(Duration interval) {
            checkInterval = interval;
            return this;
        }

        /** Sets how many unknown answers make a message a dead letter, from 1 to 10,000. The default is 15. */
        public Builder checksMax(int count) {
            checksMax = count;
            return this;
        }

        /** Sets the codec for the records of each message. The default is no compression. */
        public Builder compression(Compression codec) {
            compression = codec;
            return this;
        }

        /**
         * Creates the producer, which starts answering checks.
         *
         * @throws GqException INVALID_REQUEST if the group's name or a setting is invalid; INVALID_TOPIC
         */
        public HalfMessageProducer build() {
            Errors.checkTopic(topic);
            HalfMessageProducer producer = new HalfMessageProducer(this, checked());
            calls.runtime().adopt(producer);
            producer.responder.start();
            return producer;
        }

        private CheckPolicy checked() {
            try {
                HalfMessageId.checkGroup(group);
                return new CheckPolicy(checkAfter.toMillis(), checkInterval.toMillis(), checksMax);
            } catch (BrokerException e) {
                throw new GqException(e.code(), String.valueOf(e.getMessage()));
            }
        }
    }
}
