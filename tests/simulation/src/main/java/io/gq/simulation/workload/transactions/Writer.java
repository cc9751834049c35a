package io.gq.simulation.workload.transactions;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.AbortTransactionRequest;
import io.gq.proto.v1.TransactionsGrpc;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.workload.client.TransactionalProducer;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.TransactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Runs transactions across the input topics, and ends them in every possible way. */
final class Writer implements Runnable {

    enum Ending {
        COMMIT,
        ABORT,
        /** A successor with the same transactional id starts, after which the producer tries to continue. */
        FENCE,
        OPERATOR_ABORT,
        /** The commit is sent after the transaction's timeout. */
        OVERDUE,
        /** The producer crashes and its id is never used again, so only the timeout ends the transaction. */
        ABANDON
    }

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final String name;
    private final List<Topic> topics;
    private final Duration timeout;
    private final List<TransactionHistory.Transaction> transactions;
    private final List<TransactionHistory.Write> writes = new ArrayList<>();
    private TransactionalProducer producer;
    private int values;

    /** @param transactions receives each transaction when it has ended */
    Writer(
            Router router,
            String name,
            List<Topic> topics,
            Duration timeout,
            List<TransactionHistory.Transaction> transactions) {
        this.stage = router.stage();
        this.random = stage.random();
        this.router = router;
        this.name = name;
        this.topics = topics;
        this.timeout = timeout;
        this.transactions = transactions;
        this.producer = new TransactionalProducer(router, name, timeout);
    }

    @Override
    public void run() {
        int mishapOneIn = Draw.oneOf(random, List.of(3, 8));
        while (stage.running()) {
            transact(Draw.oneIn(random, mishapOneIn) ? Draw.oneOf(random, List.of(Ending.values())) : Ending.COMMIT);
            stage.think(Duration.ofMillis(1_500));
        }
        producer.close();
    }

    /** Returns whether the transaction was written completely, and then ended as the producer intended. */
    boolean transact(Ending ending) {
        if (!producer.begin()) {
            return false;
        }
        writes.clear();
        for (int left = Draw.between(random, 1, 3); left > 0 && !producer.incomplete(); left--) {
            write();
        }
        if (Draw.oneIn(random, 4)) {
            stage.pause(Draw.millis(random, 100, 1_000)); // gives the readers a chance to see an open transaction
        }
        boolean complete = !producer.incomplete();
        boolean doomed = complete && interfere(ending);
        long endingNs = stage.nanoTime();
        TransactionHistory.Outcome outcome = switch (ending) {
            case ABORT -> producer.abort();
            case ABANDON -> abandon();
            case COMMIT, FENCE, OPERATOR_ABORT, OVERDUE -> producer.commit();
        };
        require(
                !doomed || outcome != TransactionHistory.Outcome.COMMITTED,
                "%s committed %s after %s.",
                name,
                writes,
                ending);
        transactions.add(new TransactionHistory.Transaction(
                writes, doomed ? TransactionHistory.Outcome.ABORTED : outcome, endingNs));
        if (outcome == TransactionHistory.Outcome.UNKNOWN) {
            stage.reached("transaction: commit with unknown outcome");
        } else if (ending == Ending.OVERDUE && complete && outcome == TransactionHistory.Outcome.ABORTED) {
            stage.reached("transaction: timed out");
        }
        return complete && (outcome == TransactionHistory.Outcome.COMMITTED) == (ending == Ending.COMMIT);
    }

    private void write() {
        Topic topic = Draw.oneOf(random, topics);
        TopicPartition partition = topic.anyPartition(random);
        List<NewRecord> records = new ArrayList<>();
        for (int left = Draw.between(random, 1, 2); left > 0; left--) {
            String value = name + "." + values++;
            writes.add(new TransactionHistory.Write(partition, value));
            records.add(NewRecord.of(value));
        }
        producer.send(topic, partition.partition(), Batch.of(records));
    }

    /** Returns true if the transaction is now certain to be aborted. */
    private boolean interfere(Ending ending) {
        return switch (ending) {
            case COMMIT, ABORT, ABANDON -> false;
            case FENCE -> fence();
            case OPERATOR_ABORT -> abortAsOperator();
            case OVERDUE -> {
                stage.pause(timeout.plus(Draw.millis(random, 0, 1_000)));
                yield false; // a change of coordinator can extend the timeout
            }
        };
    }

    private boolean fence() {
        try (var successor = new TransactionalProducer(router, producer.id(), timeout)) {
            if (!successor.begin()) {
                return false;
            }
        }
        stage.reached("transaction: producer fenced");
        if (random.nextBoolean()) {
            write();
        }
        return true;
    }

    private boolean abortAsOperator() {
        AbortTransactionRequest request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(producer.id())
                .build();
        try {
            boolean aborted = router.atCoordinator(producer.id(), TransactionsGrpc.getAbortMethod(), request)
                    .getAborted();
            stage.note(producer + ": operator's abort -> " + aborted);
            if (aborted) {
                stage.reached("transaction: aborted by an operator");
            }
            return aborted;
        } catch (CallFailure e) {
            e.expect();
            return false;
        }
    }

    private TransactionHistory.Outcome abandon() {
        stage.note(producer + ": abandoned");
        producer.close();
        producer = new TransactionalProducer(router, name + "-" + values, timeout);
        return TransactionHistory.Outcome.ABORTED;
    }
}
