package io.gq.client.consumer;

import io.gq.core.service.Isolation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer behaves in a group.
 *
 * @param commitInterval how often what was finished is committed by itself; zero: never
 * @param instanceId of a static member, which keeps its partitions while it restarts; else empty
 * @param rack where the consumer is; empty: unknown
 * @param session after so long a silence of the whole process its partitions go to others
 * @param concurrency how many records are handled at a time
 * @param order which of them are not
 * @param progress the application must poll so often, or its partitions go to others; null: as seldom as it likes
 * @param startAgo where nothing was committed: from the first record that is no older; null: as {@link ConsumerConfig#start} says
 * @param isolation also applies outside a group
 */
record GroupConfig(
        Duration commitInterval,
        String instanceId,
        String rack,
        Duration session,
        int concurrency,
        HandlerOrder order,
        @Nullable Duration progress,
        @Nullable Duration startAgo,
        Isolation isolation) {

    static final GroupConfig DEFAULT = new GroupConfig(
            Duration.ofSeconds(1),
            "",
            "",
            Duration.ofSeconds(10),
            8,
            HandlerOrder.PARTITION,
            null,
            null,
            Isolation.READ_COMMITTED);

    GroupConfig {
        if (concurrency < 1) {
            throw new IllegalArgumentException("concurrency: " + concurrency + " (expected: >= 1)");
        }
        if (progress != null && progress.toMillis() < 100) {
            throw new IllegalArgumentException("progressLimit: " + progress + " (expected: >= 100 ms)");
        }
        if (startAgo != null && startAgo.isNegative()) {
            throw new IllegalArgumentException("start: " + startAgo + " ago (expected: >= 0)");
        }
    }
}
