package io.gq.controller.image;

import com.google.protobuf.ByteString;
import io.gq.core.security.Issuer;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.service.Identity;
import io.gq.proto.v1.SecurityId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The users, tokens, ACLs, quotas, tenants, issuers and mode of a cluster. Immutable; cluster images share it until one of these changes. */
public final class SecurityImage {

    public static final SecurityImage EMPTY = new SecurityImage();

    // Assigned only in a copy that has not been returned yet.
    private @Nullable SecurityMode mode;
    private ByteString secret = ByteString.EMPTY;
    private long lastRequestId;
    private AclTable acls = AclTable.EMPTY;
    private PersistentMap<String, Account> accounts = PersistentMap.empty(Comparator.naturalOrder());
    private PersistentMap<String, StoredToken> tokens = PersistentMap.empty(Comparator.naturalOrder());
    private PersistentMap<QuotaEntity, Quota> quotas = PersistentMap.empty(Comparator.naturalOrder());
    private PersistentMap<String, Tenant> tenants = PersistentMap.empty(Comparator.naturalOrder());

    private PersistentMap<String, Issuer> issuers = PersistentMap.empty(Comparator.naturalOrder());

    private PersistentMap<String, SecurityId> ids = PersistentMap.empty(Comparator.naturalOrder());

    private SecurityImage() {}

    public SecurityMode mode() {
        return mode == null ? SecurityMode.OPEN : mode;
    }

    /** Once true, the brokers' {@code security.mode} has no effect. */
    public boolean modeChosen() {
        return mode != null;
    }

    /** Random bytes that only brokers know; empty until the first change. */
    public ByteString secret() {
        return secret;
    }

    public long lastRequestId() {
        return lastRequestId;
    }

    public AclTable acls() {
        return acls;
    }

    public List<Account> accounts() {
        return accounts.values();
    }

    public Optional<Account> account(String user) {
        return Optional.ofNullable(accounts.get(user));
    }

    /** Looks at every user. */
    public boolean hasSuperuser() {
        return accounts().stream().anyMatch(account -> account.user().superuser());
    }

    public List<StoredToken> tokens() {
        return tokens.values();
    }

    public Optional<StoredToken> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    public List<Quota> quotas() {
        return quotas.values();
    }

    public Optional<Quota> quota(QuotaEntity entity) {
        return Optional.ofNullable(quotas.get(entity));
    }

    public List<Tenant> tenants() {
        return tenants.values();
    }

    public Optional<Tenant> tenant(String name) {
        return Optional.ofNullable(tenants.get(name));
    }

    /** The tenant that owns a user, topic, group or transactional id with this name. */
    public Optional<Tenant> tenantOf(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? Optional.empty() : tenant(name.substring(0, dot));
    }

    /** Sorted by alias. */
    public List<Issuer> issuers() {
        return issuers.values();
    }

    public Optional<Issuer> issuer(String alias) {
        return Optional.ofNullable(issuers.get(alias));
    }

    /** The issuer whose alias qualifies this name of a user. */
    public Optional<Issuer> issuerOf(String name) {
        return Issuer.aliasOf(name).flatMap(this::issuer);
    }

    /** Identifies a user, tenant or issuer, or the fact that there is none with this name. */
    public Identity identity(Identity.Kind kind, String name) {
        if (!has(kind, name)) {
            return kind.of(name, Identity.NONE);
        }
        SecurityId stored = ids.get(key(kind, name));
        return kind.of(name, Long.toHexString(stored == null ? 0 : stored.getId()));
    }

    public boolean has(Identity.Kind kind, String name) {
        return switch (kind) {
            case USER -> accounts.contains(name);
            case TENANT -> tenants.contains(name);
            case ISSUER -> issuers.contains(name);
            default -> throw new IllegalArgumentException("kind: " + kind + " (expected: USER, TENANT or ISSUER)");
        };
    }

    List<SecurityId> ids() {
        return ids.values();
    }

    private static String key(Identity.Kind kind, String name) {
        return kind + ":" + name;
    }

    /** The size of the largest of the tables of users, tokens, quotas and tenants. */
    public int largestTable() {
        return Math.max(Math.max(accounts.size(), tokens.size()), Math.max(quotas.size(), tenants.size()));
    }

    public SecurityImage withMode(SecurityMode chosen) {
        return copy(next -> next.mode = chosen);
    }

    /** Records the latest change. The secret is kept if there is one. */
    public SecurityImage withRequest(long requestId, ByteString firstSecret) {
        return copy(next -> {
            next.lastRequestId = requestId;
            next.secret = secret.isEmpty() ? firstSecret : secret;
        });
    }

    public SecurityImage withAcls(AclTable table) {
        return copy(next -> next.acls = table);
    }

    public SecurityImage withAccount(Account account) {
        return copy(next -> next.accounts = accounts.with(account.user().name(), account));
    }

    public SecurityImage withoutAccount(String user) {
        return copy(next -> {
            next.accounts = accounts.without(user);
            next.ids = ids.without(key(Identity.Kind.USER, user));
        });
    }

    public SecurityImage withToken(StoredToken token) {
        return copy(next -> next.tokens = tokens.with(token.token().id(), token));
    }

    public SecurityImage withoutTokens(Predicate<Token> removed) {
        return copy(next -> tokens().stream()
                .map(StoredToken::token)
                .filter(removed)
                .forEach(token -> next.tokens = next.tokens.without(token.id())));
    }

    /** A quota without limits is deleted. */
    public SecurityImage withQuota(Quota quota) {
        return copy(next -> next.quotas =
                quota.limits().isEmpty() ? quotas.without(quota.entity()) : quotas.with(quota.entity(), quota));
    }

    public SecurityImage withTenant(Tenant tenant) {
        return copy(next -> next.tenants = tenants.with(tenant.name(), tenant));
    }

    public SecurityImage withoutTenant(String name) {
        return copy(next -> {
            next.tenants = tenants.without(name);
            next.ids = ids.without(key(Identity.Kind.TENANT, name));
        });
    }

    public SecurityImage withIssuer(Issuer issuer) {
        return copy(next -> next.issuers = issuers.with(issuer.alias(), issuer));
    }

    public SecurityImage withoutIssuer(String alias) {
        return copy(next -> {
            next.issuers = issuers.without(alias);
            next.ids = ids.without(key(Identity.Kind.ISSUER, alias));
        });
    }

    public SecurityImage withId(Identity.Kind kind, String name, long id) {
        return withId(
                SecurityId.newBuilder().setObject(key(kind, name)).setId(id).build());
    }

    SecurityImage withId(SecurityId id) {
        return copy(next -> next.ids = ids.with(id.getObject(), id));
    }

    private SecurityImage copy(Consumer<SecurityImage> change) {
        SecurityImage next = new SecurityImage();
        next.mode = mode;
        next.secret = secret;
        next.lastRequestId = lastRequestId;
        next.acls = acls;
        next.accounts = accounts;
        next.tokens = tokens;
        next.quotas = quotas;
        next.tenants = tenants;
        next.issuers = issuers;
        next.ids = ids;
        change.accept(next);
        return next;
    }
}
