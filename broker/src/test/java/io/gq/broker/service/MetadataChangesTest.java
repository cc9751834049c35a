package io.gq.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.FailingLeader;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.CreateTopicCommand;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A client repeats a change that has already been made, at a broker whose metadata lags. */
final class MetadataChangesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final CompletableFuture<ClusterImage> latest = new CompletableFuture<>();

    @Test
    void shouldSucceedHoweverLateTheMetadataShowsTheChange() {
        CompletableFuture<ClusterImage> result = repeat(image -> latest.isDone());
        scheduler.advance(Duration.ofSeconds(5));
        latest.complete(ClusterImage.EMPTY);

        assertThat(result).isCompletedWithValue(ClusterImage.EMPTY);
    }

    @Test
    void shouldFailRetriablyIfTheMetadataCannotBeConfirmed() {
        latest.completeExceptionally(new BrokerException(ErrorCode.NO_QUORUM, "no leader"));

        assertThat(failureOf(repeat(image -> false))).isEqualTo(ErrorCode.NO_QUORUM);
    }

    @Test
    void shouldReportTheRejectionIfTheLatestMetadataLacksTheChange() {
        latest.complete(ClusterImage.EMPTY);

        assertThat(failureOf(repeat(image -> false))).isEqualTo(ErrorCode.TOPIC_EXISTS);
    }

    private CompletableFuture<ClusterImage> repeat(Predicate<ClusterImage> wanted) {
        MetadataChanges changes = new MetadataChanges(
                new FailingLeader(ErrorCode.TOPIC_EXISTS, ErrorCode.TOPIC_EXISTS).client(scheduler),
                new ImageHolder(ClusterImage.EMPTY, Runnable::run),
                () -> latest,
                new LeaderTable(),
                scheduler,
                TIMEOUT);
        ControllerCommand command = ControllerCommand.newBuilder()
                .setCreateTopic(CreateTopicCommand.getDefaultInstance())
                .build();
        return changes.propose(new Proposal(command, ClusterImage.EMPTY), ErrorCode.TOPIC_EXISTS, wanted);
    }

    private ErrorCode failureOf(CompletableFuture<?> result) {
        scheduler.advance(TIMEOUT);
        assertThat(result).isCompletedExceptionally();
        return result.handle((image, failure) ->
                        ErrorMapping.toBrokerException(failure).code())
                .join();
    }
}
