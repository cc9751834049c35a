package io.gq.broker.security;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.Account;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.SecurityWire;
import io.gq.controller.security.SecurityControl;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.security.AuditSink;
import io.gq.core.security.User;
import io.gq.proto.v1.SecurityCommand;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SecurityChangesTest {

    private ClusterImage image = ClusterImage.EMPTY
            .change(1)
            .featureLevel(Feature.NAMED_IDENTITIES.level())
            .build();
    private SecurityCommand proposed = SecurityCommand.getDefaultInstance();

    private final SecurityChanges changes = new SecurityChanges(
            new Random(1),
            command -> {
                proposed = command;
                image = SecurityControl.decide(image, command, 1).image();
                return completedFuture(image.security());
            },
            () -> completedFuture(image.security()),
            AuditSink.NONE);

    /** Kafka's requests name no identity, and the controller's client repeats a proposal whose response was lost. */
    @Test
    void shouldBindAnUnboundChangeToThePresentUser() {
        SecurityCommand.Builder creation = SecurityCommand.newBuilder()
                .setCreateUser(SecurityWire.account(Account.of(User.named("ann"), List.of())));
        propose(creation);
        propose(SecurityCommand.newBuilder().setDeleteUser("ann"));
        SecurityCommand deletion = proposed;
        propose(creation);

        Decision repeated = SecurityControl.decide(image, deletion, 1);

        assertThat(repeated.error()).isEqualTo(ErrorCode.CONFLICT);
        assertThat(repeated.image().security().account("ann")).isPresent();
    }

    private void propose(SecurityCommand.Builder command) {
        changes.propose(new SecurityChanges.Action(LocalSecurity.BROKER, "change", "user:ann", ""), true, command)
                .join();
    }
}
