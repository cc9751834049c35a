package io.gq.controller.security;

import io.gq.controller.image.Account;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.controller.image.StoredToken;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Quota;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.proto.v1.SecurityCommand;
import java.util.List;
import java.util.Map;

/**
 * Changes users and their credentials. Each method returns the next image or throws the rejection.
 *
 * @param privileged whether the actor may change superusers
 */
record UserControl(SecurityImage security, boolean privileged) {

    /** Users create their own tokens, so one of them must not be able to fill the table. */
    static final int TOKENS_PER_USER_MAX = 100;

    SecurityImage createFirst(Account account) {
        if (security.hasSuperuser()) {
            throw SecurityControl.rejected("The cluster already has a superuser. Log in to create more users.");
        }
        return create(account);
    }

    SecurityImage create(Account account) {
        String name = account.user().name();
        if (security.account(name).isPresent()) {
            throw new BrokerException(ErrorCode.USER_EXISTS, "User '" + name + "' already exists.");
        }
        return put(account);
    }

    SecurityImage alter(String name, UserChange change) {
        Account account = find(name);
        return keepingSuperuser(account, put(new Account(change.applyTo(account.user()), account.credentials())));
    }

    SecurityImage alterCredentials(SecurityCommand.Credentials change) {
        String name = change.getUser();
        Account account = change.getCreatesUser() && security.account(name).isEmpty()
                ? Account.of(User.named(name), List.of())
                : find(name);
        List<ScramMechanism> delete = change.getDeleteList().stream()
                .map(code -> KafkaCoded.of(ScramMechanism.class, code))
                .toList();
        for (ScramMechanism mechanism : delete) {
            if (!account.credentials().containsKey(mechanism)) {
                throw new BrokerException(
                        ErrorCode.UNKNOWN_USER, "User '" + name + "' has no " + mechanism.saslName() + " credential.");
            }
        }
        List<ScramCredential> set =
                change.getSetList().stream().map(SecurityWire::scram).toList();
        return keepingSuperuser(account, put(account.with(set, delete)));
    }

    /** Leaves nothing for a later user of the same name to inherit. */
    SecurityImage delete(String name) {
        Account account = find(name);
        SecurityImage next = security.withoutAccount(name)
                .withoutTokens(token -> token.owner().equals(name))
                .withAcls(security.acls().without(security.acls().of(Acl.USER + name)));
        for (Quota quota : security.quotas()) {
            if (name.equals(quota.entity().user())) {
                next = next.withQuota(new Quota(quota.entity(), Map.of()));
            }
        }
        return keepingSuperuser(account, next);
    }

    SecurityImage createToken(StoredToken created, long nowMs) {
        String owner = find(created.token().owner()).user().name();
        SecurityImage next =
                security.withoutTokens(token -> token.expired(nowMs)).withToken(created);
        if (next.tokens().stream()
                        .filter(stored -> stored.token().owner().equals(owner))
                        .count()
                > TOKENS_PER_USER_MAX) {
            throw SecurityControl.rejected(
                    "User '" + owner + "' already has " + TOKENS_PER_USER_MAX + " tokens. Revoke unused ones first.");
        }
        return next;
    }

    SecurityImage revokeToken(String id) {
        StoredToken stored = security.token(id)
                .orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_TOKEN, "No token has this id."));
        checkPrivilege(find(stored.token().owner()).user());
        return security.withoutTokens(stored.token()::equals);
    }

    private Account find(String name) {
        Account account = security.account(name)
                .orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_USER, "User '" + name + "' does not exist."));
        checkPrivilege(account.user());
        return account;
    }

    private SecurityImage put(Account account) {
        User user = account.user();
        checkPrivilege(user);
        if (user.tenantAdmin() && security.tenantOf(user.name()).isEmpty()) {
            throw new BrokerException(
                    ErrorCode.UNKNOWN_TENANT,
                    "User '" + user.name()
                            + "' cannot administer a tenant, because the name does not start with a tenant's prefix.");
        }
        return security.withAccount(account);
    }

    private void checkPrivilege(User user) {
        if (user.superuser() && !privileged) {
            throw new BrokerException(ErrorCode.UNAUTHORIZED, "Only a superuser may create or change a superuser.");
        }
    }

    private static SecurityImage keepingSuperuser(Account changed, SecurityImage next) {
        if (changed.isUsableSuperuser() && next.accounts().stream().noneMatch(Account::isUsableSuperuser)) {
            throw SecurityControl.rejected("User '" + changed.user().name()
                    + "' is the last superuser who can log in. Create another one first.");
        }
        return next;
    }
}
