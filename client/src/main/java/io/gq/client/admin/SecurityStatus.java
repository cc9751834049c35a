package io.gq.client.admin;

import io.gq.core.security.SecurityMode;
import java.util.List;

/**
 * One broker's view of the cluster's security.
 *
 * @param configuredMode the broker's {@code security.mode}, which applies only until a mode has been chosen
 * @param exposedListeners the broker's client listeners that other machines can reach
 * @param principal how the broker identifies this client, such as {@code user:alice}
 */
public record SecurityStatus(
        SecurityMode mode, SecurityMode configuredMode, List<String> exposedListeners, String principal) {
    public SecurityStatus {
        exposedListeners = List.copyOf(exposedListeners);
    }
}
