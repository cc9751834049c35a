package io.gq.kafka.source;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Translates the failures of Kafka's client. */
final class SourceErrors {

    private SourceErrors() {}

    /** @param action completes the sentence "Could not ..." */
    static <T> T await(String action, KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw of(action, Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokerException(ErrorCode.SOURCE_UNAVAILABLE, "Could not " + action + ": interrupted.", e);
        }
    }

    /** Returns empty if the topic was deleted after it was listed. */
    static <T> Optional<T> awaitUnlessDeleted(String action, KafkaFuture<T> future) {
        try {
            return Optional.of(await(action, future));
        } catch (BrokerException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof UnknownTopicOrPartitionException) {
                    return Optional.empty();
                }
            }
            throw e;
        }
    }

    static BrokerException of(String action, Throwable failure) {
        return new BrokerException(
                failure instanceof RetriableException ? ErrorCode.SOURCE_UNAVAILABLE : ErrorCode.SOURCE_REJECTED,
                "Could not " + action + ": " + reason(failure),
                failure);
    }

    /** Kafka wraps the useful message, such as the name of a missing file, in several general ones. */
    static String reason(Throwable failure) {
        Set<String> messages = new LinkedHashSet<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = Objects.requireNonNullElse(
                    cause.getMessage(), cause.getClass().getSimpleName());
            if (!message.startsWith("Failed to create new") && messages.stream().noneMatch(m -> m.contains(message))) {
                messages.add(message);
            }
        }
        return String.join(": ", messages);
    }
}
