package io.gq.console;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.Session;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The console's sessions. They exist only in this broker's memory. Thread-safe. */
final class BrowserSessions {

    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);
    static final Duration LIFETIME = Duration.ofHours(12);
    static final int PER_USER_MAX = 32;

    private static final int COUNT_MAX = 10_000;
    private static final int SECRET_BYTES = 32;

    private final HttpEnvironment env;
    private final Map<String, BrowserSession> sessions = new ConcurrentHashMap<>();

    BrowserSessions(HttpEnvironment env) {
        this.env = env;
    }

    /** Takes ownership of the login. A user who has too many sessions loses the least recently used one. */
    synchronized BrowserSession start(Session login) {
        List<BrowserSession> own = sessions.values().stream()
                .filter(other -> other.login()
                        .principal()
                        .name()
                        .equals(login.principal().name()))
                .sorted(Comparator.comparingLong(BrowserSession::usedNs))
                .toList();
        if (own.size() >= PER_USER_MAX) {
            end(own.get(0), "The user has more than " + PER_USER_MAX + " console sessions on this broker.");
        }
        if (sessions.size() >= COUNT_MAX) {
            login.close();
            throw new BrokerException(
                    ErrorCode.THROTTLED, "This broker already has " + COUNT_MAX + " console sessions.");
        }
        BrowserSession session =
                new BrowserSession(secret(), secret(), login, env.nanoTime().getAsLong());
        sessions.put(session.id(), session);
        var unused = login.onEnd(reason -> {
            sessions.remove(session.id());
            session.end(reason);
        });
        return session;
    }

    /** Returns a session that is still valid, and restarts its idle timeout. */
    Optional<BrowserSession> use(String id) {
        Optional<BrowserSession> found = Optional.ofNullable(sessions.get(id));
        found.ifPresent(this::endIfExpired);
        found = found.filter(session -> session.ended().isEmpty());
        found.ifPresent(session -> session.touch(env.nanoTime().getAsLong()));
        return found;
    }

    void end(BrowserSession session, String reason) {
        sessions.remove(session.id());
        if (session.end(new BrokerException(ErrorCode.UNAUTHENTICATED, reason))) {
            env.security()
                    .audit()
                    .record(new AuditEvent(
                            AuditEvent.Kind.SESSION_END,
                            AuditEvent.Outcome.SUCCESS,
                            session.login().principal(),
                            "logout",
                            "",
                            reason));
        }
    }

    void endExpired() {
        sessions.values().forEach(this::endIfExpired);
    }

    private void endIfExpired(BrowserSession session) {
        long nowNs = env.nanoTime().getAsLong();
        if (nowNs - session.startedNs() >= LIFETIME.toNanos() || nowNs - session.usedNs() >= IDLE_TIMEOUT.toNanos()) {
            end(session, "The session has expired.");
        }
    }

    private String secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        env.secrets().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
