package io.gq.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.BufferLoan;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.RequestContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class MetadataCheckTest {

    private static final MetadataRequestData NAMED =
            new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("orders")));
    private static final MetadataRequestData ALL = new MetadataRequestData().setTopics(null);

    private final CompletableFuture<MetadataStatus> confirmation = new CompletableFuture<>();
    private Errors error = Errors.UNKNOWN_TOPIC_OR_PARTITION;

    @Test
    void shouldNotWaitIfTheTopicIsKnown() {
        error = Errors.NONE;

        assertThat(metadata(NAMED)).isCompletedWithValue(Errors.NONE);
    }

    @Test
    void shouldRespondWithWhatTheBrokerHasOnceItHasCaughtUp() {
        var named = metadata(NAMED);
        var all = metadata(ALL);

        error = Errors.NONE;
        confirmation.complete(MetadataStatus.CAUGHT_UP);

        assertThat(named).isCompletedWithValue(Errors.NONE);
        assertThat(all).isCompletedWithValue(Errors.NONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLAYING", "CUT_OFF"})
    void shouldSendAClientThatListsTopicsToAnotherBroker(MetadataStatus status) {
        error = Errors.NONE;
        confirmation.complete(status);

        assertDisconnects(metadata(ALL));
    }

    @Test
    void shouldLetClientsStartWhileTheControllerIsDown() {
        error = Errors.NONE;
        confirmation.complete(MetadataStatus.LAST_KNOWN);

        assertThat(metadata(ALL)).isCompletedWithValue(Errors.NONE);
        assertThat(describeConfigs()).isCompleted();
    }

    @Test
    void shouldReportNothingAsAbsentWithoutAConfirmation() {
        confirmation.complete(MetadataStatus.LAST_KNOWN);

        assertThat(metadata(NAMED)).isCompletedWithValue(Errors.LEADER_NOT_AVAILABLE);
        assertDisconnects(describeConfigs());
        assertDisconnects(call(ApiKeys.DESCRIBE_ACLS, new DescribeAclsRequestData(), DescribeAclsResponseData::new));
        assertDisconnects(call(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                new DescribeTopicPartitionsRequestData(),
                DescribeTopicPartitionsResponseData::new));
    }

    @Test
    void shouldReportAConfirmedAbsence() {
        confirmation.complete(MetadataStatus.CURRENT);

        assertThat(metadata(NAMED)).isCompletedWithValue(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(describeConfigs()).isCompleted();
    }

    private static void assertDisconnects(CompletableFuture<?> response) {
        assertThat(response)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(CloseConnectionException.class);
    }

    private CompletableFuture<? extends ApiMessage> describeConfigs() {
        return call(
                ApiKeys.DESCRIBE_CONFIGS,
                new DescribeConfigsRequestData(),
                () -> new DescribeConfigsResponseData()
                        .setResults(List.of(new DescribeConfigsResult().setErrorCode(error.code()))));
    }

    private CompletableFuture<? extends ApiMessage> call(
            ApiKeys key, ApiMessage request, Supplier<ApiMessage> response) {
        RequestContext context = new RequestContext(
                Principal.ANONYMOUS,
                "",
                key.latestVersion(),
                "",
                "",
                new CompletableFuture<>(),
                null,
                new BufferLoan(),
                false);
        return new MetadataCheck(() -> confirmation, Runnable::run)
                .guard(key, (ignored, same) -> completedFuture(response.get()))
                .handle(context, request);
    }

    private CompletableFuture<Errors> metadata(MetadataRequestData request) {
        return call(ApiKeys.METADATA, request, () -> {
                    MetadataResponseData response = new MetadataResponseData();
                    response.topics()
                            .add(new MetadataResponseTopic().setName("orders").setErrorCode(error.code()));
                    return response;
                })
                .thenApply(response -> Errors.forCode(((MetadataResponseData) response)
                        .topics()
                        .find("orders")
                        .errorCode()));
    }
}
