package io.gq.core.security;

import java.util.List;

/**
 * What a login with a JWT would result in.
 *
 * @param user such as {@code corp:alice}; empty if the token is rejected
 * @param roles such as {@code corp:analysts}
 * @param expiresMs the token's expiry in milliseconds since 1970; 0 if it is rejected
 * @param problem the check that failed; empty if the token is accepted
 */
public record TokenCheck(String user, List<String> roles, long expiresMs, String problem) {

    public TokenCheck {
        roles = List.copyOf(roles);
    }

    public boolean accepted() {
        return problem.isEmpty();
    }
}
