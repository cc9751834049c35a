package io.gq.kafka;

import io.gq.core.service.MetadataStatus;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.RequestContext;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Lets a broker whose metadata is behind catch up before it lists something or reports it as absent. The other APIs need no check, because
 * clients respond to their errors for an unknown topic with a Metadata request.
 */
record MetadataCheck(Supplier<CompletableFuture<MetadataStatus>> confirm, Executor workers) {

    /** These list what the metadata holds, or select from it. */
    private static final Set<ApiKeys> LISTINGS = EnumSet.of(
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);

    /** These name their objects. */
    private static final Set<ApiKeys> LOOKUPS = EnumSet.of(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS);

    private static final Set<Errors> ABSENCES = EnumSet.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.RESOURCE_NOT_FOUND,
            Errors.GROUP_ID_NOT_FOUND,
            Errors.NO_REASSIGNMENT_IN_PROGRESS);

    ApiHandler<ApiMessage> guard(ApiKeys key, ApiHandler<ApiMessage> handler) {
        if (key != ApiKeys.METADATA && !LISTINGS.contains(key) && !LOOKUPS.contains(key)) {
            return handler;
        }
        return (context, request) -> key == ApiKeys.METADATA && !listsTopics(context, request)
                ? confirmIfAbsent(handler, context, request)
                : confirm.get()
                        .thenComposeAsync(
                                status -> status.confirmed()
                                        ? run(handler, context, request)
                                        : runUnconfirmed(key, handler, context, request, status),
                                workers);
    }

    /** A dry run never reaches the controller, without which the real request would fail. */
    ApiHandler<ApiMessage> confirmed(ApiHandler<ApiMessage> dryRun) {
        return (context, request) -> confirm.get()
                .thenComposeAsync(
                        status -> {
                            if (!status.confirmed()) {
                                throw unconfirmed();
                            }
                            return run(dryRun, context, request);
                        },
                        workers);
    }

    /** Admin clients take every error code of these APIs as final, but repeat a request at another broker after a disconnect. */
    private static CompletableFuture<ApiMessage> runUnconfirmed(
            ApiKeys key,
            ApiHandler<ApiMessage> handler,
            RequestContext context,
            ApiMessage request,
            MetadataStatus status) {
        // Several producers and consumers request all topics when they start.
        boolean needed = key == ApiKeys.METADATA && status == MetadataStatus.LAST_KNOWN;
        if (!needed && (LISTINGS.contains(key) || listsTopics(context, request))) {
            throw unconfirmed();
        }
        return run(handler, context, request).thenApply(response -> {
            if (reportsAbsence(key, context.version(), response)) {
                throw unconfirmed();
            }
            return response;
        });
    }

    private static CloseConnectionException unconfirmed() {
        return new CloseConnectionException("the controller has not confirmed this broker's metadata");
    }

    /** Only the response classes know where each API keeps its error codes. */
    private static boolean reportsAbsence(ApiKeys key, short version, ApiMessage response) {
        return AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response, version), version)
                .errorCounts()
                .keySet()
                .stream()
                .anyMatch(ABSENCES::contains);
    }

    /** Runs the request again, because the metadata may have changed before the confirmation as well as during it. */
    private CompletableFuture<ApiMessage> confirmIfAbsent(
            ApiHandler<ApiMessage> handler, RequestContext context, ApiMessage request) {
        return run(handler, context, request).thenCompose(response -> {
            List<MetadataResponseTopic> absent = absentTopics(response);
            if (absent.isEmpty()) {
                return CompletableFuture.completedFuture(response);
            }
            return confirm.get()
                    .thenComposeAsync(
                            status -> {
                                if (status.confirmed()) {
                                    return run(handler, context, request);
                                }
                                absent.forEach(topic -> topic.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));
                                return CompletableFuture.completedFuture(response);
                            },
                            workers);
        });
    }

    private static CompletableFuture<ApiMessage> run(
            ApiHandler<ApiMessage> handler, RequestContext context, ApiMessage request) {
        return handler.handle(context, request).thenApply(response -> response);
    }

    private static boolean listsTopics(RequestContext context, ApiMessage request) {
        if (request instanceof MetadataRequestData metadata) {
            return metadata.topics() == null || (metadata.topics().isEmpty() && context.version() == 0);
        }
        return request instanceof DescribeTopicPartitionsRequestData describe
                && describe.topics().isEmpty();
    }

    private static List<MetadataResponseTopic> absentTopics(ApiMessage response) {
        return ((MetadataResponseData) response)
                .topics().stream()
                        .filter(topic -> ABSENCES.contains(Errors.forCode(topic.errorCode())))
                        .toList();
    }
}
