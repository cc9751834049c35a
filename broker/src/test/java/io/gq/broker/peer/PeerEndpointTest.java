package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.ErrorCode;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerEndpointTest {

    @Test
    void shouldRespondToACallThatFailsUnexpectedly() {
        List<Object> responses = new ArrayList<>();
        StreamObserver<String> caller = new StreamObserver<>() {
            @Override
            public void onNext(String value) {
                responses.add(value);
            }

            @Override
            public void onError(Throwable failure) {
                responses.add(ErrorMapping.toBrokerException(failure).code());
            }

            @Override
            public void onCompleted() {
                responses.add("completed");
            }
        };

        PeerEndpoint.unary(caller, () -> {
            throw new IllegalStateException("not started");
        });

        assertThat(responses).containsExactly(ErrorCode.INTERNAL);
    }
}
