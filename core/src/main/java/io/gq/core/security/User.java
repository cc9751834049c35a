package io.gq.core.security;

import io.gq.core.service.Principal;
import java.util.List;

/**
 * An account. A user whose name starts with a tenant's prefix belongs to that tenant.
 *
 * @param tenantAdmin may manage the users and ACLs of the user's tenant
 * @param certificateLogin whether a client certificate with this common name logs in as the user
 * @param roles the ACLs of {@code Role:name} apply to the user
 */
public record User(
        String name,
        boolean superuser,
        boolean tenantAdmin,
        boolean disabled,
        boolean certificateLogin,
        List<String> roles) {

    private static final int ROLES_MAX = 32;

    public User {
        SecurityNames.checkUser("user", name);
        if (name.equals(Principal.ANONYMOUS.name())) {
            throw SecurityNames.invalid("user", name, "another name, because this one is reserved");
        }
        roles = roles.stream().distinct().sorted().toList();
        roles.forEach(role -> SecurityNames.checkUser("role", role));
        if (roles.size() > ROLES_MAX) {
            throw SecurityNames.invalid("roles", Integer.toString(roles.size()), "at most " + ROLES_MAX);
        }
    }

    /** An enabled user without privileges, roles or certificate login. */
    public static User named(String name) {
        return new User(name, false, false, false, false, List.of());
    }

    public static User superuser(String name) {
        return new User(name, true, false, false, false, List.of());
    }
}
