package io.gq.client.internal;

import com.google.protobuf.ByteString;
import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicPartition;
import io.gq.core.service.Identity;
import io.gq.core.service.Identity.Kind;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.ListNamedSchedulesRequest;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListTransactionsRequest;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.ScheduledRecord;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.TransactionInfo;
import io.gq.proto.v1.TransactionsGrpc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * An object that a call names, and how to find out which object has that name now.
 *
 * @param lookup returns its id; blocks for up to the timeout
 */
public record NamedObject(Kind kind, String name, BiFunction<ClientRuntime, Duration, Optional<?>> lookup) {

    /** Makes a description skip the replicas. */
    private static final int NO_PARTITION = -1;

    /** Differs from the id of every transaction, so that one that starts later is not taken for the one that was meant. */
    private static final String NO_TRANSACTION = "none";

    public static NamedObject topic(String name) {
        return new NamedObject(Kind.TOPIC, name, (runtime, timeout) -> {
            DescribeTopicRequest request = DescribeTopicRequest.newBuilder()
                    .setName(name)
                    .addPartitions(NO_PARTITION)
                    .build();
            return Optional.of(uuid(runtime.metadata()
                    .anyBroker()
                    .await(AdminGrpc.getDescribeTopicMethod(), request, timeout)
                    .getTopic()
                    .getId()));
        });
    }

    public static NamedObject queue(String name) {
        return new NamedObject(
                Kind.QUEUE,
                name,
                (runtime, timeout) ->
                        new QueueCalls(runtime).lookup(name, timeout).map(queue -> uuid(queue.getQueueId())));
    }

    public static NamedObject route(String name) {
        return new NamedObject(
                Kind.ROUTE,
                name,
                (runtime, timeout) -> runtime
                        .metadata()
                        .anyBroker()
                        .await(
                                RoutesGrpc.getListMethod(),
                                ListRoutesRequest.newBuilder().setName(name).build(),
                                timeout)
                        .getRoutesList()
                        .stream()
                        .findFirst()
                        .map(report -> report.getRoute().getRouteId()));
    }

    public static NamedObject group(String name) {
        return new NamedObject(
                Kind.GROUP,
                name,
                (runtime, timeout) -> Optional.of(Identity.ofGroup(
                                name,
                                Futures.join(new GroupCalls(runtime, name).describe(timeout), "describe group " + name)
                                        .getOffsetsList()
                                        .stream()
                                        .map(at -> new Identity.GroupPosition(
                                                uuid(at.getTopicId()), at.getPartition(), at.getOffset())))
                        .id()));
    }

    public static NamedObject schedule(String topic, String name) {
        return new NamedObject(
                Kind.SCHEDULE,
                Identity.scheduleName(topic, name),
                (runtime, timeout) -> new ScheduleCalls(runtime, timeout)
                                .named(ListNamedSchedulesRequest.newBuilder()
                                        .setTopic(topic)
                                        .setFromName(name)
                                        .setRecordsMax(1)
                                        .build())
                                .getRecordsList()
                                .stream()
                                .filter(found -> found.getName().equals(name))
                                .findFirst()
                                .map(ScheduledRecord::getOffset));
    }

    /** Has no id if the caller cannot see the transactional id, because it may still have a transaction that the caller may abort. */
    public static NamedObject transaction(String id) {
        return new NamedObject(
                Kind.TRANSACTION,
                id,
                (runtime, timeout) -> listed(runtime, id, false, timeout)
                        .or(() -> listed(runtime, id, true, timeout))
                        .map(found -> found.getStartTimeMs() < 0
                                ? NO_TRANSACTION
                                : Identity.ofTransaction(
                                                id,
                                                found.getProducer().getProducerId(),
                                                found.getProducer().getProducerEpoch(),
                                                found.getStartTimeMs())
                                        .id()));
    }

    /** Asks only the id's own coordinator, so that an outage of another does not prevent an abort. */
    private static Optional<TransactionInfo> listed(
            ClientRuntime runtime, String id, boolean includeIdle, Duration timeout) {
        int shards = Futures.join(
                        runtime.metadata().topic(CoordinatorTopic.NAME, timeout), "metadata of the coordinators")
                .partitions()
                .size();
        return new LeaderCalls(runtime, CoordinatorTopic.NAME, timeout)
                        .repeatable(
                                CoordinatorTopic.shardOf(id, shards),
                                TransactionsGrpc.getListMethod(),
                                ListTransactionsRequest.newBuilder()
                                        .setIncludeIdle(includeIdle)
                                        .addShards(CoordinatorTopic.shardOf(id, shards))
                                        .build())
                        .getTransactionsList()
                        .stream()
                        .filter(found -> found.getTransactionalId().equals(id))
                        .findFirst();
    }

    public static NamedObject transaction(TopicPartition partition, long producerId) {
        return new NamedObject(
                Kind.PARTITION_TRANSACTION, Identity.transactionName(partition, producerId), (runtime, timeout) -> {
                    ListPartitionTransactionsRequest request = ListPartitionTransactionsRequest.newBuilder()
                            .setTopic(TopicRef.newBuilder().setName(partition.topic()))
                            .setPartition(partition.partition())
                            .build();
                    return new LeaderCalls(runtime, partition.topic(), timeout)
                                    .repeatable(
                                            partition.partition(), TransactionsGrpc.getListInPartitionMethod(), request)
                                    .getTransactionsList()
                                    .stream()
                                    .filter(open -> open.getProducerId() == producerId)
                                    .findFirst()
                                    .map(open -> Long.toString(open.getStartOffset()))
                                    .or(() -> Optional.of(NO_TRANSACTION));
                });
    }

    private static UUID uuid(ByteString id) {
        ByteBuffer bytes = id.asReadOnlyByteBuffer();
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
