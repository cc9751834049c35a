package io.gq.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.broker.security.oidc.CodeFlow;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.controller.image.Account;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.StoredToken;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent.Outcome;
import io.gq.core.security.AuditSink;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.JwtText;
import io.gq.core.security.Passwords;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramExchange;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.security.SignInService;
import io.gq.core.security.Token;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Implements {@link AuthenticationService} from the cluster's users, and issues the tickets of gRPC's SCRAM login. */
public final class Logins implements AuthenticationService {

    /** How long a ticket can start sessions. Those it has started continue. */
    public static final Duration TICKET_LIFETIME = Duration.ofHours(1);

    private static final int NONCE_BYTES = 18;

    /** @param random a secure generator */
    public record Environment(
            InstantSource clock, RandomGenerator random, Scheduler scheduler, PasswordHasher hasher, AuditSink audit) {}

    private final Environment env;
    private final SecurityState state;
    private final CertificateNames certificates;
    private final Sessions sessions;
    private final Tickets tickets;
    private final LoginResults results;
    private final TokenVerifier verifier;
    private final JwtLogins jwts;

    public Logins(Environment env, SecurityState state, CertificateNames certificates, TokenVerifier verifier) {
        this.env = env;
        this.state = state;
        this.certificates = certificates;
        this.sessions = new Sessions(state, env.clock(), env.scheduler(), env.audit());
        this.tickets = new Tickets(env.clock(), env.random());
        this.results = new LoginResults(env.audit(), env.scheduler());
        this.verifier = verifier;
        this.jwts = new JwtLogins(verifier, state, sessions, results);
    }

    public int sessionCount() {
        return sessions.count();
    }

    @Override
    public SecurityMode mode() {
        return state.mode();
    }

    /** Who a certificate names, whether or not that caller is admitted. */
    public Principal identify(Origin origin, Optional<X509Certificate> certificate) {
        return certificates.principal(origin, certificate);
    }

    @Override
    public Session connect(Origin origin, Optional<X509Certificate> certificate) {
        Principal principal = identify(origin, certificate);
        Supplier<Optional<String>> reclassified =
                () -> unless(identify(origin, certificate).equals(principal), "peer_identities was changed");
        if (principal.isBroker()) {
            return sessions.open(principal, Optional.empty(), reclassified);
        }
        SecurityMode mode = state.mode();
        if (mode == SecurityMode.ENFORCED) {
            state.readyImage();
        }
        String method = principal.isAnonymous() ? "anonymous" : "certificate";
        Optional<String> objection = connectionObjection(principal);
        if (objection.isPresent()) {
            results.audit(Outcome.FAILURE, principal, method, objection.get());
            throw principal.isAnonymous() ? AclAuthorizer.loginRequired(principal) : LoginResults.wrongCredentials();
        }
        if (mode == SecurityMode.OBSERVE && !new Grants(state.image(), principal).authenticated()) {
            results.audit(Outcome.OBSERVED, principal, method, "not logged in");
        } else if (!principal.isAnonymous()) {
            results.audit(Outcome.SUCCESS, principal, method, "");
        }
        return sessions.open(
                principal, Optional.empty(), () -> reclassified.get().or(() -> connectionObjection(principal)));
    }

    @Override
    public CompletableFuture<Session> password(Origin origin, String user, String password) {
        if (TokenText.id(password).filter(user::equals).isPresent()) {
            return token(origin, password);
        }
        return attempt(() -> {
            requireConfidential(origin, "password");
            ScramCredential credential = state.readyImage()
                    .account(user)
                    .flatMap(account -> account.credentials().values().stream().findFirst())
                    .orElseGet(() -> decoy(user, ScramMechanism.SCRAM_SHA_256));
            CompletableFuture<Boolean> verified = password.isEmpty() || password.length() > Passwords.LENGTH_MAX
                    ? CompletableFuture.completedFuture(false)
                    : env.hasher().matches(credential, password);
            return verified.thenCompose(proved -> conclude(origin, "password", user, credential, proved));
        });
    }

    @Override
    public CompletableFuture<Session> token(Origin origin, String text) {
        return token(origin, text, jwts::afterFetch);
    }

    private CompletableFuture<Session> token(
            Origin origin, String text, BiFunction<Origin, String, CompletableFuture<Session>> jwt) {
        return attempt(() -> {
            requireConfidential(origin, "token");
            SecurityImage image = state.readyImage();
            if (JwtText.matches(text)) {
                return jwt.apply(origin, text);
            }
            Token token = TokenText.id(text)
                    .flatMap(image::token)
                    .filter(stored -> MessageDigest.isEqual(stored.textSha256().toByteArray(), TokenText.sha256(text)))
                    .map(StoredToken::token)
                    .orElse(null);
            if (token == null) {
                return results.reject(Principal.anonymous(origin), "token", "unknown token");
            }
            Principal principal = new Principal(Principal.USER, token.owner(), LoginMethod.TOKEN, token.id(), origin);
            Supplier<Optional<String>> objection = () -> userObjection(token.owner())
                    .or(() -> unless(state.image().token(token.id()).isPresent(), "the token was revoked"));
            Optional<String> failure = unless(!token.expired(env.clock().millis()), "the token has expired")
                    .or(objection);
            if (failure.isPresent()) {
                return results.reject(principal, "token", failure.get());
            }
            results.audit(Outcome.SUCCESS, principal, "token", "");
            Optional<Instant> expiry =
                    Optional.of(token.expiresMs()).filter(ms -> ms != 0).map(Instant::ofEpochMilli);
            return CompletableFuture.completedFuture(sessions.open(principal, expiry, objection));
        });
    }

    public SignInService signIn(CodeFlow flow) {
        return new ConsoleSignIn(env.clock(), state, flow, jwts, results);
    }

    /** Whether a bearer value is meant for this cluster, rather than for a proxy in front of it. */
    public boolean recognizes(String value) {
        return value.startsWith("gq") || verifier.recognizes(value);
    }

    /** Accepts a token, a JWT or a ticket. A ticket that is not valid fails with LOGIN_EXPIRED. If successful, the result is already complete. */
    public CompletableFuture<Session> bearer(Origin origin, String value) {
        if (!value.startsWith(Tickets.PREFIX)) {
            return token(origin, value, jwts::now);
        }
        return attempt(() -> CompletableFuture.completedFuture(tickets.verify(value, origin, state.readyImage())
                .map(holder -> passwordSession(origin, holder.user(), holder.credential()))
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.LOGIN_EXPIRED, "The login ticket is no longer valid at this broker."))));
    }

    @Override
    public Exchange scram(Origin origin, ScramMechanism mechanism) {
        return new Exchange(origin, mechanism);
    }

    /** A SCRAM login that can also issue a ticket. */
    public final class Exchange implements ScramExchange {

        private final Origin origin;
        private final ScramMechanism mechanism;
        private @Nullable ScramServer server;
        private volatile Tickets.@Nullable Holder proved;

        private Exchange(Origin origin, ScramMechanism mechanism) {
            this.origin = origin;
            this.mechanism = mechanism;
        }

        @Override
        public byte[] challenge(byte[] clientFirst) {
            SecurityImage image = state.readyImage();
            byte[] nonce = new byte[NONCE_BYTES];
            env.random().nextBytes(nonce);
            server = new ScramServer(
                    clientFirst,
                    HexFormat.of().formatHex(nonce),
                    user -> image.account(user)
                            .map(account -> account.credentials().get(mechanism))
                            .orElseGet(() -> decoy(user, mechanism)));
            return server.serverFirst().getBytes(UTF_8);
        }

        @Override
        public CompletableFuture<Success> finish(byte[] clientFinal) {
            ScramServer challenged = server;
            server = null; // one guess per challenge
            if (challenged == null) {
                return results.reject(Principal.anonymous(origin), mechanism.saslName(), "unexpected SCRAM message");
            }
            Optional<String> serverFinal = challenged.verify(clientFinal);
            return conclude(
                            origin,
                            mechanism.saslName(),
                            challenged.user(),
                            challenged.credential(),
                            serverFinal.isPresent())
                    .thenApply(session -> {
                        proved = new Tickets.Holder(challenged.user(), challenged.credential());
                        return new Success(serverFinal.orElseThrow(), session);
                    });
        }

        /** Call it after {@link #finish} has succeeded. */
        public String ticket() {
            return tickets.issue(Objects.requireNonNull(proved, "the login has not succeeded"), origin);
        }
    }

    private CompletableFuture<Session> conclude(
            Origin origin, String method, String user, ScramCredential credential, boolean proved) {
        if (state.image().account(user).isEmpty()) {
            // The name is not audited, because it may be a password that was typed into the wrong field.
            return results.reject(Principal.anonymous(origin), method, "unknown user");
        }
        Principal principal = new Principal(Principal.USER, user, LoginMethod.PASSWORD, "", origin);
        Optional<String> failure = unless(proved, "wrong password").or(() -> passwordObjection(user, credential));
        if (failure.isPresent()) {
            return results.reject(principal, method, failure.get());
        }
        results.audit(Outcome.SUCCESS, principal, method, "");
        return CompletableFuture.completedFuture(passwordSession(origin, user, credential));
    }

    private Session passwordSession(Origin origin, String user, ScramCredential credential) {
        return sessions.open(
                new Principal(Principal.USER, user, LoginMethod.PASSWORD, "", origin),
                Optional.empty(),
                () -> passwordObjection(user, credential));
    }

    private Optional<String> connectionObjection(Principal principal) {
        return unless(
                state.mode() != SecurityMode.ENFORCED || new Grants(state.image(), principal).authenticated(),
                principal.isAnonymous()
                        ? "the cluster requires a login"
                        : "the user is disabled or may not log in with a certificate");
    }

    private Optional<String> passwordObjection(String user, ScramCredential credential) {
        return userObjection(user)
                .or(() -> unless(
                        state.image()
                                .account(user)
                                .filter(account -> account.credentials().containsValue(credential))
                                .isPresent(),
                        "the password was changed"));
    }

    private Optional<String> userObjection(String user) {
        Optional<Account> account = state.image().account(user);
        return account.isEmpty()
                ? Optional.of("the user was deleted")
                : unless(!account.get().user().disabled(), "the user is disabled");
    }

    /** A credential that no password matches, with a salt that is the same on every broker and for every attempt. */
    private ScramCredential decoy(String user, ScramMechanism mechanism) {
        byte[] salt = Arrays.copyOf(
                mechanism.hmac(("decoy" + state.secret()).getBytes(UTF_8), user), ScramCredential.SALT_BYTES);
        byte[] key = new byte[mechanism.keyBytes()];
        return new ScramCredential(mechanism, salt, ScramCredential.ITERATIONS_MAX, key, key);
    }

    private void requireConfidential(Origin origin, String method) {
        if (!origin.confidential()) {
            results.audit(Outcome.FAILURE, Principal.anonymous(origin), method, "unencrypted connection");
            throw new BrokerException(
                    ErrorCode.UNAUTHENTICATED,
                    "A " + method + " is accepted only over TLS or loopback. Use TLS, or log in with SCRAM.");
        }
    }

    private static Optional<String> unless(boolean valid, String objection) {
        return valid ? Optional.empty() : Optional.of(objection);
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> login) {
        try {
            return login.get();
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
