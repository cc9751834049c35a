package io.gq.client.transaction;

import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.internal.LoopPoll;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consume-transform-produce loop with exactly-once results. The output of each poll and its input offsets are
 * committed in one transaction. If the transaction aborts, the same records are transformed again, so the function
 * should have no other side effects.
 *
 * <p>This class is not thread-safe, except for {@link #stop}. It does not close the consumer or the producer.
 */
public final class TransactionalProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionalProcessor.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Consumer consumer;
    private final TransactionalProducer producer;
    private final Function<ConsumedRecord, List<ProducerRecord>> transform;
    private Map<TopicPartition, Long> committed = Map.of();
    private volatile boolean stopped;

    /**
     * @param consumer subscribed to a group, with automatic commits disabled ({@link Consumer.Builder#commitInterval})
     * @param producer with a transactional id that no other running instance of the application has
     * @param transform returns the records to write for an input record, which may be none
     */
    public TransactionalProcessor(
            Consumer consumer,
            TransactionalProducer producer,
            Function<ConsumedRecord, List<ProducerRecord>> transform) {
        var unused = consumer.transactionalCommit(Map.of()); // rejects an unsuitable consumer before it is polled
        this.consumer = consumer;
        this.producer = producer;
        this.transform = transform;
    }

    /**
     * Processes records until {@link #stop} is called or the thread is interrupted. Outages, rebalances, aborts and
     * missing objects of a tiered topic are retried without a time limit.
     *
     * @throws GqException PRODUCER_FENCED, or another failure that a retry would repeat, such as a missing permission
     * @throws RuntimeException whatever the function throws; the records of that poll remain unprocessed
     */
    public void run() {
        while (running()) {
            process(LoopPoll.emptyOnStorageError(() -> consumer.poll(POLL)));
        }
    }

    /** Makes {@link #run} return after the current transaction. */
    public void stop() {
        stopped = true;
        consumer.wakeup();
    }

    /**
     * Polls once and processes the records in one transaction. Fails like {@link #run} or {@link Consumer#poll}.
     *
     * @return the number of input records that were committed; 0 if none arrived or the transaction has to be retried
     */
    public int process(Duration pollTimeout) {
        return process(consumer.poll(pollTimeout));
    }

    private int process(List<ConsumedRecord> input) {
        // Positions also advance without records, past transaction markers and aborted records.
        Map<TopicPartition, Long> positions = consumer.positions();
        if (input.isEmpty() && committed.entrySet().containsAll(positions.entrySet())) {
            return 0;
        }
        boolean done = false;
        try {
            // The function runs first, so that a slow one neither holds back readers nor times the transaction out.
            List<ProducerRecord> output = new ArrayList<>();
            input.forEach(record -> output.addAll(transform.apply(record)));
            done = write(output, positions);
        } finally {
            if (done) {
                committed = positions;
            } else {
                rewind(input);
            }
        }
        return done ? input.size() : 0;
    }

    private boolean write(List<ProducerRecord> output, Map<TopicPartition, Long> offsets) {
        boolean begun = false;
        try {
            producer.begin();
            begun = true;
            for (ProducerRecord record : output) {
                // Each further send could block for as long as the failed one did.
                if (producer.send(record).isCompletedExceptionally()) {
                    break;
                }
            }
            try {
                producer.sendOffsets(consumer, offsets);
            } catch (GqException e) {
                LOG.debug("offsets rejected; the commit aborts the transaction and reports the cause", e);
            }
            commit();
            return true;
        } catch (GqException e) {
            if ((begun && e.outcomeUnknown()) || !isTransient(e)) {
                throw e;
            }
            LOG.warn(
                    "transaction failed, retrying transactionalId={} cause={}",
                    producer.transactionalId(),
                    e.getMessage());
            return false;
        }
    }

    /** Repeats a commit until its outcome is known: both rewinding and continuing would be wrong for one of the outcomes. */
    private void commit() {
        while (true) {
            try {
                producer.commit();
                return;
            } catch (GqException e) {
                if (!e.outcomeUnknown() || !e.deadlineOver() || !running()) {
                    throw e;
                }
                LOG.warn(
                        "commit unconfirmed, retrying transactionalId={} cause={}",
                        producer.transactionalId(),
                        e.getMessage());
            }
        }
    }

    private static boolean isTransient(GqException failure) {
        if (failure.code() == ErrorCode.TRANSACTION_ABORTED && failure.getCause() instanceof GqException cause) {
            // A partition reports a timed-out transaction like a fenced producer; the coordinator has ruled that out.
            return cause.code() == ErrorCode.PRODUCER_FENCED || isTransient(cause);
        }
        return switch (failure.code()) {
            case TRANSACTION_ABORTED,
                    INVALID_TRANSACTION_STATE,
                    UNKNOWN_TRANSACTIONAL_ID,
                    MEMBER_FENCED,
                    UNKNOWN_MEMBER,
                    STALE_MEMBER_EPOCH -> true;
            default -> failure.retriable() || failure.outcomeUnknown() || failure.deadlineOver();
        };
    }

    private void rewind(List<ConsumedRecord> input) {
        Map<TopicPartition, Long> first = new HashMap<>();
        input.forEach(record -> first.putIfAbsent(record.topicPartition(), record.offset()));
        first.forEach(consumer::seek);
    }

    private boolean running() {
        return !stopped && !Thread.currentThread().isInterrupted();
    }
}
