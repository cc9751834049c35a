package io.gq.chaos.workload;

import io.gq.core.TopicPartition;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Runs transactions over several partitions with Kafka's producer, and commits, aborts, fences or abandons them. For one thread. */
final class KafkaTransactionWriter implements AutoCloseable {

    private static final int WRITES_MAX = 6;

    enum Ending {
        COMMIT,
        /** Aborts once the records are in the log. */
        ABORT,
        /** Aborts while they are still in flight. */
        ABORT_EARLY,
        /** A successor takes the transactional id, and then the old producer tries to commit. */
        FENCE,
        /** The producer exits, and leaves the transaction to its successor or its timeout. */
        ABANDON
    }

    private final KafkaClients clients;
    private final String id;
    private final List<TopicPartition> partitions;
    private final Consumer<Transaction> history;
    private final Consumer<RuntimeException> failures;
    private final SplittableRandom random;
    private @Nullable Producer<String, String> producer;
    private long written;

    KafkaTransactionWriter(
            KafkaClients clients,
            String id,
            List<TopicPartition> partitions,
            Consumer<Transaction> history,
            Consumer<RuntimeException> failures,
            long seed) {
        this.clients = clients;
        this.id = id;
        this.partitions = partitions;
        this.history = history;
        this.failures = failures;
        this.random = new SplittableRandom(seed);
    }

    void runOne() {
        run(
                switch (random.nextInt(40)) {
                    case 0 -> Ending.ABANDON;
                    case 1 -> Ending.FENCE;
                    case 2, 3, 4 -> Ending.ABORT_EARLY;
                    case 5, 6, 7, 8, 9 -> Ending.ABORT;
                    default -> Ending.COMMIT;
                });
    }

    void run(Ending ending) {
        List<Write> writes = new ArrayList<>();
        Outcome outcome = Outcome.ABORTED;
        long endingNs = Long.MAX_VALUE;
        try {
            Producer<String, String> current = producer == null ? start() : producer;
            current.beginTransaction();
            write(current, writes);
            if (ending != Ending.ABORT_EARLY && (ending != Ending.COMMIT || random.nextBoolean())) {
                current.flush();
            }
            endingNs = System.nanoTime();
            // An error of Kafka's client describes only its last attempt, so a failed commit may have taken effect.
            outcome = ending == Ending.COMMIT ? Outcome.UNKNOWN : Outcome.ABORTED;
            end(current, ending);
            outcome = ending == Ending.COMMIT ? Outcome.COMMITTED : Outcome.ABORTED;
        } catch (KafkaException | IllegalStateException e) { // the latter if an earlier send has failed
            failures.accept(e);
            close();
        }
        if (!writes.isEmpty()) {
            history.accept(new Transaction(writes, outcome, endingNs));
        }
    }

    private Producer<String, String> start() {
        Producer<String, String> started = clients.producer(id);
        producer = started;
        started.initTransactions();
        return started;
    }

    private void write(Producer<String, String> current, List<Write> writes) {
        for (int left = 2 + random.nextInt(WRITES_MAX - 1); left > 0; left--) {
            TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
            Write write = new Write(partition, id + "-" + written++);
            writes.add(write);
            var unused =
                    current.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, write.value()));
        }
    }

    private void end(Producer<String, String> current, Ending ending) {
        switch (ending) {
            case COMMIT -> current.commitTransaction();
            case ABORT, ABORT_EARLY -> current.abortTransaction();
            case FENCE -> fence(current);
            case ABANDON -> close();
        }
    }

    private void fence(Producer<String, String> old) {
        try {
            start();
            try {
                old.commitTransaction(); // if this succeeds, the check finds the records of an aborted transaction
            } catch (KafkaException fenced) {
                // This is the expected result.
            }
        } finally {
            old.close(Duration.ZERO);
        }
    }

    /** Closes the producer without ending its transaction. The next transaction starts another one. */
    @Override
    public void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
    }
}
