package io.gq.kafka;

import io.gq.core.service.MetadataStatus;
import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.RequestContext;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lets a broker whose metadata is behind catch up before it lists something or reports it as absent. The other APIs need no check, because
 * clients respond to their errors for an unknown topic with a Metadata request.
 */
record MetadataCheck(Supplier<CompletableFuture<MetadataStatus>> confirm, Executor workers) {

    private static final Set<ApiKeys> ADMINISTRATIVE = EnumSet.of(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS);

    ApiHandler<ApiMessage> guard(ApiKeys key, ApiHandler<ApiMessage> handler) {
        if (key == ApiKeys.METADATA) {
            return (context, request) -> listsTopics(context, request)
                    ? confirmFirst(handler, context, request)
                    : confirmIfAbsent(handler, context, request);
        }
        return ADMINISTRATIVE.contains(key) ? (context, request) -> confirmFirst(handler, context, request) : handler;
    }

    private CompletableFuture<ApiMessage> confirmFirst(
            ApiHandler<ApiMessage> handler, RequestContext context, ApiMessage request) {
        return confirm.get()
                .thenComposeAsync(
                        status -> {
                            if (status == MetadataStatus.REPLAYING && listsTopics(context, request)) {
                                // These responses have no error for the list as a whole.
                                throw new CloseConnectionException("this broker has not reached the controller yet");
                            }
                            return run(handler, context, request);
                        },
                        workers);
    }

    private CompletableFuture<ApiMessage> confirmIfAbsent(
            ApiHandler<ApiMessage> handler, RequestContext context, ApiMessage request) {
        return run(handler, context, request)
                .thenCompose(response -> !lacksTopic(response)
                        ? CompletableFuture.completedFuture(response)
                        : confirm.get()
                                .thenComposeAsync(
                                        status -> status == MetadataStatus.CAUGHT_UP
                                                ? run(handler, context, request)
                                                : CompletableFuture.completedFuture(response),
                                        workers));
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

    private static boolean lacksTopic(ApiMessage response) {
        return response instanceof MetadataResponseData metadata
                && metadata.topics().stream()
                        .map(topic -> Errors.forCode(topic.errorCode()))
                        .anyMatch(error ->
                                error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.UNKNOWN_TOPIC_ID);
    }
}
