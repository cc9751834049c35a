package io.gq.broker.security;

import com.google.protobuf.ByteString;
import io.gq.controller.image.SecurityImage;
import io.gq.controller.security.SecurityIdentities;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.service.DryRun;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.SecurityCommand;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Proposes security commands to the controller, and audits their outcome. Thread-safe. */
public final class SecurityChanges {

    private static final int SECRET_BYTES = 32;

    private final RandomGenerator random;
    private final Function<SecurityCommand, CompletableFuture<SecurityImage>> controller;
    private final Supplier<CompletableFuture<SecurityImage>> latest;
    private final AuditSink audit;

    /** @param controller completes with an image that holds the change */
    public SecurityChanges(
            RandomGenerator random,
            Function<SecurityCommand, CompletableFuture<SecurityImage>> controller,
            Supplier<CompletableFuture<SecurityImage>> latest,
            AuditSink audit) {
        this.random = random;
        this.controller = controller;
        this.latest = latest;
        this.audit = audit;
    }

    /** Returns an instance that decides each command against the latest state, and then fails with DRY_RUN_PASSED instead of proposing it. */
    public SecurityChanges dryRun(SecurityState state, InstantSource clock) {
        return new SecurityChanges(
                random,
                command -> latest().thenApply(image -> {
                    state.validate(command, clock.millis());
                    throw DryRun.passed();
                }),
                latest,
                AuditSink.NONE);
    }

    /** What the audit log records of a change. */
    record Action(Principal caller, String operation, String resource, String detail) {}

    CompletableFuture<Void> propose(Action action, boolean privileged, SecurityCommand.Builder change) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        SecurityCommand command = change.setActor(action.caller().toString())
                .setPrivileged(privileged)
                .setRequestId(random.nextLong())
                .setSecret(ByteString.copyFrom(secret))
                .build();
        return bound(action.caller(), command)
                .thenCompose(controller)
                .whenComplete((image, failure) -> record(action, failure))
                .thenAccept(image -> {});
    }

    /** Names the object that the caller means, or else the present one, because the proposal is repeated after a lost response. */
    private CompletableFuture<SecurityCommand> bound(Principal caller, SecurityCommand command) {
        if (!caller.expects(Identity.Kind.QUOTA)
                && SecurityIdentities.subject(SecurityImage.EMPTY, command).isEmpty()) {
            return CompletableFuture.completedFuture(command);
        }
        return latest().thenApply(image -> SecurityIdentities.subject(image, command)
                .flatMap(found -> caller.expectedId(found.kind(), found.name())
                        .or(() -> Optional.of(found.id()).filter(id -> !id.equals(Identity.NONE))))
                .map(id -> command.toBuilder().setExpectedId(id).build())
                .orElse(command));
    }

    /** Completes with an image that holds every change made so far, through any broker. It logs nothing. */
    CompletableFuture<SecurityImage> latest() {
        return latest.get();
    }

    private void record(Action action, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        audit.record(new AuditEvent(
                AuditEvent.Kind.SECURITY_CHANGE,
                cause == null ? AuditEvent.Outcome.SUCCESS : AuditEvent.Outcome.FAILURE,
                action.caller(),
                action.operation(),
                action.resource(),
                cause == null ? action.detail() : String.valueOf(cause.getMessage())));
    }
}
