package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.LoadCalls;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.DeleteRecordsRequest;
import io.gq.proto.v1.DeleteRecordsResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Deletes the oldest records of partitions; obtained from {@link Admin#deletions()}. It needs the permission to delete the topic, and
 * brokers of version 0.4.0. This class is thread-safe, and its calls are safe to retry.
 */
public final class Deletions {

    /**
     * The offsets to delete from one partition. It does not apply to a topic that is later created with the same name.
     *
     * @param endOffset the first offset to keep; equal to {@code startOffset} if there is nothing to delete
     */
    public record Plan(TopicPartition partition, UUID topicId, long startOffset, long endOffset) {}

    private final ClientRuntime runtime;
    private final Duration timeout;

    Deletions(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /**
     * Checks a deletion, and changes nothing.
     *
     * @param beforeOffset the first offset to keep; empty for the partition's present end
     * @throws GqException OFFSET_OUT_OF_RANGE beyond the end, or RECORDS_IN_USE if a queue, route, open transaction, delayed record or half
     *     message needs one of the records
     */
    public Plan plan(TopicPartition partition, OptionalLong beforeOffset) {
        DeleteRecordsRequest.Builder request = DeleteRecordsRequest.newBuilder().setValidateOnly(true);
        beforeOffset.ifPresent(request::setBeforeOffset);
        DeleteRecordsResponse response = send(partition, request);
        ByteBuffer id = response.getTopicId().asReadOnlyByteBuffer();
        return new Plan(
                partition, new UUID(id.getLong(), id.getLong()), response.getStartOffset(), response.getEndOffset());
    }

    /** Deletes the records on all replicas. It fails like {@link #plan}, and then deletes nothing. */
    public void delete(Plan plan) {
        var unused = send(
                plan.partition(),
                DeleteRecordsRequest.newBuilder()
                        .setTopicId(LoadCalls.bytes(plan.topicId()))
                        .setBeforeOffset(plan.endOffset()));
    }

    private DeleteRecordsResponse send(TopicPartition partition, DeleteRecordsRequest.Builder request) {
        return new LeaderCalls(runtime, partition.topic(), timeout)
                .repeatable(
                        partition.partition(),
                        AdminGrpc.getDeleteRecordsMethod(),
                        request.setTopic(partition.topic())
                                .setPartition(partition.partition())
                                .build());
    }
}
