package io.gq.controller.security;

import io.gq.controller.image.Account;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.IssuerWire;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.security.Issuer;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Tenant;
import io.gq.proto.v1.AlterQuotaRequest;
import io.gq.proto.v1.SecurityCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides security commands. The proposer has authorized the actor; the rules here are those that must hold against the latest state. */
public final class SecurityControl {

    /** Every broker keeps the tables in memory. */
    static final int ENTRIES_MAX = 10_000;

    static final int ACLS_MAX = 100_000;

    private SecurityControl() {}

    public static Decision decide(ClusterImage image, SecurityCommand command, long timestampMs) {
        if (image.featureLevel() < Feature.SECURITY.level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Security changes need feature level 3; run gq-admin finalize-upgrade.");
        }
        if (image.featureLevel() < needs(command).level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Issuers need feature level 4; run gq-admin finalize-upgrade.");
        }
        SecurityImage before = image.security();
        if (!before.secret().isEmpty() && command.getRequestId() == before.lastRequestId()) {
            return Decision.accepted(image);
        }
        return Decision.of(image, () -> {
            SecurityImage after = change(image, command, timestampMs);
            if (after == before) {
                return image;
            }
            SecurityIdentities.requireExpected(before, command);
            checkLimits(after);
            if (image.featureLevel() >= Feature.NAMED_IDENTITIES.level()) {
                after = SecurityIdentities.assign(before, after, command);
            }
            return image.change(timestampMs)
                    .security(after.withRequest(command.getRequestId(), command.getSecret()))
                    .build();
        });
    }

    /** The newest feature that the command depends on. */
    public static Feature needs(SecurityCommand command) {
        return command.hasPutIssuer()
                        || command.hasDeleteIssuer()
                        || command.getRestore().getIssuersCount() > 0
                ? Feature.ISSUERS
                : Feature.SECURITY;
    }

    private static SecurityImage change(ClusterImage image, SecurityCommand command, long timestampMs) {
        SecurityImage security = image.security();
        UserControl users = new UserControl(security, command.getPrivileged());
        return switch (command.getChangeCase()) {
            case SET_MODE -> setMode(image, SecurityMode.parse(command.getSetMode()));
            case INITIAL_MODE ->
                security.modeChosen() ? security : withMode(image, SecurityMode.parse(command.getInitialMode()));
            case FIRST_SUPERUSER -> users.createFirst(SecurityWire.account(command.getFirstSuperuser()));
            case CREATE_USER -> users.create(SecurityWire.account(command.getCreateUser()));
            case ALTER_USER ->
                users.alter(command.getAlterUser().getName(), SecurityWire.change(command.getAlterUser()));
            case ALTER_CREDENTIALS -> users.alterCredentials(command.getAlterCredentials());
            case DELETE_USER -> users.delete(command.getDeleteUser());
            case CREATE_TOKEN -> users.createToken(SecurityWire.storedToken(command.getCreateToken()), timestampMs);
            case REVOKE_TOKEN -> users.revokeToken(command.getRevokeToken());
            case CREATE_ACLS -> security.withAcls(security.acls().with(SecurityWire.acls(command.getCreateAcls())));
            case DELETE_ACLS -> security.withAcls(security.acls().without(SecurityWire.acls(command.getDeleteAcls())));
            case ALTER_QUOTA -> alterQuota(security, command.getAlterQuota());
            case PUT_TENANT -> putTenant(security, SecurityWire.tenant(command.getPutTenant()));
            case DELETE_TENANT -> deleteTenant(security, command.getDeleteTenant());
            case PUT_ISSUER -> IssuerControl.put(security, IssuerWire.decode(command.getPutIssuer()));
            case DELETE_ISSUER -> IssuerControl.delete(security, command.getDeleteIssuer());
            case RESTORE -> SecurityMerge.merge(security, command.getRestore(), command.getPrivileged(), timestampMs);
            case CHANGE_NOT_SET -> security;
        };
    }

    private static SecurityImage setMode(ClusterImage image, SecurityMode mode) {
        if (mode == SecurityMode.ENFORCED
                && image.security().accounts().stream().noneMatch(Account::isUsableSuperuser)) {
            throw rejected(
                    "No superuser can log in. Create one with gq-admin create-user --superuser before you enforce security.");
        }
        return withMode(image, mode);
    }

    private static SecurityImage withMode(ClusterImage image, SecurityMode mode) {
        if (mode == SecurityMode.ENFORCED && image.security().mode() != mode) {
            // A broker that missed the change could be restarted with settings that let it serve anyone.
            List<NodeId> down = image.brokers().stream()
                    .filter(broker -> !broker.alive())
                    .map(BrokerImage::node)
                    .toList();
            if (!down.isEmpty()) {
                throw rejected("Brokers " + down + " are down. Start or remove them before you enforce security.");
            }
        }
        return image.security().withMode(mode);
    }

    private static SecurityImage alterQuota(SecurityImage security, AlterQuotaRequest request) {
        QuotaEntity entity = SecurityWire.entity(request.getEntity());
        Map<String, Double> limits =
                new HashMap<>(security.quota(entity).map(Quota::limits).orElse(Map.of()));
        request.getUnsetList().forEach(limits::remove);
        limits.putAll(request.getSetMap());
        return security.withQuota(new Quota(entity, limits));
    }

    /** That tenant could read the dead letters of every share group, and would receive records from users outside it. */
    static SecurityImage putTenant(SecurityImage security, Tenant tenant) {
        if (tenant.name().equals("share")) {
            throw rejected("The prefix 'share.' is reserved for share groups. Choose another tenant name.");
        }
        return security.withTenant(tenant);
    }

    /** Its users would otherwise be released from its prefix. */
    private static SecurityImage deleteTenant(SecurityImage security, String name) {
        Tenant tenant = security.tenant(name)
                .orElseThrow(
                        () -> new BrokerException(ErrorCode.UNKNOWN_TENANT, "Tenant '" + name + "' does not exist."));
        if (security.accounts().stream()
                .anyMatch(account -> tenant.owns(account.user().name()))) {
            throw rejected("Tenant '" + name + "' still has users. Delete them first.");
        }
        for (Issuer issuer : security.issuers()) {
            if (tenant.owns(issuer.alias())) {
                throw rejected("Tenant '" + name + "' still has the issuer '" + issuer.alias() + "'. Delete it first.");
            }
        }
        return security.withoutTenant(name);
    }

    private static void checkLimits(SecurityImage security) {
        if (security.largestTable() > ENTRIES_MAX) {
            throw rejected("A cluster holds at most " + ENTRIES_MAX
                    + " each of users, tokens, quotas and tenants. Delete unused ones first.");
        }
        if (security.acls().size() > ACLS_MAX) {
            throw rejected(
                    "A cluster holds at most " + ACLS_MAX + " ACLs. Use prefixes and roles to reduce their number.");
        }
    }

    static BrokerException rejected(String message) {
        return new BrokerException(ErrorCode.SECURITY_CHANGE_REJECTED, message);
    }
}
