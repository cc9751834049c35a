package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.ListenerTls;
import io.gq.broker.config.SecurityConfig;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.ModeMarker;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.security.AclAuthorizer;
import io.gq.broker.security.CertificateNames;
import io.gq.broker.security.InitialSecurity;
import io.gq.broker.security.IssuerAdmin;
import io.gq.broker.security.Logins;
import io.gq.broker.security.PasswordHasher;
import io.gq.broker.security.SecurityAdmin;
import io.gq.broker.security.SecurityChanges;
import io.gq.broker.security.SecurityState;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.broker.wire.ReadOnly;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.SecurityImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.security.AuditSink;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Passwords;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.Principal;
import io.gq.proto.v1.SecurityCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires authentication, the authorizer and the security admin service to a broker's settings and metadata. Thread-safe. */
final class NodeSecurity {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);
    private static final Duration START_INTERVAL = Duration.ofMillis(100);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final BrokerRuntime runtime;
    private final BrokerConfig config;
    private final ImageHolder images;
    private final AuditSink audit;
    private final Logins.Environment env;
    private final SecurityState state;
    private final NodeIssuers issuers;
    private final Logins logins;
    private final Authorizer authorizer;
    private final boolean peersSecured;

    /** Applies until the metadata has a mode. A recovery of the controller can lose that, and must not open the cluster. */
    private final SecurityMode initialMode;

    private final List<String> exposed;

    private @Nullable SecurityImage seen;
    private @Nullable SecurityMode marked;
    private volatile String initialFailure = "";

    /** The initial settings, while readiness waits for them: a client takes a login that fails before admin exists as final. */
    private volatile @Nullable InitialSecurity awaited;

    /**
     * @param authorizers given the ACL authorizer, returns the one that calls pass
     * @throws BrokerException INVALID_CONFIG if the settings would open an enforced cluster, or this broker is about to found a cluster
     *     alone and its password file is unusable
     */
    NodeSecurity(
            BrokerRuntime runtime, ImageHolder images, DataDirectory directory, UnaryOperator<Authorizer> authorizers)
            throws IOException {
        this.runtime = runtime;
        this.config = runtime.config();
        this.images = images;
        this.audit = runtime.audit();
        peersSecured = SecurityConfig.securesPeers(config.listeners());
        exposed = config.listeners().stream()
                .filter(listener -> (listener.grpc() || listener.kafka() || listener.amqp())
                        && !listener.bind().loopback())
                .map(Listener::name)
                .toList();
        Optional<SecurityMode> last = ModeMarker.load(directory.files(), config.dataDir());
        if (last.equals(Optional.of(SecurityMode.ENFORCED)) && !peersSecured) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "The cluster is in enforced mode, so its brokers must authenticate each other. Configure "
                            + SecurityConfig.PEER_REQUIREMENTS + ".");
        }
        initialMode = last.filter(SecurityMode.ENFORCED::equals)
                .orElse(config.security().mode());
        boolean member = directory.clusterId().isPresent();
        // Any other broker learns only from the controller whether admin has yet to be created.
        if (!member && config.foundsAlone()) {
            config.security().adminPasswordFile().ifPresent(NodeSecurity::readPassword);
        }
        state = new SecurityState(
                images::image,
                images::isCurrent,
                initialMode,
                mayBeEnforced(
                        last, peersSecured, !config.peerIdentities().isEmpty(), member, directory.featureLevel()));
        env = new Logins.Environment(
                runtime.clock(),
                runtime.random(),
                runtime.scheduler(),
                new PasswordHasher(runtime.threads().passwords(), runtime.random()),
                audit);
        issuers = new NodeIssuers(runtime, state);
        logins = new Logins(env, state, certificateNames(), issuers.verifier());
        runtime.live().onChange(BrokerConfig::peerIdentities, names -> state.changed());
        authorizer = authorizers.apply(
                new AclAuthorizer(state, !config.peerIdentities().isEmpty(), audit));
        registerMetrics();
    }

    /**
     * Whether a starting broker must assume enforced mode. A recorded mode that is not enforced proves nothing, because the broker may have
     * stopped just before the switch. A recorded feature level does, because the cluster cannot raise it without this broker. Without a
     * record, a broker's certificate is enough to join an enforced cluster, even if some listener of this broker lacks TLS.
     */
    static boolean mayBeEnforced(
            Optional<SecurityMode> last, boolean peersSecured, boolean identified, boolean member, int featureLevel) {
        boolean predatesSecurity = member && featureLevel < Feature.SECURITY.level();
        boolean possible = peersSecured || (identified && last.isEmpty());
        return last.equals(Optional.of(SecurityMode.ENFORCED)) || (possible && !predatesSecurity);
    }

    Logins logins() {
        return logins;
    }

    Authorizer authorizer() {
        return authorizer;
    }

    /** Why this broker is not ready for clients although its metadata is current. */
    Optional<String> obstacle() {
        if (!images.isCurrent() || !images.has(Feature.SECURITY)) {
            return Optional.empty();
        }
        if (!state.ready()) {
            return Optional.of(("The cluster has not adopted security.mode: enforced yet. " + initialFailure).strip());
        }
        InitialSecurity initial = awaited;
        return initial != null && initial.pending()
                ? Optional.of(
                        ("The cluster has not adopted the initial security settings yet. " + initialFailure).strip())
                : Optional.empty();
    }

    /** The services for the listeners, and those that serve dry runs. */
    record Started(SecurityServices services, SecurityServices dryRuns) {}

    /** Starts to follow the cluster's security state. Call it once. */
    Started start(ControllerProposals proposals, MetadataChanges metadata) {
        SecurityChanges changes = new SecurityChanges(
                runtime.random(),
                command -> CompletableFuture.completedFuture(command)
                        .thenCompose(change -> metadata.propose(proposals.changeSecurity(images.ready(), change)))
                        .thenApply(ClusterImage::security),
                () -> metadata.latest().thenApply(image -> {
                    // It fails like a change if the feature level is too low.
                    var unused = proposals.changeSecurity(image, SecurityCommand.getDefaultInstance());
                    return image.security();
                }),
                audit);
        InitialSecurity initial = new InitialSecurity(
                new Principal(Principal.BROKER, runtime.node().toString()),
                initialMode,
                config.security().adminPasswordFile().map(file -> () -> readPassword(file)),
                state,
                env.hasher(),
                changes);
        awaited = initial;
        images.onImage(image -> follow());
        later(START_INTERVAL, () -> initialize(initial));
        SecurityAdmin.Settings settings = new SecurityAdmin.Settings(
                config.security().mode(),
                this::peerIdentities,
                peersSecured ? Optional.empty() : Optional.of(SecurityConfig.PEER_REQUIREMENTS),
                exposed);
        SecurityServices services = new SecurityServices(
                logins,
                authorizer,
                new SecurityAdmin(env, settings, state, changes),
                new IssuerAdmin(env, state, changes, issuers.keys(), issuers.verifier()),
                issuers.codeFlow().map(logins::signIn),
                audit);
        SecurityChanges none = changes.dryRun(state, runtime.clock());
        return new Started(
                services,
                new SecurityServices(
                        ReadOnly.of(AuthenticationService.class, logins, "mode"),
                        authorizer,
                        new SecurityAdmin(env, settings, state, none),
                        new IssuerAdmin(env, state, none, issuers.keys(), issuers.verifier()),
                        Optional.empty(),
                        audit));
    }

    private void initialize(InitialSecurity initial) {
        if (!images.isCurrent()) {
            later(START_INTERVAL, () -> initialize(initial));
            return;
        }
        follow();
        if (!initial.pending()) {
            awaited = null;
            return;
        }
        var unused = CompletableFuture.completedFuture(initial)
                .thenCompose(InitialSecurity::apply)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        BrokerException rejection = ErrorMapping.toBrokerException(failure);
                        if (!rejection.code().retriable()
                                && rejection.code().kind() != ErrorCode.Kind.UNKNOWN_OUTCOME) {
                            awaited = null; // it needs an operator, and only enforced mode must stay closed meanwhile
                        }
                        String cause = String.valueOf(rejection.getMessage());
                        if (!cause.equals(initialFailure)) {
                            LOG.warn("cannot apply the security settings yet cause={}", cause);
                        }
                        initialFailure = cause;
                        later(RETRY_INTERVAL, () -> initialize(initial));
                    }
                });
    }

    private synchronized void follow() {
        boolean ready = state.ready();
        SecurityImage image = state.image();
        if (image != seen) {
            seen = image;
            state.changed();
        }
        if (ready) {
            issuers.follow();
        }
        if (ready && image.mode() != marked) {
            report(image);
            mark(image.mode());
        }
    }

    private void mark(SecurityMode mode) {
        try {
            if (images.has(Feature.SECURITY)) {
                ModeMarker.store(runtime.disk().files(), config.dataDir(), mode);
            }
            marked = mode;
        } catch (IOException e) {
            LOG.error("cannot record the security mode dir={} cause={}", config.dataDir(), e.toString());
            later(RETRY_INTERVAL, this::follow);
        }
    }

    private void report(SecurityImage image) {
        SecurityMode mode = image.mode();
        LOG.info("security mode={}", mode.label());
        if (mode != SecurityMode.ENFORCED && !exposed.isEmpty()) {
            LOG.warn(
                    "permissions are not enforced, so any client that can connect may read, write and delete all data; see docs/security/access.md mode={} listeners={}",
                    mode.label(),
                    exposed);
        }
        SecurityMode configured = config.security().mode();
        if (image.modeChosen() && configured != SecurityMode.OPEN && configured != mode) {
            LOG.warn(
                    "security.mode applies only until a mode is chosen; use gq-admin set-security-mode configured={} mode={}",
                    configured.label(),
                    mode.label());
        }
    }

    private void registerMetrics() {
        BrokerMetrics metrics = runtime.metrics();
        for (SecurityMode mode : SecurityMode.values()) {
            metrics.gauge(
                    "gq_security_mode",
                    "1 for the security mode that this broker applies",
                    Map.of("mode", mode.label()),
                    () -> state.mode() == mode ? 1 : 0);
        }
        metrics.gauge(
                "gq_security_unprotected_listeners",
                "Client listeners that other machines can reach while the security mode is not enforced",
                Map.of(),
                () -> state.mode() == SecurityMode.ENFORCED ? 0 : exposed.size());
        metrics.gauge(
                "gq_security_sessions",
                "Open sessions, including anonymous ones and those of brokers",
                Map.of(),
                logins::sessionCount);
    }

    private void later(Duration delay, Runnable task) {
        runtime.scheduler().after(delay, () -> runtime.threads().calls().execute(task));
    }

    private List<String> peerIdentities() {
        return runtime.live().current().peerIdentities();
    }

    private CertificateNames certificateNames() {
        Optional<Path> brokersCa = config.grpcListeners().get(0).tls().flatMap(ListenerTls::caFile);
        Set<String> brokerListeners = new HashSet<>();
        Set<String> userListeners = new HashSet<>();
        for (Listener listener : config.listeners()) {
            Optional<Path> ca = listener.tls().flatMap(ListenerTls::caFile);
            if (ca.equals(brokersCa)) {
                brokerListeners.add(listener.name());
            }
            if (ca.isPresent()) {
                userListeners.add(listener.name());
            }
        }
        return new CertificateNames(this::peerIdentities, brokerListeners, userListeners);
    }

    private static String readPassword(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Passwords.check(Passwords.read(in));
        } catch (IOException | BrokerException e) {
            String reason = e instanceof FileSystemException ? "it is missing or not readable" : e.getMessage();
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "Cannot create the superuser admin from security.admin_password_file " + file + ": " + reason,
                    e);
        }
    }
}
