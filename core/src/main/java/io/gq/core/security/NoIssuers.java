package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Has no issuers, and accepts none. */
final class NoIssuers implements IssuerAdminService {

    @Override
    public CompletableFuture<IssuerDescription> put(Principal caller, Issuer issuer, boolean validateOnly) {
        return unsupported();
    }

    @Override
    public CompletableFuture<Void> delete(Principal caller, String alias, boolean validateOnly) {
        return unsupported();
    }

    @Override
    public List<IssuerDescription> list(Principal caller) {
        return List.of();
    }

    @Override
    public CompletableFuture<TokenCheck> check(Principal caller, String token) {
        return unsupported();
    }

    private static <T> CompletableFuture<T> unsupported() {
        return CompletableFuture.failedFuture(new BrokerException(
                ErrorCode.UNSUPPORTED_VERSION, "This listener does not support identity providers."));
    }
}
