package io.gq.broker.admin;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.GroupId;
import io.gq.proto.v1.ReplicaStatus;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks one broker for the status of many replicas, a few at a time. Thousands of calls at once would delay the heartbeats that share
 * their connection and threads, until the other brokers replace this one's leaders. Used once.
 */
final class ReplicaSurvey {

    static final int CALLS_MAX = 16;

    private record Question(GroupId group, CompletableFuture<ReplicaStatus> status) {}

    private final Function<GroupId, CompletableFuture<ReplicaStatus>> call;
    private final Queue<Question> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();

    /** Fails the remaining questions, so that a silent broker costs one timeout instead of one for every few replicas. */
    private volatile @Nullable Throwable silence;

    ReplicaSurvey(Function<GroupId, CompletableFuture<ReplicaStatus>> call) {
        this.call = call;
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
        Throwable known = silence;
        if (known != null) {
            question.status().completeExceptionally(known);
            return question.status();
        }
        long responsesBefore = responses.get();
        return call.apply(question.group()).whenComplete((status, failure) -> {
            if (failure == null
                    || !ReplicaAdmin.silent(
                            ErrorMapping.toBrokerException(failure).code())) {
                responses.incrementAndGet();
            } else if (responses.get() == responsesBefore) { // otherwise only this replica is slow
                silence = failure;
            }
            if (failure == null) {
                question.status().complete(status);
            } else {
                question.status().completeExceptionally(failure);
            }
        });
    }
}
