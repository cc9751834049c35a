package io.gq.amqp.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.model.Tables;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.security.Token;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Checks the credentials of one connection. Used in its strand. */
final class Login {

    private static final String PLAIN = "PLAIN";
    private static final String AMQPLAIN = "AMQPLAIN";
    private static final String EXTERNAL = "EXTERNAL";
    private static final String ANONYMOUS = "ANONYMOUS";
    /** A JWT or an API token, which names its own user. */
    private static final Pattern TOKEN =
            Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+|" + Token.PREFIX + "\\p{XDigit}{16}_\\p{XDigit}{64}");

    private final AuthenticationService authentication;
    private final Origin origin;
    private final Channel socket;
    private String claimedUser = "";

    Login(AuthenticationService authentication, Origin origin, Channel socket) {
        this.authentication = authentication;
        this.origin = origin;
        this.socket = socket;
    }

    /** The SASL mechanisms, separated by spaces. */
    String mechanisms() {
        List<String> names = new ArrayList<>();
        if (origin.confidential() || !isEnforced()) {
            names.addAll(List.of(PLAIN, AMQPLAIN));
        }
        if (certificate().isPresent()) {
            names.add(EXTERNAL);
        }
        if (!isEnforced()) {
            names.add(ANONYMOUS);
        }
        return String.join(" ", names);
    }

    CompletableFuture<Session> start(String mechanism, byte[] response) {
        if (!List.of(mechanisms().split(" ")).contains(mechanism)) {
            throw ReplyCode.ACCESS_REFUSED.because("the mechanism '" + mechanism
                    + "' is not offered. A password needs TLS, and EXTERNAL a client certificate.");
        }
        return switch (mechanism) {
            case PLAIN -> {
                String[] fields = new String(response, UTF_8).split("\0", -1);
                if (fields.length != 3 || !(fields[0].isEmpty() || fields[0].equals(fields[1]))) {
                    throw ReplyCode.ACCESS_REFUSED.because("a PLAIN response must have a user and a password");
                }
                yield withSecret(fields[1], fields[2]);
            }
            case AMQPLAIN -> {
                Map<String, Object> fields = Tables.decode(ByteBuffer.allocate(Integer.BYTES + response.length)
                        .putInt(response.length)
                        .put(response)
                        .array());
                yield withSecret(
                        Objects.requireNonNullElse(Tables.text(fields.get("LOGIN")), ""),
                        Objects.requireNonNullElse(Tables.text(fields.get("PASSWORD")), ""));
            }
            default -> completedFuture(authentication.connect(origin, certificate()));
        };
    }

    /** Logs the same user in again, usually with a newer JWT. */
    CompletableFuture<Session> renew(String secret) {
        return withSecret(claimedUser, secret);
    }

    /** Whether a message may name this user. An anonymous client is who it claims to be, because nothing was checked. */
    boolean isUser(Principal principal, String userId) {
        return userId.equals(principal.isAnonymous() ? claimedUser : principal.name());
    }

    /** Clients always send credentials, so those that nobody has configured must not lock them out unless logins are enforced. */
    private CompletableFuture<Session> withSecret(String user, String secret) {
        claimedUser = user;
        boolean ignored = authentication.mode() == SecurityMode.OPEN
                || (!isEnforced() && (user.equals("guest") || !origin.confidential()));
        if (ignored) {
            return completedFuture(authentication.connect(origin, certificate()));
        }
        return TOKEN.matcher(secret).matches()
                ? authentication.token(origin, secret)
                : authentication.password(origin, user, secret);
    }

    private boolean isEnforced() {
        return authentication.mode() == SecurityMode.ENFORCED;
    }

    private Optional<X509Certificate> certificate() {
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? Optional.empty()
                    : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
