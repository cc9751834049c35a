package io.gq.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.security.SecurityControl;
import io.gq.core.BrokerException;
import io.gq.core.security.AuditSink;
import io.gq.core.security.SecurityMode;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InitialSecurityTest {

    private final ClusterImage founded =
            ClusterImage.EMPTY.change(1).featureLevel(3).build();
    private ClusterImage controller = founded;

    @Test
    void shouldSucceedIfAnotherBrokerCreatesTheSuperuserFirst() {
        Random random = new Random(1);
        SecurityChanges changes = new SecurityChanges(
                random,
                command -> {
                    Decision decision = SecurityControl.decide(controller, command, 1);
                    controller = decision.image();
                    return decision.error() == null
                            ? CompletableFuture.completedFuture(controller.security())
                            : CompletableFuture.failedFuture(new BrokerException(decision.error(), decision.message()));
                },
                () -> CompletableFuture.completedFuture(controller.security()),
                AuditSink.NONE);
        InitialSecurity lagging = new InitialSecurity(
                LocalSecurity.BROKER,
                SecurityMode.ENFORCED,
                Optional.of(() -> LocalSecurity.PASSWORD),
                new SecurityState(() -> founded, () -> true, SecurityMode.ENFORCED, true),
                new PasswordHasher(Runnable::run, random),
                changes);

        assertThat(lagging.apply()).isCompleted();
        assertThat(lagging.apply()).isCompleted();
        assertThat(controller.security().accounts()).hasSize(1);
        assertThat(controller.security().mode()).isEqualTo(SecurityMode.ENFORCED);
    }
}
