package io.gq.core.security;

import java.util.concurrent.CompletableFuture;

/** The server's side of one SCRAM login. Call {@link #challenge} and then {@link #finish}, once each. Neither blocks. */
public interface ScramExchange {

    /**
     * Returns the server-first message. An unknown user receives a plausible one.
     *
     * @throws io.gq.core.BrokerException UNAUTHENTICATED if the message is malformed; NOT_READY
     */
    byte[] challenge(byte[] clientFirst);

    /** Fails like every login of {@link AuthenticationService}. */
    CompletableFuture<Success> finish(byte[] clientFinal);

    /** @param serverFinal send its UTF-8 bytes to the client */
    record Success(String serverFinal, Session session) {}
}
