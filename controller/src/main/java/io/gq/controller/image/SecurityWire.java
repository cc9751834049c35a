package io.gq.controller.image;

import com.google.protobuf.ByteString;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.ResourceType;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.IssuerInfo;
import io.gq.proto.v1.QuotaEntityInfo;
import io.gq.proto.v1.QuotaInfo;
import io.gq.proto.v1.ScramRecord;
import io.gq.proto.v1.SecurityId;
import io.gq.proto.v1.SecurityRecord;
import io.gq.proto.v1.TenantInfo;
import io.gq.proto.v1.TokenInfo;
import io.gq.proto.v1.TokenRecord;
import io.gq.proto.v1.UserInfo;
import io.gq.proto.v1.UserRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between the security model and its messages. Reading an invalid message throws INVALID_REQUEST. */
public final class SecurityWire {

    private SecurityWire() {}

    static SecurityRecord toRecord(SecurityImage image) {
        return SecurityRecord.newBuilder()
                .setMode(image.modeChosen() ? image.mode().label() : "")
                .setSecret(image.secret())
                .setLastRequestId(image.lastRequestId())
                .addAllUsers(
                        image.accounts().stream().map(SecurityWire::account).toList())
                .addAllTokens(
                        image.tokens().stream().map(SecurityWire::storedToken).toList())
                .addAllAcls(acls(image.acls().all()).getAclsList())
                .addAllQuotas(image.quotas().stream().map(SecurityWire::quota).toList())
                .addAllTenants(
                        image.tenants().stream().map(SecurityWire::tenant).toList())
                .addAllIssuers(image.issuers().stream().map(IssuerWire::encode).toList())
                .addAllIds(image.ids())
                .build();
    }

    static SecurityImage fromRecord(SecurityRecord stored) {
        SecurityImage image = SecurityImage.EMPTY
                .withRequest(stored.getLastRequestId(), stored.getSecret())
                .withAcls(AclTable.EMPTY.with(
                        stored.getAclsList().stream().map(SecurityWire::acl).toList()));
        for (UserRecord user : stored.getUsersList()) {
            image = image.withAccount(account(user));
        }
        for (TokenRecord token : stored.getTokensList()) {
            image = image.withToken(storedToken(token));
        }
        for (QuotaInfo quota : stored.getQuotasList()) {
            image = image.withQuota(new Quota(entity(quota.getEntity()), quota.getLimitsMap()));
        }
        for (TenantInfo tenant : stored.getTenantsList()) {
            image = image.withTenant(tenant(tenant));
        }
        for (IssuerInfo issuer : stored.getIssuersList()) {
            image = image.withIssuer(IssuerWire.decode(issuer));
        }
        for (SecurityId id : stored.getIdsList()) {
            image = image.withId(id);
        }
        return stored.getMode().isEmpty() ? image : image.withMode(SecurityMode.parse(stored.getMode()));
    }

    public static UserInfo user(User user) {
        return UserInfo.newBuilder()
                .setName(user.name())
                .setSuperuser(user.superuser())
                .setTenantAdmin(user.tenantAdmin())
                .setDisabled(user.disabled())
                .setCertificateLogin(user.certificateLogin())
                .addAllRoles(user.roles())
                .build();
    }

    public static User user(UserInfo user) {
        return new User(
                user.getName(),
                user.getSuperuser(),
                user.getTenantAdmin(),
                user.getDisabled(),
                user.getCertificateLogin(),
                user.getRolesList());
    }

    public static AlterUserRequest change(String name, UserChange change) {
        AlterUserRequest.Builder request = AlterUserRequest.newBuilder().setName(name);
        Optional.ofNullable(change.superuser()).ifPresent(request::setSuperuser);
        Optional.ofNullable(change.tenantAdmin()).ifPresent(request::setTenantAdmin);
        Optional.ofNullable(change.disabled()).ifPresent(request::setDisabled);
        Optional.ofNullable(change.certificateLogin()).ifPresent(request::setCertificateLogin);
        Optional.ofNullable(change.roles())
                .ifPresent(roles -> request.getRolesBuilder().addAllNames(roles));
        return request.build();
    }

    public static UserChange change(AlterUserRequest request) {
        return new UserChange(
                request.hasSuperuser() ? request.getSuperuser() : null,
                request.hasTenantAdmin() ? request.getTenantAdmin() : null,
                request.hasDisabled() ? request.getDisabled() : null,
                request.hasCertificateLogin() ? request.getCertificateLogin() : null,
                request.hasRoles() ? request.getRoles().getNamesList() : null);
    }

    public static UserRecord account(Account account) {
        return UserRecord.newBuilder()
                .setUser(user(account.user()))
                .addAllCredentials(account.credentials().values().stream()
                        .map(SecurityWire::scram)
                        .toList())
                .build();
    }

    public static Account account(UserRecord stored) {
        return Account.of(
                user(stored.getUser()),
                stored.getCredentialsList().stream().map(SecurityWire::scram).toList());
    }

    public static ScramRecord scram(ScramCredential credential) {
        return ScramRecord.newBuilder()
                .setMechanism(credential.mechanism().code())
                .setSalt(ByteString.copyFrom(credential.salt()))
                .setIterations(credential.iterations())
                .setStoredKey(ByteString.copyFrom(credential.storedKey()))
                .setServerKey(ByteString.copyFrom(credential.serverKey()))
                .build();
    }

    public static ScramCredential scram(ScramRecord stored) {
        return new ScramCredential(
                KafkaCoded.of(ScramMechanism.class, stored.getMechanism()),
                stored.getSalt().toByteArray(),
                stored.getIterations(),
                stored.getStoredKey().toByteArray(),
                stored.getServerKey().toByteArray());
    }

    public static TokenInfo token(Token token) {
        return TokenInfo.newBuilder()
                .setId(token.id())
                .setOwner(token.owner())
                .setDescription(token.description())
                .setCreatedMs(token.createdMs())
                .setExpiresMs(token.expiresMs())
                .build();
    }

    public static TokenRecord storedToken(StoredToken stored) {
        return TokenRecord.newBuilder()
                .setToken(token(stored.token()))
                .setTextSha256(stored.textSha256())
                .build();
    }

    public static StoredToken storedToken(TokenRecord stored) {
        TokenInfo token = stored.getToken();
        return new StoredToken(
                new Token(
                        token.getId(),
                        token.getOwner(),
                        token.getDescription(),
                        token.getCreatedMs(),
                        token.getExpiresMs()),
                stored.getTextSha256());
    }

    public static AclList acls(List<Acl> acls) {
        AclList.Builder list = AclList.newBuilder();
        acls.forEach(acl -> list.addAcls(AclBinding.newBuilder()
                .setResourceType(acl.resourceType().code())
                .setName(acl.name())
                .setPattern(acl.pattern().code())
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setOperation(acl.operation().code())
                .setPermission(acl.permission().code())));
        return list.build();
    }

    public static List<Acl> acls(AclList list) {
        return list.getAclsList().stream().map(SecurityWire::acl).toList();
    }

    private static Acl acl(AclBinding acl) {
        return new Acl(
                KafkaCoded.of(ResourceType.class, acl.getResourceType()),
                acl.getName(),
                KafkaCoded.of(PatternType.class, acl.getPattern()),
                acl.getPrincipal(),
                acl.getHost(),
                KafkaCoded.of(Operation.class, acl.getOperation()),
                KafkaCoded.of(Permission.class, acl.getPermission()));
    }

    public static AclFilter filter(AclBinding filter) {
        return new AclFilter(
                orAny(ResourceType.class, filter.getResourceType()),
                orNull(filter.getName()),
                orAny(PatternType.class, filter.getPattern()),
                orNull(filter.getPrincipal()),
                orNull(filter.getHost()),
                orAny(Operation.class, filter.getOperation()),
                orAny(Permission.class, filter.getPermission()));
    }

    public static QuotaInfo quota(Quota quota) {
        return QuotaInfo.newBuilder()
                .setEntity(entity(quota.entity()))
                .putAllLimits(quota.limits())
                .build();
    }

    public static QuotaEntityInfo entity(QuotaEntity entity) {
        return QuotaEntityInfo.newBuilder()
                .setUser(Objects.requireNonNullElse(entity.user(), ""))
                .setClientId(Objects.requireNonNullElse(entity.clientId(), ""))
                .setIp(Objects.requireNonNullElse(entity.ip(), ""))
                .build();
    }

    public static QuotaEntity entity(QuotaEntityInfo entity) {
        return new QuotaEntity(orNull(entity.getUser()), orNull(entity.getClientId()), orNull(entity.getIp()));
    }

    public static TenantInfo tenant(Tenant tenant) {
        return TenantInfo.newBuilder()
                .setName(tenant.name())
                .setTopicsMax(tenant.topicsMax())
                .setPartitionsMax(tenant.partitionsMax())
                .setBytesMax(tenant.bytesMax())
                .build();
    }

    public static Tenant tenant(TenantInfo tenant) {
        return new Tenant(tenant.getName(), tenant.getTopicsMax(), tenant.getPartitionsMax(), tenant.getBytesMax());
    }

    private static <E extends Enum<E> & KafkaCoded> @Nullable E orAny(Class<E> type, int code) {
        return code == 0 ? null : KafkaCoded.of(type, code);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
