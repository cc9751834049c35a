package io.gq.client.producer;

import io.gq.client.GqException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What a transactional producer shares with its senders. Thread-safe. */
final class TransactionState {

    private final String transactionalId;
    private final AtomicReference<@Nullable GqException> failure = new AtomicReference<>();

    TransactionState(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    String transactionalId() {
        return transactionalId;
    }

    void begin() {
        failure.set(null);
    }

    /** Records that a part of the transaction may be missing, so that it cannot be committed. Keeps the first reason. */
    void failed(GqException reason) {
        failure.compareAndSet(null, reason);
    }

    @Nullable
    GqException failure() {
        return failure.get();
    }
}
