package io.gq.console;

import io.gq.core.BrokerException;
import io.gq.core.security.Session;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.util.Optional;
import java.util.function.Consumer;

/** Who sent one request. Thread-safe. */
sealed interface Caller {

    Principal principal();

    /** The reason why the caller's credentials are no longer valid. */
    default Optional<BrokerException> ended() {
        return Optional.empty();
    }

    default Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
        return () -> {};
    }

    /** Called when the request has completed. */
    default void release() {}

    /** The caller of a public route. */
    record Unidentified(Principal principal) implements Caller {}

    /** Presented a token, a certificate or nothing. The session lasts for one request. */
    record Direct(Session session) implements Caller {

        @Override
        public Principal principal() {
            return session.principal();
        }

        @Override
        public Optional<BrokerException> ended() {
            return session.ended();
        }

        @Override
        public Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
            return session.onEnd(listener);
        }

        @Override
        public void release() {
            session.close();
        }
    }

    /** Presented a cookie. ACLs that name a host apply to the address of the request, not to that of the login. */
    record Browser(BrowserSession session, Origin origin) implements Caller {

        @Override
        public Principal principal() {
            return session.login().principal().at(origin);
        }

        @Override
        public Optional<BrokerException> ended() {
            return session.ended();
        }

        @Override
        public Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
            return session.onEnd(listener);
        }
    }
}
