package io.gq.client.internal;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.security.QuotaEntity;
import io.gq.core.service.Identity;
import io.gq.core.service.Identity.Kind;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.ListIssuersRequest;
import io.gq.proto.v1.ListIssuersResponse;
import io.gq.proto.v1.ListNamedSchedulesRequest;
import io.gq.proto.v1.ListPartitionTransactionsRequest;
import io.gq.proto.v1.ListQuotasRequest;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.ListTenantsRequest;
import io.gq.proto.v1.ListUsersRequest;
import io.gq.proto.v1.ListUsersResponse;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.ScheduledRecord;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.TopicRef;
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

    /** Has no id if a broker before 0.5.0 does not list it, because it may still have a transaction that the caller may abort. */
    public static NamedObject transaction(String id) {
        return new NamedObject(Kind.TRANSACTION, id, (runtime, timeout) -> {
            try {
                return TransactionLookup.find(runtime, id, timeout)
                        .map(found -> found.getStartTimeMs() < 0
                                ? Identity.NONE
                                : Identity.ofTransaction(
                                                id,
                                                found.getProducer().getProducerId(),
                                                found.getProducer().getProducerEpoch(),
                                                found.getStartTimeMs())
                                        .id());
            } catch (GqException e) {
                if (e.code() != ErrorCode.UNKNOWN_TRANSACTIONAL_ID) {
                    throw e;
                }
                return Optional.of(Identity.NONE);
            }
        });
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
                                    .or(() -> Optional.of(Identity.NONE));
                });
    }

    public static NamedObject user(String name) {
        return new NamedObject(
                Kind.USER,
                name,
                (runtime, timeout) -> runtime
                        .metadata()
                        .anyBroker()
                        .await(
                                SecurityGrpc.getListUsersMethod(),
                                ListUsersRequest.newBuilder().setName(name).build(),
                                timeout)
                        .getUsersList()
                        .stream()
                        .filter(found -> found.getUser().getName().equals(name)
                                && !found.getId().isEmpty())
                        .findFirst()
                        .map(ListUsersResponse.Entry::getId));
    }

    public static NamedObject tenant(String name) {
        return new NamedObject(
                Kind.TENANT,
                name,
                (runtime, timeout) -> Optional.ofNullable(runtime.metadata()
                        .anyBroker()
                        .await(SecurityGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance(), timeout)
                        .getIdsMap()
                        .get(name)));
    }

    public static NamedObject issuer(String alias) {
        return new NamedObject(Kind.ISSUER, alias, (runtime, timeout) -> {
            ListIssuersResponse all = runtime.metadata()
                    .anyBroker()
                    .await(IssuersGrpc.getListMethod(), ListIssuersRequest.getDefaultInstance(), timeout);
            // A broker before 0.5.0 lists issuers without their ids.
            return all.getIdsCount() < all.getIssuersCount()
                    ? Optional.empty()
                    : Optional.of(all.getIdsOrDefault(alias, Identity.NONE));
        });
    }

    public static NamedObject quota(QuotaEntity entity) {
        return new NamedObject(
                Kind.QUOTA,
                Identity.quotaName(entity),
                (runtime, timeout) -> Optional.of(runtime
                        .metadata()
                        .anyBroker()
                        .await(SecurityGrpc.getListQuotasMethod(), ListQuotasRequest.getDefaultInstance(), timeout)
                        .getQuotasList()
                        .stream()
                        .map(SecurityCodec::quota)
                        .filter(found -> found.entity().equals(entity))
                        .findFirst()
                        .map(found -> Identity.ofQuota(found).id())
                        .orElse(Identity.NONE)));
    }

    static UUID uuid(ByteString id) {
        ByteBuffer bytes = id.asReadOnlyByteBuffer();
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
