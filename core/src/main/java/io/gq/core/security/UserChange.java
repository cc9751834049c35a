package io.gq.core.security;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A change to a user. A null component is left as it is. */
public record UserChange(
        @Nullable Boolean superuser,
        @Nullable Boolean tenantAdmin,
        @Nullable Boolean disabled,
        @Nullable Boolean certificateLogin,
        @Nullable List<String> roles) {

    public static UserChange disable(boolean disabled) {
        return new UserChange(null, null, disabled, null, null);
    }

    public User applyTo(User user) {
        return new User(
                user.name(),
                Objects.requireNonNullElse(superuser, user.superuser()),
                Objects.requireNonNullElse(tenantAdmin, user.tenantAdmin()),
                Objects.requireNonNullElse(disabled, user.disabled()),
                Objects.requireNonNullElse(certificateLogin, user.certificateLogin()),
                Objects.requireNonNullElse(roles, user.roles()));
    }
}
