package io.gq.broker.groups;

import io.gq.broker.host.LeaderDuty;
import io.gq.controller.image.ClusterImage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes a shard the coordinator of its groups and transactions for one term, and drives their timeouts. */
final class ShardDuty implements LeaderDuty {

    private static final long TICK_MS = 200;
    private static final long REVIEW_MS = 60_000;

    private final Supplier<@Nullable Shard> shards;
    private final long term;
    private final Consumer<Shard> onResign;
    private @Nullable Shard shard;
    private long reviewDueMs;

    /** @param shards supplies the replica's shard, which is replaced if it has missed records */
    ShardDuty(Supplier<@Nullable Shard> shards, long term, Consumer<Shard> onResign) {
        this.shards = shards;
        this.term = term;
        this.onResign = onResign;
    }

    @Override
    public void onImage(ClusterImage image) {
        reviewDueMs = 0;
    }

    @Override
    public boolean followsOtherTopics() {
        return true;
    }

    @Override
    public long run(long nowMs) {
        shard = shards.get();
        if (shard != null) {
            shard.lead(term);
            if (nowMs >= reviewDueMs) {
                reviewDueMs = nowMs + REVIEW_MS;
                shard.coordinator().review();
            }
        }
        return LeaderDuty.nextTick(nowMs, TICK_MS);
    }

    @Override
    public void close() {
        if (shard != null) {
            onResign.accept(shard);
            shard.follow();
        }
    }
}
