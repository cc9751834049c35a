package io.gq.broker.security;

import io.gq.core.BrokerException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the permitted items of a request, and refuses the others one by one. */
final class PartialRequests {

    private PartialRequests() {}

    /** Asks the service for the allowed ones and puts its answers and the refusals back in the order of the queries. */
    static <Q, A> CompletableFuture<List<A>> split(
            List<Q> queries,
            Function<Q, @Nullable BrokerException> check,
            BiFunction<Q, BrokerException, A> refuse,
            Function<List<Q>, CompletableFuture<List<A>>> ask) {
        List<@Nullable A> answers = new ArrayList<>(queries.size());
        List<Q> allowed = new ArrayList<>(queries.size());
        for (Q query : queries) {
            BrokerException refusal = check.apply(query);
            answers.add(refusal == null ? null : refuse.apply(query, refusal));
            if (refusal == null) {
                allowed.add(query);
            }
        }
        CompletableFuture<List<A>> asked = ask.apply(allowed);
        if (allowed.size() == queries.size()) {
            return asked; // as it is, so that cancelling it reaches the service
        }
        return asked.thenApply(found -> {
            List<A> merged = new ArrayList<>(answers.size());
            int next = 0;
            for (A answer : answers) {
                merged.add(answer != null ? answer : found.get(next++));
            }
            return merged;
        });
    }
}
