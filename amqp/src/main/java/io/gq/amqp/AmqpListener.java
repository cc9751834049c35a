package io.gq.amqp;

import io.gq.core.service.Address;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A port that speaks AMQP.
 *
 * @param advertised port 0 stands for the port that was bound
 * @param tls returns the context for each new connection
 */
public record AmqpListener(
        String name, Address bind, Address advertised, Optional<Supplier<SslContext>> tls, int connectionsMax) {}
