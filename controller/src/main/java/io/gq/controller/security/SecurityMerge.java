package io.gq.controller.security;

import io.gq.controller.image.Account;
import io.gq.controller.image.IssuerWire;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.controller.image.StoredToken;
import io.gq.core.security.Quota;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.IssuerInfo;
import io.gq.proto.v1.QuotaInfo;
import io.gq.proto.v1.SecurityRecord;
import io.gq.proto.v1.TenantInfo;
import io.gq.proto.v1.TokenRecord;
import io.gq.proto.v1.UserRecord;

/** Adds the entries of a backup that the cluster lacks. It replaces nothing, and ignores the mode and the secret. */
final class SecurityMerge {

    private SecurityMerge() {}

    static SecurityImage merge(SecurityImage before, SecurityRecord saved, boolean privileged, long nowMs) {
        SecurityImage next = before;
        for (TenantInfo tenant : saved.getTenantsList()) {
            if (next.tenant(tenant.getName()).isEmpty()) {
                next = SecurityControl.putTenant(next, SecurityWire.tenant(tenant));
            }
        }
        for (UserRecord user : saved.getUsersList()) {
            Account account = SecurityWire.account(user);
            if (next.account(account.user().name()).isEmpty()) {
                next = new UserControl(next, privileged).create(account);
            }
        }
        for (IssuerInfo issuer : saved.getIssuersList()) {
            if (next.issuers().stream()
                    .noneMatch(present -> present.alias().equals(issuer.getAlias())
                            || present.url().equals(issuer.getUrl()))) {
                next = IssuerControl.put(next, IssuerWire.decode(issuer));
            }
        }
        for (TokenRecord record : saved.getTokensList()) {
            StoredToken stored = SecurityWire.storedToken(record);
            // An old token must not log in as an existing user who only has the same name.
            if (before.account(stored.token().owner()).isEmpty()
                    && next.token(stored.token().id()).isEmpty()
                    && !stored.token().expired(nowMs)) {
                next = new UserControl(next, privileged).createToken(stored, nowMs);
            }
        }
        for (QuotaInfo info : saved.getQuotasList()) {
            Quota quota = new Quota(SecurityWire.entity(info.getEntity()), info.getLimitsMap());
            if (next.quota(quota.entity()).isEmpty()) {
                next = next.withQuota(quota);
            }
        }
        AclList acls = AclList.newBuilder().addAllAcls(saved.getAclsList()).build();
        return acls.getAclsCount() == 0 ? next : next.withAcls(next.acls().with(SecurityWire.acls(acls)));
    }
}
