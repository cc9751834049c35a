package io.gq.core.definitions;

import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The exchanges and bindings that a caller may see. */
record ExchangeState(List<Exchange> exchanges, List<Binding> bindings) {

    static final ExchangeState NONE = new ExchangeState(List.of(), List.of());

    /** A broker that does not know exchanges has none. */
    static CompletableFuture<ExchangeState> read(ClusterAccess cluster) {
        return Calls.tolerating(
                        code -> code == ErrorCode.UNSUPPORTED_VERSION,
                        () -> cluster.exchanges()
                                .list()
                                .thenCompose(exchanges -> cluster.exchanges()
                                        .bindings()
                                        .thenApply(bindings -> new ExchangeState(exchanges, bindings))))
                .thenApply(state -> state.orElse(NONE));
    }
}
