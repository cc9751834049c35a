package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.TopicPartition;
import io.gq.testing.history.TransactionHistory.Outcome;
import io.gq.testing.history.TransactionHistory.Transaction;
import io.gq.testing.history.TransactionHistory.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs transactions over several partitions, and ends them in every way that an application can. For one thread. */
final class TransactionWriter {

    static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);
    static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(15);

    private static final int WRITES_MAX = 6;

    enum Ending {
        COMMIT(150),
        /** Aborts once the records are in the log. */
        ABORT(26),
        /** Aborts while they are still in flight. */
        ABORT_EARLY(16),
        /** A successor takes the transactional id, and then the old producer tries to commit. */
        FENCE(7),
        /** The producer never returns, so only the timeout can end the transaction. */
        ABANDON(1);

        private final int outOf200;

        Ending(int outOf200) {
            this.outOf200 = outOf200;
        }
    }

    private final GqClient client;
    private final int number;
    private final List<TopicPartition> partitions;
    private final Consumer<Transaction> history;
    private final Consumer<GqException> failures;
    private final SplittableRandom random;
    private @Nullable TransactionalProducer producer;
    private int abandoned;
    private int written;

    /** @param failures receives the failures that only a fault excuses */
    TransactionWriter(
            GqClient client,
            int number,
            List<TopicPartition> partitions,
            Consumer<Transaction> history,
            Consumer<GqException> failures) {
        this.client = client;
        this.number = number;
        this.partitions = partitions;
        this.history = history;
        this.failures = failures;
        this.random = new SplittableRandom(number);
    }

    void runOne() {
        int dice = random.nextInt(200);
        for (Ending ending : Ending.values()) {
            dice -= ending.outOf200;
            if (dice < 0) {
                run(ending);
                return;
            }
        }
    }

    void run(Ending ending) {
        List<Write> writes = new ArrayList<>();
        Outcome outcome = Outcome.ABORTED;
        long endingNs = Long.MAX_VALUE;
        try {
            if (producer == null) {
                producer = newProducer();
            }
            TransactionalProducer current = producer;
            current.begin();
            write(current, writes);
            if (ending != Ending.ABORT_EARLY && (ending != Ending.COMMIT || random.nextBoolean())) {
                current.flush();
            }
            endingNs = System.nanoTime();
            end(current, ending);
            outcome = ending == Ending.COMMIT ? Outcome.COMMITTED : Outcome.ABORTED;
        } catch (GqException e) {
            failures.accept(e);
            if (ending == Ending.COMMIT && endingNs != Long.MAX_VALUE && e.outcomeUnknown()) {
                outcome = Outcome.UNKNOWN;
            }
            if (producer != null) {
                producer.close();
                producer = null;
            }
        }
        if (!writes.isEmpty()) {
            history.accept(new Transaction(writes, outcome, endingNs));
        }
    }

    private void write(TransactionalProducer current, List<Write> writes) {
        for (int left = 2 + random.nextInt(WRITES_MAX - 1); left > 0; left--) {
            Write write = new Write(partitions.get(random.nextInt(partitions.size())), number + "-" + written++);
            writes.add(write);
            var unused = current.send(ProducerRecord.ofText(write.partition().topic(), write.value())
                    .toPartition(write.partition().partition()));
        }
    }

    private void end(TransactionalProducer current, Ending ending) {
        switch (ending) {
            case COMMIT -> current.commit();
            case ABORT, ABORT_EARLY -> current.abort();
            case FENCE -> {
                producer = newProducer();
                try (current) {
                    current.commit(); // if this succeeds, the checker finds the records of an aborted transaction
                } catch (GqException fenced) {
                    // This is the expected result.
                }
            }
            case ABANDON -> {
                producer = null; // stays open until the client closes
                abandoned++;
            }
        }
    }

    private TransactionalProducer newProducer() {
        return client.producer()
                .deliveryTimeout(DELIVERY_TIMEOUT)
                .transactionTimeout(TRANSACTION_TIMEOUT)
                .buildTransactional("writer-" + number + "-" + abandoned);
    }
}
