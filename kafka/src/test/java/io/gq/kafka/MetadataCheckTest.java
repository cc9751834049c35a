package io.gq.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.MetadataStatus;
import io.gq.kafka.api.CloseConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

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

    @Test
    void shouldSendAClientThatListsTopicsAwayFromAReplayingBroker() {
        confirmation.complete(MetadataStatus.REPLAYING);

        assertThat(metadata(ALL))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(CloseConnectionException.class);
    }

    private CompletableFuture<Errors> metadata(MetadataRequestData request) {
        return new MetadataCheck(() -> confirmation, Runnable::run)
                .guard(ApiKeys.METADATA, (context, same) -> {
                    MetadataResponseData response = new MetadataResponseData();
                    response.topics()
                            .add(new MetadataResponseTopic().setName("orders").setErrorCode(error.code()));
                    return completedFuture(response);
                })
                .handle(null, request)
                .thenApply(response -> Errors.forCode(((MetadataResponseData) response)
                        .topics()
                        .find("orders")
                        .errorCode()));
    }
}
