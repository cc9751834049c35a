package io.gq.kafka.api;

import io.gq.core.activity.ClientConnection;
import io.gq.core.service.ByteBudget;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What handlers keep for the lifetime of one connection. Thread-safe. */
public final class ConnectionState {
    private final Map<Class<?>, Object> attachments = new ConcurrentHashMap<>();
    private final ClientConnection client;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile @Nullable ByteBudget congested;
    private volatile int fetchBytesMax = Integer.MAX_VALUE;
    private volatile boolean namedRack;
    private volatile @Nullable String closeReason;

    public ConnectionState(ClientConnection client) {
        this.client = client;
    }

    public ClientConnection client() {
        return client;
    }

    /** Returns the connection's instance of a type, creating it on first use. */
    public <T> T attachment(Class<T> type, Supplier<T> create) {
        return type.cast(attachments.computeIfAbsent(type, unused -> create.get()));
    }

    /** Runs the action when the connection has closed, or immediately if it has. A request may still be in progress then. */
    public void whenClosed(Runnable action) {
        var unused = closed.thenRun(action);
    }

    public void closed() {
        client.close();
        closed.complete(null);
    }

    /** Returns how many bytes the client's quota allows the current fetch. If it is 0, the response must have no records. */
    public int fetchBytesMax() {
        return fetchBytesMax;
    }

    public void limitFetch(int bytes) {
        fetchBytesMax = bytes;
    }

    /** Returns whether a fetch has named the client's rack, so that it may read from this broker as a follower. */
    public boolean hasNamedRack() {
        return namedRack;
    }

    public void namedRack() {
        namedRack = true;
    }

    /** Closes the connection once the current request has its response. No later request is started. */
    public void closeAfterResponse(String reason) {
        closeReason = reason;
    }

    public Optional<String> closeReason() {
        return Optional.ofNullable(closeReason);
    }

    /** Notes the budget of a partition that the connection has written to. */
    public void wroteTo(ByteBudget partition) {
        if (isHalfFull(partition)) {
            congested = partition;
        }
    }

    /**
     * Returns whether Produce requests may overlap. They stop well before the partition rejects batches, because a rejection loses records
     * with acks=0 and reorders them without idempotence.
     */
    public boolean mayPipeline() {
        ByteBudget partition = congested;
        return partition == null || !isHalfFull(partition);
    }

    private static boolean isHalfFull(ByteBudget budget) {
        return budget.used() >= budget.limit() / 2;
    }

    /** Returns the budget that the next Produce request has to wait for. */
    public Optional<ByteBudget> pausedFor() {
        return Optional.ofNullable(congested).filter(budget -> !budget.hasRoom());
    }
}
