package io.gq.kafka.net;

import io.gq.core.BrokerException;
import io.gq.core.service.Origin;
import io.gq.kafka.security.Login;
import io.gq.kafka.security.PendingLogins;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** Limits the time, memory and connections that a client can take before it has logged in. Used on the connection's event loop only. */
final class LoginGate {
    static final int REQUEST_BYTES_MAX = 32 << 10;

    private final Channel channel;
    private final Origin origin;
    private final Duration timeout;
    private final PendingLogins pending;
    private final Consumer<String> abort;
    private final Login login;
    private @Nullable Future<?> timer;

    /** @param abort closes the connection for a reason; called on any thread */
    LoginGate(ConnectionEnvironment env, Channel channel, Origin origin, Duration timeout, Consumer<String> abort) {
        this.channel = channel;
        this.origin = origin;
        this.timeout = timeout;
        this.pending = env.pendingLogins();
        this.abort = abort;
        this.login = new Login(env.authentication(), env.clock(), origin, this::certificate, abort);
    }

    Login login() {
        return login;
    }

    /**
     * Checks the next request before its buffer is allocated.
     *
     * @throws BrokerException if the client has to log in first
     */
    void check(int apiKey, int bytes) {
        if (!Login.isPublic(apiKey)) {
            login.require();
        } else if (bytes > REQUEST_BYTES_MAX) {
            throw new MalformedRequestException(
                    "size of a login request: " + bytes + " (expected: <= " + REQUEST_BYTES_MAX + ")");
        }
    }

    /** Starts the time limit if the client now owes credentials, and stops it if it no longer does. */
    void update() {
        if (!channel.isActive() || !login.isPending()) {
            stopTimer();
        } else if (timer == null) {
            if (pending.add(origin.address())) {
                timer = channel.eventLoop().schedule(this::expire, timeout.toNanos(), TimeUnit.NANOSECONDS);
            } else {
                abort.accept(PendingLogins.PER_ADDRESS_MAX + " connections from this address have yet to log in");
            }
        }
    }

    void close() {
        stopTimer();
        login.close();
    }

    private void expire() {
        stopTimer();
        if (login.isPending()) {
            abort.accept("the client did not log in within " + timeout.toMillis() + " ms (server.handshake_timeout)");
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
            pending.remove(origin.address());
        }
    }

    private Optional<X509Certificate> certificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null || !tls.handshakeFuture().isSuccess()
                    ? Optional.empty()
                    : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
