package io.gq.controller.security;

import static io.gq.core.service.Identity.Kind.ISSUER;
import static io.gq.core.service.Identity.Kind.TENANT;
import static io.gq.core.service.Identity.Kind.USER;

import io.gq.controller.image.SecurityImage;
import io.gq.controller.image.SecurityWire;
import io.gq.core.service.Identity;
import io.gq.proto.v1.SecurityCommand;
import io.gq.proto.v1.SecurityRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives new users, tenants and issuers an id, and keeps a command from changing the successor of the one that it was meant for. */
public final class SecurityIdentities {

    private record Named(Identity.Kind kind, String name) {}

    private SecurityIdentities() {}

    /** Returns the object that the command would change in this image; empty if the command cannot be bound to one. */
    public static Optional<Identity> subject(SecurityImage image, SecurityCommand command) {
        return switch (command.getChangeCase()) {
            case ALTER_USER ->
                Optional.of(image.identity(USER, command.getAlterUser().getName()));
            case ALTER_CREDENTIALS ->
                Optional.of(image.identity(USER, command.getAlterCredentials().getUser()));
            case DELETE_USER -> Optional.of(image.identity(USER, command.getDeleteUser()));
            case CREATE_TOKEN ->
                Optional.of(
                        image.identity(USER, command.getCreateToken().getToken().getOwner()));
            case PUT_TENANT ->
                Optional.of(image.identity(TENANT, command.getPutTenant().getName()));
            case DELETE_TENANT -> Optional.of(image.identity(TENANT, command.getDeleteTenant()));
            case PUT_ISSUER ->
                Optional.of(image.identity(ISSUER, command.getPutIssuer().getAlias()));
            case DELETE_ISSUER -> Optional.of(image.identity(ISSUER, command.getDeleteIssuer()));
            case ALTER_QUOTA ->
                image.quota(SecurityWire.entity(command.getAlterQuota().getEntity()))
                        .map(Identity::ofQuota);
            default -> Optional.empty();
        };
    }

    static void requireExpected(SecurityImage image, SecurityCommand command) {
        if (command.getExpectedId().isEmpty()) {
            return;
        }
        Optional<Identity> other =
                subject(image, command).filter(found -> !found.id().equals(command.getExpectedId()));
        if (other.isPresent()) {
            throw other.get().replaced();
        }
    }

    /** Gives what the command has created its request id, which is random. */
    static SecurityImage assign(SecurityImage before, SecurityImage after, SecurityCommand command) {
        SecurityImage next = after;
        for (Named named : creatable(command)) {
            if (!before.has(named.kind(), named.name()) && after.has(named.kind(), named.name())) {
                next = next.withId(named.kind(), named.name(), command.getRequestId());
            }
        }
        return next;
    }

    private static List<Named> creatable(SecurityCommand command) {
        return switch (command.getChangeCase()) {
            case FIRST_SUPERUSER ->
                List.of(new Named(USER, command.getFirstSuperuser().getUser().getName()));
            case CREATE_USER ->
                List.of(new Named(USER, command.getCreateUser().getUser().getName()));
            case ALTER_CREDENTIALS ->
                List.of(new Named(USER, command.getAlterCredentials().getUser()));
            case PUT_TENANT -> List.of(new Named(TENANT, command.getPutTenant().getName()));
            case PUT_ISSUER -> List.of(new Named(ISSUER, command.getPutIssuer().getAlias()));
            case RESTORE -> restored(command.getRestore());
            default -> List.of();
        };
    }

    private static List<Named> restored(SecurityRecord saved) {
        List<Named> all = new ArrayList<>();
        saved.getUsersList()
                .forEach(user -> all.add(new Named(USER, user.getUser().getName())));
        saved.getTenantsList().forEach(tenant -> all.add(new Named(TENANT, tenant.getName())));
        saved.getIssuersList().forEach(issuer -> all.add(new Named(ISSUER, issuer.getAlias())));
        return all;
    }
}
