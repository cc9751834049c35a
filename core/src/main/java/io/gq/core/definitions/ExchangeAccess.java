package io.gq.core.definitions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of {@link ClusterAccess} for AMQP's exchanges and bindings. The defaults are those of a cluster without AMQP. */
public interface ExchangeAccess {

    ExchangeAccess NONE = new ExchangeAccess() {};

    default CompletableFuture<List<Exchange>> list() {
        return completedFuture(List.of());
    }

    /** Omits the bindings of exclusive and auto-delete queues, which belong to running clients. */
    default CompletableFuture<List<Binding>> bindings() {
        return completedFuture(List.of());
    }

    default CompletableFuture<?> create(Exchange exchange) {
        throw unsupported();
    }

    default CompletableFuture<?> delete(String name) {
        throw unsupported();
    }

    default CompletableFuture<?> bind(Binding binding) {
        throw unsupported();
    }

    default CompletableFuture<?> unbind(Binding binding) {
        throw unsupported();
    }

    private static BrokerException unsupported() {
        return new BrokerException(ErrorCode.UNSUPPORTED_VERSION, "The cluster has no exchanges.");
    }
}
