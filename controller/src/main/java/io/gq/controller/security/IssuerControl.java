package io.gq.controller.security;

import static io.gq.controller.security.SecurityControl.rejected;

import io.gq.controller.image.SecurityImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Issuer;
import io.gq.core.security.Quota;
import java.util.Map;

/** The rules for changing identity providers. */
final class IssuerControl {

    /** Every broker fetches the keys of each. */
    static final int ISSUERS_MAX = 32;

    private IssuerControl() {}

    static SecurityImage put(SecurityImage security, Issuer issuer) {
        if (security.issuer(issuer.alias()).filter(issuer::equals).isPresent()) {
            return security;
        }
        for (Issuer other : security.issuers()) {
            if (other.url().equals(issuer.url()) && !other.alias().equals(issuer.alias())) {
                throw rejected(
                        "Issuer '" + other.alias() + "' already has this URL. Change that issuer, or delete it first.");
            }
        }
        // Its users would otherwise be unconfined until someone creates the tenant.
        if (issuer.alias().contains(".") && security.tenantOf(issuer.alias()).isEmpty()) {
            throw new BrokerException(
                    ErrorCode.UNKNOWN_TENANT,
                    "The dot in the alias '" + issuer.alias()
                            + "' confines its users to a tenant that does not exist. Create the tenant, or omit the dot.");
        }
        SecurityImage next = security.withIssuer(issuer);
        if (next.issuers().size() > ISSUERS_MAX) {
            throw rejected("A cluster holds at most " + ISSUERS_MAX + " issuers. Delete unused ones first.");
        }
        return next;
    }

    /** Its ACLs go too, because a later issuer or a certificate could claim their names. */
    static SecurityImage delete(SecurityImage security, String alias) {
        Issuer issuer = security.issuer(alias)
                .orElseThrow(
                        () -> new BrokerException(ErrorCode.UNKNOWN_ISSUER, "Issuer '" + alias + "' does not exist."));
        SecurityImage next = security.withoutIssuer(alias)
                .withAcls(security.acls()
                        .without(security.acls().all().stream()
                                .filter(issuer::owns)
                                .toList()));
        for (Quota quota : security.quotas()) {
            if (issuer.owns(quota.entity())) {
                next = next.withQuota(new Quota(quota.entity(), Map.of()));
            }
        }
        return next;
    }
}
