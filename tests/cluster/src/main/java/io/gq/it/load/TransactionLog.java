package io.gq.it.load;

import io.gq.testing.history.TransactionHistory.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The transactions that producers have finished with, and when. Thread-safe. */
public final class TransactionLog {

    private final Map<Transaction, Long> finishedNs = new LinkedHashMap<>();

    public synchronized void add(Transaction transaction) {
        finishedNs.put(transaction, System.nanoTime());
    }

    public synchronized List<Transaction> all() {
        return List.copyOf(finishedNs.keySet());
    }

    /** Returns a time just after the producer learned the outcome. */
    public synchronized long finishedNs(Transaction transaction) {
        return Objects.requireNonNull(finishedNs.get(transaction));
    }
}
