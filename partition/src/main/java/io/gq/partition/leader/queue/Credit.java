package io.gq.partition.leader.queue;

import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A waiting worker's capacity, which several partitions may draw on. After a successful {@link #reserve}, the leader calls {@link #drafted}
 * and then {@link #completed}, each once. All methods must be quick, and are called without locks.
 */
public interface Credit {

    /** Sets the capacity aside for one draft; returns null if there is none now. */
    @Nullable
    LeaseRequest reserve();

    /** Ends the reservation, of which the entry may lease up to {@code records}. */
    default void drafted(long records) {}

    /** Reports the committed leases, or why the entry failed. */
    void completed(List<Leased> leased, @Nullable Throwable failure);
}
