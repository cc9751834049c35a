package io.gq.kafka.net;

import java.time.Duration;

/**
 * Limits on the connections of a listener.
 *
 * @param connectionsMax further connections are closed immediately
 * @param requestBytesMax a larger request closes its connection
 * @param idleTimeout a connection without traffic or a request in progress is closed after this
 * @param handshakeTimeout for TLS and the login
 */
public record ConnectionLimits(
        int connectionsMax, int requestBytesMax, Duration idleTimeout, Duration handshakeTimeout) {}
