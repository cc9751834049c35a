package io.gq.amqp.service;

import io.gq.core.service.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The broker's exchanges and queues. Thread-safe. */
public interface AmqpService {

    /**
     * Opens a virtual host for one connection, which must close it.
     *
     * @param caller is asked for each operation, because a connection can renew its login
     * @return fails if the broker cannot serve AMQP now
     */
    CompletableFuture<VirtualHost> open(
            String name, Supplier<Principal> caller, Strand strand, VirtualHost.Listener listener);
}
