package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.security.SecurityMode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeSecurityTest {

    @Test
    void shouldNotRestartOpenAfterMissingTheSwitchToEnforcedMode() {
        for (SecurityMode last : SecurityMode.values()) {
            assertThat(NodeSecurity.mayBeEnforced(Optional.of(last), true, true, 3))
                    .as(last.label())
                    .isTrue();
        }
        assertThat(NodeSecurity.mayBeEnforced(Optional.empty(), true, false, 0))
                .as("empty disk")
                .isTrue();
    }

    @Test
    void shouldServeImmediatelyIfTheClusterCannotBeEnforced() {
        assertThat(NodeSecurity.mayBeEnforced(Optional.of(SecurityMode.OPEN), false, true, 3))
                .isFalse();
        assertThat(NodeSecurity.mayBeEnforced(Optional.empty(), true, true, 2)).isFalse();
    }
}
