package io.gq.kafka.api;

import io.gq.core.service.BufferLoan;
import io.gq.core.service.Principal;
import java.util.concurrent.CompletableFuture;

/**
 * The origin and version of a request.
 *
 * @param listener the name of the listener that accepted the connection; brokers are described by their address on it
 * @param clientId empty if the client sent none
 * @param clientHost the client's IP address
 * @param abandoned completes if the connection closes or the broker starts to shut down while this request is in progress
 * @param loan is closed once the response is sent or dropped
 * @param sendsFiles whether the response may contain {@link FileBatches}
 */
public record RequestContext(
        Principal principal,
        String listener,
        short version,
        String clientId,
        String clientHost,
        CompletableFuture<Void> abandoned,
        ConnectionState connection,
        BufferLoan loan,
        boolean sendsFiles) {}
