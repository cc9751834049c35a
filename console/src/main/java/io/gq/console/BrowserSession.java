package io.gq.console;

import io.gq.core.BrokerException;
import io.gq.core.security.Session;
import io.gq.core.time.Scheduler;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** A login that a cookie refers to. It ends with the broker's session, at logout or on a timeout. Thread-safe. */
final class BrowserSession {

    private final String id;
    private final String csrfToken;
    private final Session login;
    private final long startedNs;
    private final Set<Consumer<BrokerException>> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicReference<BrokerException> ended = new AtomicReference<>();
    private volatile long usedNs;

    BrowserSession(String id, String csrfToken, Session login, long nowNs) {
        this.id = id;
        this.csrfToken = csrfToken;
        this.login = login;
        this.startedNs = nowNs;
        this.usedNs = nowNs;
    }

    String id() {
        return id;
    }

    String csrfToken() {
        return csrfToken;
    }

    Session login() {
        return login;
    }

    long startedNs() {
        return startedNs;
    }

    long usedNs() {
        return usedNs;
    }

    void touch(long nowNs) {
        usedNs = nowNs;
    }

    Optional<BrokerException> ended() {
        return Optional.ofNullable(ended.get()).or(login::ended);
    }

    /** Calls the listener once when the session ends, or immediately if it has. */
    Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
        listeners.add(listener);
        notifyListeners();
        return () -> listeners.remove(listener);
    }

    /** Returns false if it had already ended. */
    boolean end(BrokerException reason) {
        if (!ended.compareAndSet(null, reason)) {
            return false;
        }
        login.close();
        notifyListeners();
        return true;
    }

    private void notifyListeners() {
        BrokerException reason = ended.get();
        if (reason == null) {
            return;
        }
        for (Consumer<BrokerException> listener : Set.copyOf(listeners)) {
            if (listeners.remove(listener)) {
                listener.accept(reason);
            }
        }
    }
}
