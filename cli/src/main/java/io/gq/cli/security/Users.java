package io.gq.cli.security;

import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.core.ErrorCode;
import io.gq.core.security.User;
import io.gq.core.security.UserDescription;

/** Looks up the user that a confirmation or a dry run describes. */
final class Users {

    private Users() {}

    static User find(Security security, String name) {
        return security.users().stream()
                .map(UserDescription::user)
                .filter(user -> user.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new GqException(ErrorCode.UNKNOWN_USER, "User '" + name + "' does not exist."));
    }
}
