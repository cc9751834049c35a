package io.gq.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.kafka.api.ApiHandler;
import io.gq.kafka.api.ApiRegistry;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class ValidateOnlyTest {

    private final List<String> served = new ArrayList<>();
    private final ApiRegistry dryRuns = new ApiRegistry();

    @Test
    void shouldKeepADryRunFromARealHandlerThatIgnoresTheField() {
        dryRuns.add(CreateTopicsRequestData.class, 2, 7, careless("dry"));
        ApiHandler<ApiMessage> handler = new ValidateOnly(dryRuns).divert(ApiKeys.CREATE_TOPICS, careless("real"));

        handler.handle(null, new CreateTopicsRequestData().setValidateOnly(true))
                .join();
        handler.handle(null, new CreateTopicsRequestData()).join();

        assertThat(served).containsExactly("dry", "real");
    }

    @Test
    void shouldRequireAHandlerForDryRunsExactlyIfTheApiHasTheField() {
        ValidateOnly none = new ValidateOnly(dryRuns);
        ApiHandler<ApiMessage> real = careless("real");

        assertThat(none.divert(ApiKeys.PRODUCE, real)).isSameAs(real);
        assertThatThrownBy(() -> none.divert(ApiKeys.UPDATE_FEATURES, real)).hasMessageContaining("UpdateFeatures");
    }

    private <Q extends ApiMessage> ApiHandler<Q> careless(String name) {
        return (context, request) -> {
            served.add(name);
            return completedFuture(new CreateTopicsResponseData());
        };
    }
}
