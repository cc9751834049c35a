package io.gq.partition.machine;

import io.gq.core.GroupId;
import io.gq.partition.log.LogListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the log tells, passed on. */
final class LogEvents implements LogListener {

    private static final Logger LOG = LoggerFactory.getLogger(LogEvents.class);

    private final GroupId group;
    private final Runnable follow;
    private final ReplicaListener listener;
    private final List<LongConsumer> highWatermarkListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable String damage;

    /** @param follow ends this replica's leadership: its log takes no more writes */
    LogEvents(GroupId group, Runnable follow, ReplicaListener listener) {
        this.group = group;
        this.follow = follow;
        this.listener = listener;
    }

    /** As {@link PartitionView#onHighWatermark}. */
    Runnable onHighWatermark(LongConsumer newListener) {
        highWatermarkListeners.add(newListener);
        return () -> highWatermarkListeners.remove(newListener);
    }

    /** Stored bytes that were found damaged, also while the log was being opened. */
    Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    @Override
    public void highWatermark(long offset) {
        for (LongConsumer l : highWatermarkListeners) {
            try {
                l.accept(offset);
            } catch (RuntimeException e) {
                LOG.error("high watermark listener failed group={}", group, e);
            }
        }
    }

    @Override
    public void failed(Exception cause) {
        follow.run();
        listener.storageFailed(cause);
    }

    @Override
    public void damaged(String what) {
        damage = what;
        listener.damaged(what);
    }
}
