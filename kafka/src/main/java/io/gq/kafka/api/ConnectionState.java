package io.gq.kafka.api;

import io.gq.core.service.ByteBudget;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What handlers keep for the lifetime of one connection. Thread-safe. */
public final class ConnectionState {
    private final Map<Class<?>, Object> attachments = new ConcurrentHashMap<>();
    private volatile @Nullable ByteBudget exhausted;

    /** Returns the connection's instance of a type, creating it on first use. */
    public <T> T attachment(Class<T> type, Supplier<T> create) {
        return type.cast(attachments.computeIfAbsent(type, unused -> create.get()));
    }

    /** Holds back the connection's next Produce request while the budget has no room. */
    public void pauseFor(ByteBudget budget) {
        exhausted = budget;
    }

    /** Returns the budget that the next Produce request has to wait for. */
    public Optional<ByteBudget> pausedFor() {
        return Optional.ofNullable(exhausted).filter(budget -> !budget.hasRoom());
    }
}
