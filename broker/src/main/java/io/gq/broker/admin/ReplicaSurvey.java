package io.gq.broker.admin;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Asks one broker for the status of many replicas, a few at a time. Thousands of calls at once would delay the heartbeats that share
 * their connection and threads, until the other brokers replace this one's leaders. Used once.
 */
final class ReplicaSurvey {

    static final int CALLS_MAX = 16;

    /** No call starts later than this. It is also a call's timeout, so a silent broker costs only one. */
    static final Duration TIME_MAX = Duration.ofSeconds(10);

    private record Question(GroupId group, CompletableFuture<ReplicaStatus> status) {}

    private final Function<GroupId, CompletableFuture<ReplicaStatus>> call;
    private final Queue<Question> waiting = new ConcurrentLinkedQueue<>();
    private final LongSupplier nanoClock;
    private final long startNanos;

    ReplicaSurvey(Function<GroupId, CompletableFuture<ReplicaStatus>> call, LongSupplier nanoClock) {
        this.call = call;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Must be called before {@link #start}. */
    CompletableFuture<ReplicaStatus> add(GroupId group) {
        Question question = new Question(group, new CompletableFuture<>());
        waiting.add(question);
        return question.status();
    }

    void start() {
        for (int lane = 0; lane < CALLS_MAX; lane++) {
            askInTurn();
        }
    }

    /** Loops over calls that complete immediately, because recursion would overflow the stack. */
    private void askInTurn() {
        for (Question question = waiting.poll(); question != null; question = waiting.poll()) {
            CompletableFuture<?> asked = ask(question);
            if (!asked.isDone()) {
                var unused = asked.whenComplete((status, failure) -> askInTurn());
                return;
            }
        }
    }

    private CompletableFuture<?> ask(Question question) {
        if (nanoClock.getAsLong() - startNanos >= TIME_MAX.toNanos()) {
            question.status()
                    .completeExceptionally(new BrokerException(
                            ErrorCode.TIMEOUT, "The broker did not describe all of its replicas in time."));
            return question.status();
        }
        return call.apply(question.group()).whenComplete((status, failure) -> {
            if (failure == null) {
                question.status().complete(status);
            } else {
                question.status().completeExceptionally(failure);
            }
        });
    }
}
