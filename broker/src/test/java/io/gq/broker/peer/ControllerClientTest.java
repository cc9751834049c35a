package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.metadata.PeerTable;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.ControllerReply;
import io.gq.proto.v1.DeleteTopicCommand;
import io.gq.testing.ManualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ControllerClientTest {

    private static final NodeId SELF = new NodeId(1);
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
        FailingLeader leader = new FailingLeader(first, later);
        LongSupplier nanoClock = () -> scheduler.clock().millis() * 1_000_000;
        PeerClients peers =
                new PeerClients(new PeerTable(), nanoClock, NettyConnector.forCalls(Runnable::run, Optional.empty()));
        ControllerCommand command = ControllerCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.getDefaultInstance())
                .build();
        CompletableFuture<ControllerReply> reply = new ControllerClient(
                        SELF, () -> Optional.of(leader), () -> List.of(SELF), peers, scheduler, nanoClock)
                .propose(command, TIMEOUT);
        scheduler.advance(TIMEOUT);
        assertThat(reply).isCompletedExceptionally();
        return reply.handle((done, failure) -> ErrorMapping.toBrokerException(failure))
                .join();
    }

    private static final class FailingLeader implements ReplicatedGroup {

        private final ErrorCode later;
        private ErrorCode next;

        FailingLeader(ErrorCode first, ErrorCode later) {
            this.next = first;
            this.later = later;
        }

        @Override
        public GroupId id() {
            return new GroupId(new UUID(1, 1));
        }

        @Override
        public Leadership leadership() {
            return new Leadership(Leadership.Role.LEADER, 1, Optional.of(SELF), true);
        }

        @Override
        public CompletableFuture<Outcome> propose(ByteBuffer command, @Nullable ByteBuffer payload) {
            ErrorCode code = next;
            next = later;
            return CompletableFuture.failedFuture(new BrokerException(code, code.name()));
        }

        @Override
        public CompletableFuture<Void> readBarrier(Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> transferLeadership(NodeId to, Duration timeout) {
            throw new UnsupportedOperationException();
        }
    }
}
