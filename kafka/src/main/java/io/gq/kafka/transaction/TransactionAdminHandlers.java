package io.gq.kafka.transaction;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.gq.core.ErrorCode;
import io.gq.core.PatternSize;
import io.gq.core.TopicPartition;
import io.gq.core.service.TransactionService;
import io.gq.core.service.TransactionService.Description;
import io.gq.core.service.TransactionService.State;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ListTransactions and DescribeTransactions. */
record TransactionAdminHandlers(TransactionService transactions, InstantSource clock) {

    CompletableFuture<ListTransactionsResponseData> list(RequestContext context, ListTransactionsRequestData request) {
        return transactions.listRecentlyLed(context.principal()).thenApply(all -> listed(request, all));
    }

    private ListTransactionsResponseData listed(ListTransactionsRequestData request, List<Description> all) {
        Set<String> states = Set.copyOf(request.stateFilters());
        Set<Long> producers = Set.copyOf(request.producerIdFilters());
        Predicate<String> ids = idFilter(request.transactionalIdPattern());
        long nowMs = clock.millis();
        ListTransactionsResponseData response = new ListTransactionsResponseData()
                .setUnknownStateFilters(states.stream()
                        .filter(state -> TransactionState.parse(state) == TransactionState.UNKNOWN)
                        .toList());
        for (Description each : all) {
            if ((states.isEmpty() || states.contains(name(each.state())))
                    && (producers.isEmpty()
                            || producers.contains(each.producer().producerId()))
                    && (request.durationFilter() < 0
                            || (each.startTimeMs() >= 0 && nowMs - each.startTimeMs() > request.durationFilter()))
                    && ids.test(each.producer().transactionalId())) {
                response.transactionStates()
                        .add(new ListTransactionsResponseData.TransactionState()
                                .setTransactionalId(each.producer().transactionalId())
                                .setProducerId(each.producer().producerId())
                                .setTransactionState(name(each.state())));
            }
        }
        return response;
    }

    private static Predicate<String> idFilter(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return id -> true;
        }
        if (pattern.length() > TransactionService.ID_MAX || PatternSize.isTooLarge(pattern)) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception("The pattern is too long or has too many repetitions.");
        }
        try {
            return Pattern.compile(pattern)::matches;
        } catch (PatternSyntaxException e) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(e.getMessage());
        }
    }

    CompletableFuture<DescribeTransactionsResponseData> describe(
            RequestContext context, DescribeTransactionsRequestData request) {
        return Futures.each(
                        request.transactionalIds(),
                        id -> transactions.describe(context.principal(), id).thenApply(TransactionAdminHandlers::state),
                        (id, failure) -> new DescribeTransactionsResponseData.TransactionState()
                                .setTransactionalId(id)
                                .setErrorCode((KafkaErrors.is(failure, ErrorCode.UNKNOWN_TRANSACTIONAL_ID)
                                                ? Errors.TRANSACTIONAL_ID_NOT_FOUND
                                                : TransactionErrors.of(failure))
                                        .code()))
                .thenApply(new DescribeTransactionsResponseData()::setTransactionStates);
    }

    private static DescribeTransactionsResponseData.TransactionState state(Description found) {
        var state = new DescribeTransactionsResponseData.TransactionState()
                .setTransactionalId(found.producer().transactionalId())
                .setProducerId(found.producer().producerId())
                .setProducerEpoch((short) found.producer().epoch())
                .setTransactionState(name(found.state()))
                .setTransactionTimeoutMs((int) found.timeout().toMillis())
                .setTransactionStartTimeMs(found.startTimeMs());
        for (TopicPartition partition : found.partitions()) {
            TopicData topic = state.topics().find(partition.topic());
            if (topic == null) {
                topic = new TopicData().setTopic(partition.topic());
                state.topics().add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return state;
    }

    private static String name(State state) {
        return switch (state) {
            case EMPTY -> "Empty";
            case OPEN -> "Ongoing";
            case COMMITTING -> "PrepareCommit";
            case ABORTING -> "PrepareAbort";
            case COMMITTED -> "CompleteCommit";
            case ABORTED -> "CompleteAbort";
        };
    }
}
