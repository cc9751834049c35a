package io.gq.broker.grpc;

import io.gq.core.BrokerException;
import io.gq.core.security.Session;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The login of a connection's calls, which a newer token can renew. It stays open until its last user releases it. Thread-safe. */
final class SharedSession {

    private static final Logger LOG = LoggerFactory.getLogger(SharedSession.class);

    private final Principal principal;
    private final Set<Consumer<BrokerException>> listeners = new HashSet<>();
    private String bearer;
    private volatile Session session;
    private int users = 1;
    private @Nullable BrokerException ended;

    private SharedSession(String bearer, Session session) {
        this.principal = session.principal();
        this.bearer = bearer;
        this.session = session;
    }

    /** The caller is its first user. */
    static SharedSession open(String bearer, Session session) {
        SharedSession shared = new SharedSession(bearer, session);
        shared.watch(session);
        return shared;
    }

    Principal principal() {
        return principal;
    }

    /** Can report the end before the listeners learn of it. */
    Optional<BrokerException> ended() {
        return session.ended();
    }

    /** Adds a user if the session was started or last renewed with this bearer value, and is still valid. */
    synchronized boolean acquire(String presented) {
        boolean usable = isOpen() && bearer.equals(presented);
        users += usable ? 1 : 0;
        return usable;
    }

    /**
     * Adds a user and takes ownership of its session, if that has the same principal. Running calls keep the roles with which they started,
     * so other roles cannot renew them.
     */
    boolean renew(String presented, Session next) {
        Session surplus;
        synchronized (this) {
            if (!isOpen() || !principal.equals(next.principal())) {
                return false;
            }
            users++;
            // A call with the previous token can arrive after the renewal.
            if (next.expiry().orElse(Instant.MAX).isBefore(session.expiry().orElse(Instant.MAX))) {
                surplus = next;
            } else {
                surplus = session;
                session = next;
                bearer = presented;
            }
        }
        surplus.close();
        if (surplus != next) {
            watch(next);
        }
        return true;
    }

    synchronized void retain() {
        users++;
    }

    synchronized void release() {
        if (--users == 0) {
            session.close();
        }
    }

    /** Calls the listener once when the login ends, or immediately if it has. */
    Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
        BrokerException cause;
        synchronized (this) {
            cause = ended;
            listeners.add(listener);
        }
        if (cause != null) {
            listener.accept(cause);
        }
        return () -> {
            synchronized (this) {
                listeners.remove(listener);
            }
        };
    }

    private boolean isOpen() {
        return users > 0 && session.ended().isEmpty();
    }

    private void watch(Session watched) {
        var unused = watched.onEnd(cause -> {
            List<Consumer<BrokerException>> waiting;
            synchronized (this) {
                if (session != watched) {
                    return;
                }
                ended = cause;
                waiting = List.copyOf(listeners);
            }
            waiting.forEach(listener -> notify(listener, cause));
        });
    }

    /** A failing listener must not keep other calls alive. */
    private void notify(Consumer<BrokerException> listener, BrokerException cause) {
        try {
            listener.accept(cause);
        } catch (RuntimeException e) {
            LOG.error("cannot end a call principal={}", principal, e);
        }
    }
}
