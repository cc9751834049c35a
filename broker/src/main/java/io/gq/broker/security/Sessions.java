package io.gq.broker.security;

import io.gq.controller.image.SecurityImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.security.Session;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sessions on this broker. It ends each one when the cluster's state no longer supports it. Thread-safe. */
final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(500);

    private final SecurityState state;
    private final InstantSource clock;
    private final AuditSink audit;
    private final Set<Registered> open = ConcurrentHashMap.newKeySet();

    Sessions(SecurityState state, InstantSource clock, Scheduler scheduler, AuditSink audit) {
        this.state = state;
        this.clock = clock;
        this.audit = audit;
        state.onChange(() -> open.forEach(Registered::review));
        scheduler.every(
                EXPIRY_INTERVAL,
                () -> open.stream()
                        .filter(session -> session.expiry.isPresent())
                        .forEach(Registered::review));
    }

    /** @param objection why the login is no longer valid, if it is not */
    Session open(Principal principal, Optional<Instant> expiry, Supplier<Optional<String>> objection) {
        return register(new Registered(principal, expiry, objection, null));
    }

    /**
     * Opens a session that its client can replace by logging in with a new token.
     *
     * @param doubt why the token has to be verified again, if it has
     */
    Session openRenewable(
            Principal principal,
            Instant expiry,
            Supplier<Optional<String>> objection,
            Supplier<Optional<String>> doubt) {
        return register(new Registered(principal, Optional.of(expiry), objection, doubt));
    }

    private Session register(Registered session) {
        open.add(session);
        session.review(); // the state may have changed since the login was checked
        return session;
    }

    int count() {
        return open.size();
    }

    private record Verdict(ErrorCode code, String reason) {
        BrokerException error() {
            return new BrokerException(code, "The session has ended, because " + reason + ".");
        }
    }

    private final class Registered implements Session {

        private final Principal principal;
        private final Optional<Instant> expiry;
        private final Supplier<Optional<String>> objection;
        /** Null unless the session is renewable. */
        private final @Nullable Supplier<Optional<String>> doubt;

        private final Set<Consumer<BrokerException>> listeners = ConcurrentHashMap.newKeySet();
        private volatile @Nullable BrokerException ended;
        /** The last image in which the session was found valid. */
        private volatile @Nullable SecurityImage upheldIn;

        Registered(
                Principal principal,
                Optional<Instant> expiry,
                Supplier<Optional<String>> objection,
                @Nullable Supplier<Optional<String>> doubt) {
            this.principal = principal;
            this.expiry = expiry;
            this.objection = objection;
            this.doubt = doubt;
        }

        @Override
        public Principal principal() {
            return principal;
        }

        @Override
        public Optional<Instant> expiry() {
            return expiry;
        }

        /** A change can be acknowledged before its review has run. Callers may hold locks, so only the review calls the listeners. */
        @Override
        public Optional<BrokerException> ended() {
            BrokerException cause = ended;
            return cause != null ? Optional.of(cause) : pendingVerdict().map(Verdict::error);
        }

        @Override
        public Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
            listeners.add(listener);
            Optional.ofNullable(ended).ifPresent(cause -> notify(listener, cause));
            return () -> listeners.remove(listener);
        }

        @Override
        public void close() {
            listeners.clear();
            pendingVerdict().ifPresent(this::endAudited);
            open.remove(this);
        }

        void review() {
            verdict().ifPresent(this::endAudited);
            if (expiry.filter(end -> !clock.instant().isBefore(end)).isEmpty()) {
                return;
            }
            if (doubt == null) {
                endAudited(new Verdict(ErrorCode.UNAUTHENTICATED, "the token has expired"));
            } else if (open.remove(this)) {
                end(new LoginLapsedException());
            }
        }

        private Optional<Verdict> pendingVerdict() {
            return state.image() == upheldIn ? Optional.empty() : verdict();
        }

        private Optional<Verdict> verdict() {
            SecurityImage image = state.image();
            Optional<Verdict> verdict = objection
                    .get()
                    .map(reason -> new Verdict(ErrorCode.UNAUTHENTICATED, reason))
                    .or(() -> Optional.ofNullable(doubt)
                            .flatMap(Supplier::get)
                            .map(reason -> new Verdict(ErrorCode.LOGIN_EXPIRED, reason)));
            if (verdict.isEmpty()) {
                upheldIn = image;
            }
            return verdict;
        }

        private void endAudited(Verdict verdict) {
            if (open.remove(this)) {
                audit.record(new AuditEvent(
                        AuditEvent.Kind.SESSION_END, AuditEvent.Outcome.SUCCESS, principal, "", "", verdict.reason()));
                end(verdict.error());
            }
        }

        private void end(BrokerException cause) {
            ended = cause;
            listeners.forEach(listener -> notify(listener, cause));
        }

        /** A failing listener must not keep other sessions alive. */
        private void notify(Consumer<BrokerException> listener, BrokerException cause) {
            try {
                if (listeners.remove(listener)) {
                    listener.accept(cause);
                }
            } catch (RuntimeException e) {
                LOG.error("cannot end a session principal={}", principal, e);
            }
        }
    }
}
