package io.gq.partition.leader.route;

import io.gq.core.TopicPartition;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.route.RouteVersion;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A batch of routed records for one target partition. The sender guarantees that the partition already has all its records below
 * {@code fromOffset}, and that the batch contains all its records from there to the mark.
 *
 * @param fromOffset the source offset of the first record
 * @param mark the partition's mark once the batch is appended
 * @param batch without a producer id; owned by the receiver
 */
public record Forward(TopicPartition target, long fromOffset, RouteMark mark, ByteBuffer batch) {
    /** @param mark committed; above the batch's {@code fromOffset} if the batch was not appended */
    public record Result(boolean appended, long mark) {}

    /** Delivers a batch to the leader of its target partition. The result must complete within a timeout. */
    public interface Sender {
        /** @param version the one that planned the batch */
        CompletableFuture<Result> send(Forward forward, RouteVersion version);
    }
}
