package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The leadership transfers of one group that have no result yet. Ratis completes a transfer when the former leader hears from the new one,
 * which a closed group never does. Thread-safe.
 */
final class Transfers {

    private final GroupId group;
    private final Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Transfers(GroupId group) {
        this.group = group;
    }

    /** Returns the same transfer, which fails if the group closes first. */
    CompletableFuture<Void> watch(CompletableFuture<Void> transfer) {
        pending.add(transfer);
        CompletableFuture<?> unused =
                transfer.whenComplete((done, failure) -> pending.removeIf(CompletableFuture::isDone));
        if (closed) {
            close();
        }
        return transfer;
    }

    void close() {
        closed = true;
        pending.forEach(transfer -> transfer.completeExceptionally(new BrokerException(
                ErrorCode.LEADER_NOT_AVAILABLE, "group " + group + " was closed during a leadership transfer")));
    }
}
