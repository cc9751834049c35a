package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.ControllerReply;
import io.gq.proto.v1.DeleteTopicCommand;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ControllerClientTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ManualScheduler scheduler = new ManualScheduler();

    @Test
    void shouldReportAnUnknownOutcomeWhenTheRetryOfALostProposalIsRejected() {
        BrokerException failure = propose(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.UNKNOWN_QUEUE);

        assertThat(failure.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(failure).hasMessageContaining("UNKNOWN_QUEUE");
    }

    @Test
    void shouldReportAnUnknownOutcomeWhenTheQuorumIsLostAfterAProposal() {
        BrokerException failure = propose(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.LEADER_NOT_AVAILABLE);

        assertThat(failure.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(failure).hasMessageContaining("a majority of the controllers");
    }

    @Test
    void shouldReportTheRejectionWhenNoAttemptHadAnEffect() {
        assertThat(propose(ErrorCode.NOT_LEADER, ErrorCode.UNKNOWN_QUEUE).code())
                .isEqualTo(ErrorCode.UNKNOWN_QUEUE);
        assertThat(propose(ErrorCode.NOT_LEADER, ErrorCode.LEADER_NOT_AVAILABLE).code())
                .isEqualTo(ErrorCode.NO_QUORUM);
    }

    private BrokerException propose(ErrorCode first, ErrorCode later) {
        ControllerCommand command = ControllerCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.getDefaultInstance())
                .build();
        CompletableFuture<ControllerReply> reply =
                new FailingLeader(first, later).client(scheduler).propose(command, TIMEOUT);
        scheduler.advance(TIMEOUT);
        assertThat(reply).isCompletedExceptionally();
        return reply.handle((done, failure) -> ErrorMapping.toBrokerException(failure))
                .join();
    }
}
