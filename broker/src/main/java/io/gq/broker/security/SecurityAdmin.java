package io.gq.broker.security;

import com.google.protobuf.ByteString;
import io.gq.broker.security.SecurityChanges.Action;
import io.gq.controller.image.Account;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.controller.image.StoredToken;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.QuotaKey;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Operation;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AlterQuotaRequest;
import io.gq.proto.v1.SecurityCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link SecurityAdminService}: authorizes the caller, derives credentials, and proposes the change. */
public final class SecurityAdmin implements SecurityAdminService {

    /** Keeps a command well below the size limit of a Raft entry. */
    private static final int ACLS_PER_COMMAND_MAX = 1_000;

    private static final Duration TOKEN_LIFETIME_MAX = Duration.ofDays(100 * 365);

    /**
     * The settings of this broker that matter here.
     *
     * @param peers the current {@code peer_identities}
     * @param peerRequirements what is missing before brokers authenticate each other; empty if nothing is
     */
    public record Settings(
            SecurityMode mode,
            Supplier<List<String>> peers,
            Optional<String> peerRequirements,
            List<String> exposedListeners) {}

    private final Logins.Environment env;
    private final Settings settings;
    private final SecurityState state;
    private final SecurityChanges changes;

    public SecurityAdmin(Logins.Environment env, Settings settings, SecurityState state, SecurityChanges changes) {
        this.env = env;
        this.settings = settings;
        this.state = state;
        this.changes = changes;
    }

    @Override
    public Status status(Principal caller) {
        return new Status(state.mode(), settings.mode(), settings.exposedListeners());
    }

    @Override
    public CompletableFuture<Void> setMode(Principal caller, SecurityMode mode) {
        AdminRights rights = rights(caller);
        rights.require(rights.privileged(), "set-security-mode");
        if (mode == SecurityMode.ENFORCED && settings.peerRequirements().isPresent()) {
            throw new BrokerException(
                    ErrorCode.SECURITY_CHANGE_REJECTED,
                    "Enforced mode needs brokers that authenticate each other. Configure "
                            + settings.peerRequirements().get() + ".");
        }
        return changes.propose(
                new Action(caller, "set-security-mode", "cluster", mode.label()),
                true,
                command().setSetMode(mode.label()));
    }

    @Override
    public CompletableFuture<Void> createUser(Principal caller, User user, @Nullable String password) {
        AdminRights rights = rights(caller);
        boolean first = user.superuser() && password != null && mayCreateFirstSuperuser(caller);
        rights.require(
                first || (rights.onUser(Operation.ALTER, user.name()) && rights.assigns(user.roles())), "create-user");
        if (password != null || user.certificateLogin()) {
            rights.requireNoToken("create-user");
        }
        checkNotPeer(user.name());
        Action action = onUser(caller, "create-user", user.name(), user.toString());
        return (password == null
                        ? CompletableFuture.completedFuture(List.<ScramCredential>of())
                        : env.hasher().credentials(password))
                .thenApply(credentials -> SecurityWire.account(Account.of(user, credentials)))
                .thenCompose(account -> first
                        ? changes.propose(action, true, command().setFirstSuperuser(account))
                        : changes.propose(action, rights.privileged(), command().setCreateUser(account)));
    }

    @Override
    public CompletableFuture<Void> alterUser(Principal caller, String name, UserChange change) {
        AdminRights rights = rights(caller);
        rights.require(
                rights.onUser(Operation.ALTER, name) && (change.roles() == null || rights.assigns(change.roles())),
                "alter-user");
        if (Boolean.TRUE.equals(change.certificateLogin())) {
            rights.requireNoToken("alter-user");
        }
        change.applyTo(User.named(name)); // validates the names before they enter the log
        return changes.propose(
                onUser(caller, "alter-user", name, change.toString()),
                rights.privileged(),
                command().setAlterUser(SecurityWire.change(name, change)));
    }

    @Override
    public CompletableFuture<Void> setPassword(Principal caller, String name, String password) {
        AdminRights rights = credentialRights(caller, name, "set-password");
        return env.hasher()
                .credentials(password)
                .thenCompose(set -> changes.propose(
                        onUser(caller, "set-password", name, ""),
                        rights.privileged(),
                        command().setAlterCredentials(credentials(name, set))));
    }

    @Override
    public CompletableFuture<Void> alterScram(
            Principal caller, String name, List<ScramCredential> set, Set<ScramMechanism> delete) {
        AdminRights rights = credentialRights(caller, name, "alter-scram");
        checkNotPeer(name);
        SecurityCommand.Credentials.Builder change = credentials(name, set)
                .addAllDelete(delete.stream().map(ScramMechanism::code).sorted().toList())
                .setCreatesUser(!set.isEmpty() && rights.onUser(Operation.ALTER, name));
        return changes.propose(
                onUser(caller, "alter-scram", name, "set " + set + ", delete " + delete),
                rights.privileged(),
                command().setAlterCredentials(change));
    }

    @Override
    public CompletableFuture<Void> deleteUser(Principal caller, String name) {
        AdminRights rights = rights(caller);
        rights.require(rights.onUser(Operation.ALTER, name), "delete-user");
        return changes.propose(
                onUser(caller, "delete-user", name, ""),
                rights.privileged(),
                command().setDeleteUser(name));
    }

    @Override
    public List<UserDescription> users(Principal caller) {
        AdminRights rights = rights(caller);
        rights.require(rights.administers(Operation.DESCRIBE), "list-users");
        SecurityImage image = state.image();
        return image.accounts().stream()
                .filter(account ->
                        rights.onUser(Operation.DESCRIBE, account.user().name()))
                .map(account -> new UserDescription(
                        account.user(),
                        image.tenantOf(account.user().name()).map(Tenant::name).orElse(""),
                        account.credentials().values().stream()
                                .collect(Collectors.toMap(ScramCredential::mechanism, ScramCredential::iterations))))
                .toList();
    }

    @Override
    public CompletableFuture<Token.Issued> createToken(
            Principal caller, String owner, String description, Duration lifetime) {
        AdminRights rights = credentialRights(caller, owner, "create-token");
        if (lifetime.isNegative() || lifetime.compareTo(TOKEN_LIFETIME_MAX) > 0) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "lifetime: " + lifetime + " (expected: 0 to 100 years)");
        }
        String text = TokenText.create(env.random());
        long nowMs = env.clock().millis();
        Token token = new Token(
                TokenText.id(text).orElseThrow(),
                owner,
                description,
                nowMs,
                lifetime.isZero() ? 0 : nowMs + lifetime.toMillis());
        StoredToken stored = new StoredToken(token, ByteString.copyFrom(TokenText.sha256(text)));
        return changes.propose(
                        onUser(caller, "create-token", owner, token.id()),
                        rights.privileged(),
                        command().setCreateToken(SecurityWire.storedToken(stored)))
                .thenApply(done -> new Token.Issued(token, text));
    }

    @Override
    public CompletableFuture<Void> revokeToken(Principal caller, String idOrText) {
        AdminRights rights = rights(caller);
        rights.require(!caller.isAnonymous(), "revoke-token");
        String id = TokenText.id(idOrText).orElse(idOrText);
        return changes.latest().thenCompose(image -> {
            String owner = image.token(id)
                    .map(stored -> stored.token().owner())
                    .filter(name -> rights.isSelf(name) || rights.onUser(Operation.ALTER, name))
                    .orElseThrow(() ->
                            new BrokerException(ErrorCode.UNKNOWN_TOKEN, "No token that you may revoke has this id."));
            return changes.propose(
                    onUser(caller, "revoke-token", owner, id),
                    rights.privileged(),
                    command().setRevokeToken(id));
        });
    }

    @Override
    public List<Token> tokens(Principal caller) {
        AdminRights rights = rights(caller);
        rights.require(!caller.isAnonymous(), "list-tokens");
        return state.image().tokens().stream()
                .map(StoredToken::token)
                .filter(token -> rights.isSelf(token.owner()) || rights.onUser(Operation.DESCRIBE, token.owner()))
                .sorted(Comparator.comparing(Token::owner).thenComparingLong(Token::createdMs))
                .toList();
    }

    @Override
    public CompletableFuture<Void> createAcls(Principal caller, List<Acl> acls) {
        AdminRights rights = rights(caller);
        rights.require(
                rights.administers(Operation.ALTER) && acls.stream().allMatch(rights.onAcls(Operation.ALTER)), "grant");
        checkCount("ACLs", acls);
        return changes.propose(
                new Action(caller, "grant", "cluster", acls.toString()),
                rights.privileged(),
                command().setCreateAcls(SecurityWire.acls(acls)));
    }

    @Override
    public CompletableFuture<List<List<Acl>>> deleteAcls(Principal caller, List<AclFilter> filters) {
        AdminRights rights = rights(caller);
        rights.require(rights.administers(Operation.ALTER), "revoke");
        checkCount("filters", filters);
        // This broker's image may lack an ACL that was just created through another one.
        return changes.latest().thenCompose(image -> {
            List<Acl> visible = image.acls().all().stream()
                    .filter(rights.onAcls(Operation.ALTER))
                    .toList();
            List<List<Acl>> matched = filters.stream()
                    .map(filter -> visible.stream().filter(filter::matches).toList())
                    .toList();
            List<Acl> all = matched.stream().flatMap(List::stream).distinct().toList();
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (int from = 0; from < all.size(); from += ACLS_PER_COMMAND_MAX) {
                List<Acl> part = all.subList(from, Math.min(all.size(), from + ACLS_PER_COMMAND_MAX));
                done = done.thenCompose(previous -> changes.propose(
                        new Action(caller, "revoke", "cluster", part.toString()),
                        rights.privileged(),
                        command().setDeleteAcls(SecurityWire.acls(part))));
            }
            return done.thenApply(deleted -> matched);
        });
    }

    @Override
    public List<Acl> acls(Principal caller, AclFilter filter) {
        AdminRights rights = rights(caller);
        rights.require(rights.administers(Operation.DESCRIBE), "list-acls");
        return state.image().acls().all().stream()
                .filter(filter::matches)
                .filter(rights.onAcls(Operation.DESCRIBE))
                .toList();
    }

    @Override
    public CompletableFuture<Void> alterQuota(
            Principal caller, QuotaEntity entity, Map<String, Double> set, Set<String> unset, boolean validateOnly) {
        AdminRights rights = rights(caller);
        rights.require(rights.onCluster(Operation.ALTER_CONFIGS), "set-quota");
        QuotaKey.check(entity, set, unset);
        Quota validated = new Quota(entity, set);
        if (validateOnly) {
            return CompletableFuture.completedFuture(null);
        }
        return changes.propose(
                new Action(caller, "set-quota", entity.toString(), "set " + validated.limits() + ", unset " + unset),
                rights.privileged(),
                command()
                        .setAlterQuota(AlterQuotaRequest.newBuilder()
                                .setEntity(SecurityWire.entity(entity))
                                .putAllSet(set)
                                .addAllUnset(unset)));
    }

    @Override
    public List<Quota> quotas(Principal caller) {
        AdminRights rights = rights(caller);
        rights.require(rights.onCluster(Operation.DESCRIBE_CONFIGS), "list-quotas");
        return state.image().quotas();
    }

    @Override
    public CompletableFuture<Void> putTenant(Principal caller, Tenant tenant) {
        AdminRights rights = rights(caller);
        rights.require(rights.onCluster(Operation.ALTER), "set-tenant");
        return changes.propose(
                new Action(caller, "set-tenant", "tenant:" + tenant.name(), tenant.toString()),
                rights.privileged(),
                command().setPutTenant(SecurityWire.tenant(tenant)));
    }

    @Override
    public CompletableFuture<Void> deleteTenant(Principal caller, String name) {
        AdminRights rights = rights(caller);
        rights.require(rights.onCluster(Operation.ALTER), "delete-tenant");
        Tenant validated = new Tenant(name, 0, 0, 0);
        return changes.propose(
                new Action(caller, "delete-tenant", "tenant:" + name, ""),
                rights.privileged(),
                command().setDeleteTenant(validated.name()));
    }

    @Override
    public List<Tenant> tenants(Principal caller) {
        AdminRights rights = rights(caller);
        rights.require(rights.onCluster(Operation.DESCRIBE) || rights.tenant().isPresent(), "list-tenants");
        return rights.tenant().map(List::of).orElseGet(() -> state.image().tenants());
    }

    @Override
    public String idOf(Identity.Kind kind, String name) {
        return state.image().identity(kind, name).id();
    }

    @Override
    public CompletableFuture<Void> restore(Principal caller, ByteBuffer entries) {
        AdminRights rights = rights(caller);
        rights.require(rights.privileged(), "restore");
        rights.requireNoToken("restore");
        if (!entries.hasRemaining()) {
            return CompletableFuture.completedFuture(null);
        }
        RestoredEntries restored = RestoredEntries.decode(entries);
        restored.users().forEach(this::checkNotPeer);
        return changes.propose(
                new Action(caller, "restore", "cluster", restored.summary()),
                true,
                command().setRestore(restored.record()));
    }

    private AdminRights rights(Principal caller) {
        return AdminRights.of(state, caller, env.audit());
    }

    private AdminRights credentialRights(Principal caller, String user, String action) {
        AdminRights rights = rights(caller);
        rights.require(rights.isSelf(user) || rights.onUser(Operation.ALTER, user), action);
        rights.requireNoToken(action);
        return rights;
    }

    /** Without {@code peer_identities} there is no broker certificate to use, and a local caller can already act as a broker. */
    private boolean mayCreateFirstSuperuser(Principal caller) {
        return settings.peers().get().isEmpty()
                && caller.origin().loopback()
                && state.mode() != SecurityMode.ENFORCED
                && !state.image().hasSuperuser();
    }

    private void checkNotPeer(String name) {
        if (settings.peers().get().contains(name)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "user: '" + name + "' (expected: a name that is not in peer_identities)");
        }
    }

    private static void checkCount(String what, List<?> items) {
        if (items.size() > ACLS_PER_COMMAND_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    what + ": " + items.size() + " (expected: <= " + ACLS_PER_COMMAND_MAX + " per request)");
        }
    }

    /** Also validates the name, so that only legal ones enter the controller's log and the audit log. */
    private static Action onUser(Principal caller, String operation, String user, String detail) {
        return new Action(
                caller, operation, Resource.user(User.named(user).name()).toString(), detail);
    }

    private static SecurityCommand.Credentials.Builder credentials(String user, List<ScramCredential> set) {
        return SecurityCommand.Credentials.newBuilder()
                .setUser(user)
                .addAllSet(set.stream().map(SecurityWire::scram).toList());
    }

    private static SecurityCommand.Builder command() {
        return SecurityCommand.newBuilder();
    }
}
