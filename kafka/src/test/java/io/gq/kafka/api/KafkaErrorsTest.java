package io.gq.kafka.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KafkaErrorsTest {
    @ParameterizedTest
    @EnumSource
    void shouldKeepTransientFailuresRetriableAndUnknownOutcomesUnknown(ErrorCode code) {
        Throwable failure = new CompletionException(new BrokerException(code, ""));
        boolean unknown = code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME;

        assertThat(KafkaErrors.ofPartition(failure) == Errors.REQUEST_TIMED_OUT).isEqualTo(unknown);
        if (unknown || code.retriable()) {
            assertThat(KafkaErrors.ofRead(failure)).isIn(Errors.NOT_LEADER_OR_FOLLOWER, Errors.KAFKA_STORAGE_ERROR);
            assertThat(KafkaErrors.ofCoordinator(failure))
                    .isIn(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(KafkaErrors.of(failure).exception()).isInstanceOf(RetriableException.class);
        }
    }
}
