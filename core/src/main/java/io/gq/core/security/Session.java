package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A login. The broker ends it as soon as it learns that the user was disabled or deleted, the credential was replaced, revoked or has
 * expired, or anonymous callers are no longer admitted. ACL changes do not end it, because every call is authorized. Thread-safe.
 */
public interface Session extends AutoCloseable {

    /** Pass it to the services. */
    Principal principal();

    /** When the credential expires, if it does. */
    Optional<Instant> expiry();

    /**
     * The error that ended the session, or empty while it is valid. It is UNAUTHENTICATED, or LOGIN_EXPIRED if a new JWT may be accepted. See
     * also {@link LoginLapsedException}. Check it before each request, because the listeners learn of a change later.
     */
    Optional<BrokerException> ended();

    /** Calls the listener once when the broker ends the session, or immediately if it has. The listener must not block. */
    Scheduler.Cancellable onEnd(Consumer<BrokerException> listener);

    /** Releases the session without calling its listeners. Its owner must call this when the connection closes. */
    @Override
    void close();
}
