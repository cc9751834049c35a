package io.gq.core.security;

import java.util.Map;

/**
 * A user without its secrets.
 *
 * @param tenant empty if the user belongs to none
 * @param scramIterations the iteration count of each mechanism that has a password
 */
public record UserDescription(User user, String tenant, Map<ScramMechanism, Integer> scramIterations) {
    public UserDescription {
        scramIterations = Map.copyOf(scramIterations);
    }
}
