package io.gq.broker.security;

import io.gq.broker.security.oidc.ConsoleClient;
import io.gq.broker.security.oidc.IssuerKeys;
import io.gq.broker.security.oidc.SigningKeys;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.security.SecurityControl;
import io.gq.core.BrokerException;
import io.gq.core.security.Acl;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Issuer;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.User;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** A broker's security services over the real controller logic, without Raft and with a manual clock. */
final class LocalSecurity {

    static final Origin LOCAL = new Origin("grpc", "127.0.0.1", false);
    static final Origin REMOTE = new Origin("grpc", "192.0.2.1", false);
    static final Principal BROKER = new Principal(Principal.BROKER, "broker");
    static final String PASSWORD = "correct horse";

    final ManualScheduler scheduler = new ManualScheduler();
    final List<AuditEvent> audit = new ArrayList<>();
    final Logins logins;
    final Authorizer authorizer;
    final SecurityAdmin admin;
    final IssuerAdmin issuers;

    /** Stands for the network to all providers. */
    Function<Issuer, CompletableFuture<SigningKeys>> fetch =
            issuer -> CompletableFuture.failedFuture(new IOException("unreachable"));

    String storedKeys = "";

    private final SecurityState state;
    private final IssuerKeys keys;

    boolean current = true;

    /** False stands for a metadata thread that has yet to tell the listeners of a change. */
    boolean announcing = true;

    private ClusterImage image = ClusterImage.EMPTY.change(1).featureLevel(4).build();

    /** @param peers {@code peer_identities} */
    LocalSecurity(String... peers) {
        Random random = new Random(1);
        state = new SecurityState(() -> image, () -> current, SecurityMode.OPEN, peers.length > 0);
        keys = keys();
        TokenVerifier verifier = new TokenVerifier(state::image, keys, scheduler.clock());
        Logins.Environment env = new Logins.Environment(
                scheduler.clock(), random, scheduler, new PasswordHasher(Runnable::run, random), audit::add);
        SecurityChanges changes = new SecurityChanges(
                random,
                command -> {
                    Decision decision = SecurityControl.decide(
                            image, command, scheduler.clock().millis());
                    image = decision.image();
                    if (announcing) {
                        state.changed();
                    }
                    keys.follow(image.security().issuers());
                    return decision.error() == null
                            ? CompletableFuture.completedFuture(image.security())
                            : CompletableFuture.failedFuture(new BrokerException(decision.error(), decision.message()));
                },
                () -> {
                    if (announcing) {
                        state.changed();
                    }
                    return CompletableFuture.completedFuture(image.security());
                },
                audit::add);
        logins = new Logins(
                env,
                state,
                new CertificateNames(() -> List.of(peers), Set.of("grpc"), Set.of("grpc", "partners")),
                verifier);
        issuers = new IssuerAdmin(env, state, changes, keys, verifier);
        authorizer = new AclAuthorizer(state, peers.length > 0, audit::add);
        Optional<String> missing = peers.length > 0 ? Optional.empty() : Optional.of("mutual TLS");
        admin = new SecurityAdmin(
                env,
                new SecurityAdmin.Settings(SecurityMode.OPEN, () -> List.of(peers), missing, List.of()),
                state,
                changes);
    }

    /** The verifier of this broker after a restart. */
    TokenVerifier restartedVerifier() {
        return new TokenVerifier(state::image, keys(), scheduler.clock());
    }

    /** A verifier with this broker's keys, and other settings for the console. */
    TokenVerifier verifier(Optional<ConsoleClient> console) {
        return new TokenVerifier(state::image, keys, scheduler.clock(), console);
    }

    /** Discards all state. */
    void resetToFeatureLevel(int level) {
        image = ClusterImage.EMPTY.change(1).featureLevel(level).build();
    }

    private IssuerKeys keys() {
        return new IssuerKeys(
                new IssuerKeys.Environment(
                        scheduler.clock(),
                        () -> TimeUnit.MILLISECONDS.toNanos(scheduler.clock().millis()),
                        scheduler,
                        issuer -> fetch.apply(issuer),
                        Runnable::run,
                        text -> storedKeys = text,
                        state::changed),
                storedKeys);
    }

    static LocalSecurity enforced() {
        LocalSecurity security = new LocalSecurity("broker");
        security.admin
                .createUser(BROKER, new User("root", true, false, false, true, List.of()), null)
                .join();
        security.admin.setMode(BROKER, SecurityMode.ENFORCED).join();
        return security;
    }

    /** Creates a user without a password, and returns its principal as after a login. */
    Principal user(User user, Acl... acls) {
        admin.createUser(BROKER, user, null).join();
        admin.createAcls(BROKER, List.of(acls)).join();
        return new Principal(Principal.USER, user.name(), LoginMethod.PASSWORD, "", LOCAL);
    }

    /** The error of a call, whether thrown or in its result, after any delay has passed. */
    BrokerException failure(Supplier<?> call) {
        try {
            if (call.get() instanceof CompletableFuture<?> result) {
                scheduler.advance(Duration.ofSeconds(1));
                result.getNow(null);
            }
        } catch (RuntimeException e) {
            return ErrorMapping.toBrokerException(e);
        }
        throw new AssertionError("the call succeeded");
    }
}
