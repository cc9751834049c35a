package io.gq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.proto.v1.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaSurveyTest {

    private static final int REPLICAS = 20_000;
    private static final ReplicaStatus STATUS = ReplicaStatus.getDefaultInstance();

    private final Deque<CompletableFuture<ReplicaStatus>> calls = new ArrayDeque<>();
    private boolean failsImmediately;
    private long nowNanos;

    private final ReplicaSurvey survey = new ReplicaSurvey(
            group -> {
                if (failsImmediately) {
                    return CompletableFuture.failedFuture(new BrokerException(ErrorCode.UNKNOWN_BROKER, "No address."));
                }
                calls.add(new CompletableFuture<>());
                return calls.getLast();
            },
            () -> nowNanos);

    private final List<CompletableFuture<ReplicaStatus>> statuses = IntStream.range(0, REPLICAS)
            .mapToObj(replica -> survey.add(GroupId.parse(new UUID(1, replica).toString())))
            .toList();

    @BeforeEach
    void start() {
        survey.start();
    }

    @Test
    void shouldAskAllReplicasAFewAtATime() {
        int mostAtOnce = 0;
        while (!calls.isEmpty()) {
            mostAtOnce = Math.max(mostAtOnce, calls.size());
            calls.remove().complete(STATUS);
        }

        assertThat(mostAtOnce).isEqualTo(ReplicaSurvey.CALLS_MAX);
        assertThat(statuses).allMatch(status -> STATUS.equals(status.getNow(null)));
    }

    @Test
    void shouldWaitForASilentBrokerOnlyOnce() {
        calls.remove().complete(STATUS);
        nowNanos += ReplicaSurvey.TIME_MAX.toNanos();
        BrokerException timeout = new BrokerException(ErrorCode.TIMEOUT, "No response.");
        List.copyOf(calls).forEach(call -> call.completeExceptionally(timeout));

        assertThat(calls).hasSize(ReplicaSurvey.CALLS_MAX);
        assertThat(statuses.subList(1, REPLICAS)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void shouldKeepAskingAfterOneReplicaHasFailed() {
        calls.remove().completeExceptionally(new BrokerException(ErrorCode.NOT_READY, "Not open."));
        while (!calls.isEmpty()) {
            calls.remove().complete(STATUS);
        }

        assertThat(statuses.get(0)).isCompletedExceptionally();
        assertThat(statuses.subList(1, REPLICAS)).allMatch(status -> STATUS.equals(status.getNow(null)));
    }

    @Test
    void shouldFinishIfCallsFailImmediately() {
        failsImmediately = true;
        calls.forEach(call -> call.complete(STATUS));

        assertThat(statuses.subList(ReplicaSurvey.CALLS_MAX, REPLICAS))
                .allMatch(CompletableFuture::isCompletedExceptionally);
    }
}
