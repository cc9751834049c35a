package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.amqp.TemporaryQueue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages AMQP's exchanges and bindings. Any broker serves these calls, and none of them blocks. Thread-safe.
 *
 * <p>A call throws or completes with a {@link BrokerException}. A change needs feature level 5, and completes once every running broker routes
 * by it. A list omits what the caller may not describe.
 */
public interface ExchangeService {

    /** Returns the exchanges by name, without the predeclared ones. */
    List<Exchange> list(Principal principal);

    /** Safe to retry. Fails with CONFLICT if another exchange has the name. */
    CompletableFuture<Void> create(Principal principal, Exchange exchange);

    /** Also deletes its bindings. A retry fails with UNKNOWN_RESOURCE. */
    CompletableFuture<Void> delete(Principal principal, String name);

    /**
     * Returns bindings by source and routing key.
     *
     * @param withTemporary whether to include those of exclusive and auto-delete queues
     * @param after null to start with the first
     */
    List<Binding> bindings(Principal principal, boolean withTemporary, @Nullable Binding after, int max);

    /** Safe to retry. */
    CompletableFuture<Void> bind(Principal principal, Binding binding);

    /** A retry fails with UNKNOWN_RESOURCE. */
    CompletableFuture<Void> unbind(Principal principal, Binding binding);

    /** Returns the exclusive and auto-delete queues that follow a name. Needs Describe on the cluster. */
    CompletableFuture<List<TemporaryQueue>> temporaryQueues(Principal principal, String after, int max);

    /** Also deletes its messages and bindings, and cancels its consumers. Needs Alter on the cluster. A retry fails with UNKNOWN_QUEUE. */
    CompletableFuture<Void> deleteTemporaryQueue(Principal principal, String name);
}
