package io.gq.broker.loads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.ValidateLoadRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoadValidationTest {

    private static final RouteRecord BAD_ROUTE =
            RouteRecord.newBuilder().setRouteId("no uuid").build();

    @Test
    void shouldRejectReplicasThatAreNotDistinctNodeIds() {
        LoadValidation.checkWellFormed(earlier("t", List.of(1, 2)).build());

        for (List<Integer> replicas : List.of(List.<Integer>of(), List.of(0), List.of(1, 1))) {
            assertThatThrownBy(() -> LoadValidation.checkWellFormed(
                            earlier("t", replicas).build()))
                    .hasMessage("replicas: " + replicas + " (expected: distinct node ids)");
        }
    }

    @Test
    void shouldRejectTheWholeRequestForAMalformedNameOrRoute() {
        ValidateLoadRequest.Builder earlierRoute = earlier("t", List.of(1));
        earlierRoute.getEarlierBuilder(0).addRoutes(BAD_ROUTE);
        ValidateLoadRequest.Builder plannedRoute = ValidateLoadRequest.newBuilder();
        plannedRoute.addTopicsBuilder().setName("t").getRestoredBuilder().addRoutes(BAD_ROUTE);

        assertRejected(earlier("a b", List.of(1)), ErrorCode.INVALID_TOPIC);
        assertRejected(earlierRoute, ErrorCode.INVALID_REQUEST);
        assertRejected(plannedRoute, ErrorCode.INVALID_REQUEST);
    }

    private static ValidateLoadRequest.Builder earlier(String topic, List<Integer> replicas) {
        ValidateLoadRequest.Builder request = ValidateLoadRequest.newBuilder();
        request.addEarlierBuilder().setName(topic).addPartitionsBuilder().addAllReplicas(replicas);
        return request;
    }

    private static void assertRejected(ValidateLoadRequest.Builder request, ErrorCode code) {
        assertThatThrownBy(() -> LoadValidation.checkWellFormed(request.build()))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
