package io.gq.broker.security;

import io.gq.broker.security.SecurityChanges.Action;
import io.gq.broker.security.oidc.IssuerKeys;
import io.gq.broker.security.oidc.SigningKeys;
import io.gq.broker.security.oidc.TokenRejectedException;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.controller.image.IssuerWire;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerAdminService;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.Operation;
import io.gq.core.security.TokenCheck;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.SecurityCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Implements {@link IssuerAdminService}. */
public record IssuerAdmin(
        Logins.Environment env, SecurityState state, SecurityChanges changes, IssuerKeys keys, TokenVerifier verifier)
        implements IssuerAdminService {

    /** Ends well within a client's default timeout. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

    /** An issuer can name any of its users, and makes brokers fetch a URL. */
    @Override
    public CompletableFuture<IssuerDescription> put(Principal caller, Issuer issuer, boolean validateOnly) {
        AdminRights rights = AdminRights.of(state, caller, env.audit());
        rights.require(rights.privileged(), "set-issuer");
        rights.requireNoToken("set-issuer");
        if (!issuer.keys().isEmpty()) {
            var unused = SigningKeys.parse(issuer.keys()); // keeps private keys out of the log
        }
        Action action = new Action(caller, "set-issuer", "issuer:" + issuer.alias(), issuer.toString());
        return change(action, SecurityCommand.newBuilder().setPutIssuer(IssuerWire.encode(issuer)), validateOnly)
                .thenCompose(changed -> probe(issuer));
    }

    @Override
    public CompletableFuture<Void> delete(Principal caller, String alias, boolean validateOnly) {
        AdminRights rights = AdminRights.of(state, caller, env.audit());
        rights.require(rights.privileged(), "delete-issuer");
        Action action = new Action(caller, "delete-issuer", "issuer:" + Issuer.checkAlias(alias), "");
        return change(action, SecurityCommand.newBuilder().setDeleteIssuer(alias), validateOnly);
    }

    @Override
    public List<IssuerDescription> list(Principal caller) {
        requireDescribe(caller, "list-issuers");
        return state.image().issuers().stream().map(keys::describe).toList();
    }

    @Override
    public String idOf(String alias) {
        return state.image().identity(Identity.Kind.ISSUER, alias).id();
    }

    @Override
    public CompletableFuture<TokenCheck> check(Principal caller, String token) {
        requireDescribe(caller, "check-token");
        caller.origin().requireConfidential();
        return changes.latest()
                .thenCompose(image -> verifier.verifyAfterFetch(token))
                .thenApply(identity -> new TokenCheck(
                        identity.user(), identity.roles(), identity.expiry().toEpochMilli(), ""))
                .exceptionallyCompose(failure ->
                        failure instanceof CompletionException && failure.getCause() instanceof TokenRejectedException e
                                ? CompletableFuture.completedFuture(new TokenCheck("", List.of(), 0, e.reason()))
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> change(Action action, SecurityCommand.Builder command, boolean validateOnly) {
        return validateOnly
                ? changes.latest()
                        .thenAccept(image ->
                                state.validate(command.build(), env.clock().millis()))
                : changes.propose(action, true, command);
    }

    private CompletableFuture<IssuerDescription> probe(Issuer issuer) {
        CompletableFuture<IssuerDescription> result = keys.probe(issuer);
        String late = "the provider did not respond within " + PROBE_TIMEOUT.toSeconds() + " s";
        env.scheduler().after(PROBE_TIMEOUT, () -> result.complete(new IssuerDescription(issuer, List.of(), 0, late)));
        return result;
    }

    private void requireDescribe(Principal caller, String action) {
        AdminRights rights = AdminRights.of(state, caller, env.audit());
        rights.require(rights.onCluster(Operation.DESCRIBE), action);
    }
}
