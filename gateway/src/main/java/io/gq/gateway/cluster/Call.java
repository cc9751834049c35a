package io.gq.gateway.cluster;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.service.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * A function that can run on any broker. Its name and the JSON form of its argument and result pass between brokers of
 * neighbouring versions, so a released call may only gain optional fields.
 *
 * @param readOnly whether it may be repeated after a lost response
 */
public record Call<Q, R>(
        String name,
        boolean readOnly,
        Class<Q> argument,
        TypeReference<R> result,
        BiFunction<Principal, Q, CompletableFuture<R>> function) {}
