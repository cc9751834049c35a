package io.gq.client.internal;

import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.ResourceType;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.security.UserDescription;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.ListUsersResponse;
import io.gq.proto.v1.QuotaEntityInfo;
import io.gq.proto.v1.QuotaInfo;
import io.gq.proto.v1.TenantInfo;
import io.gq.proto.v1.TokenInfo;
import io.gq.proto.v1.UserInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between the security model and its messages. Reading an invalid message throws INVALID_REQUEST. */
public final class SecurityCodec {

    private SecurityCodec() {}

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

    public static UserDescription description(ListUsersResponse.Entry entry) {
        Map<ScramMechanism, Integer> iterations = new HashMap<>();
        entry.getScramIterationsMap()
                .forEach((name, count) ->
                        ScramMechanism.named(name).ifPresent(mechanism -> iterations.put(mechanism, count)));
        return new UserDescription(user(entry.getUser()), entry.getTenant(), iterations);
    }

    public static Token token(TokenInfo token) {
        return new Token(
                token.getId(), token.getOwner(), token.getDescription(), token.getCreatedMs(), token.getExpiresMs());
    }

    public static AclList acls(List<Acl> acls) {
        AclList.Builder list = AclList.newBuilder();
        acls.forEach(acl -> list.addAcls(filter(AclFilter.of(acl))));
        return list.build();
    }

    public static List<Acl> acls(AclList list) {
        return list.getAclsList().stream().map(SecurityCodec::acl).toList();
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

    /** An empty text or the code 0 matches any value. */
    public static AclBinding filter(AclFilter filter) {
        return AclBinding.newBuilder()
                .setResourceType(code(filter.resourceType()))
                .setName(text(filter.name()))
                .setPattern(code(filter.pattern()))
                .setPrincipal(text(filter.principal()))
                .setHost(text(filter.host()))
                .setOperation(code(filter.operation()))
                .setPermission(code(filter.permission()))
                .build();
    }

    public static Quota quota(QuotaInfo quota) {
        return new Quota(entity(quota.getEntity()), quota.getLimitsMap());
    }

    public static QuotaEntityInfo entity(QuotaEntity entity) {
        return QuotaEntityInfo.newBuilder()
                .setUser(text(entity.user()))
                .setClientId(text(entity.clientId()))
                .setIp(text(entity.ip()))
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

    private static int code(@Nullable KafkaCoded constant) {
        return constant == null ? 0 : constant.code();
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
