package io.gq.client.admin;

import io.gq.client.internal.IssuerCodec;
import io.gq.client.internal.NamedObject;
import io.gq.core.ErrorCode;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.TokenCheck;
import io.gq.proto.v1.CheckTokenRequest;
import io.gq.proto.v1.CheckTokenResponse;
import io.gq.proto.v1.DeleteIssuerRequest;
import io.gq.proto.v1.IssuerStatus;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.ListIssuersRequest;
import io.gq.proto.v1.PutIssuerRequest;
import java.util.List;

/**
 * Manages the identity providers whose JWTs the cluster accepts. This class is thread-safe.
 *
 * <p>A change needs a superuser and feature level 4, and ends the sessions of the issuer's users, whose clients then log in again. Reading needs
 * the permission to describe the cluster.
 */
public final class Issuers {

    private final Admin admin;
    private final Runnable requireConfidential;

    Issuers(Admin admin, Runnable requireConfidential) {
        this.admin = admin;
        this.requireConfidential = requireConfidential;
    }

    /** Creates or replaces an issuer, and returns the result of a trial fetch of its keys, which may have failed. A retry is safe. */
    public IssuerDescription put(Issuer issuer) {
        return put(issuer, false);
    }

    /** Returns or throws what {@link #put} would, without changing anything. */
    public IssuerDescription validatePut(Issuer issuer) {
        return put(issuer, true);
    }

    /** Deletes an issuer with the ACLs and quotas of its users and roles, or fails with UNKNOWN_ISSUER. */
    public void delete(String alias) {
        admin.delete(
                IssuersGrpc.getDeleteMethod(),
                deletion(alias, false),
                NamedObject.issuer(alias),
                ErrorCode.UNKNOWN_ISSUER);
    }

    /** Throws what {@link #delete} would, without changing anything. */
    public void validateDelete(String alias) {
        admin.plain(IssuersGrpc.getDeleteMethod(), deletion(alias, true));
    }

    /** Returns the issuers by alias, with the keys that one of the brokers has. */
    public List<IssuerDescription> list() {
        return admin
                .plain(IssuersGrpc.getListMethod(), ListIssuersRequest.getDefaultInstance())
                .getIssuersList()
                .stream()
                .map(Issuers::description)
                .toList();
    }

    /** Returns the user and roles that a JWT logs in as, or why it is rejected. It needs TLS or loopback. */
    public TokenCheck check(String token) {
        requireConfidential.run();
        CheckTokenResponse check = admin.plain(
                IssuersGrpc.getCheckTokenMethod(),
                CheckTokenRequest.newBuilder().setToken(token).build());
        return new TokenCheck(check.getUser(), check.getRolesList(), check.getExpiresMs(), check.getProblem());
    }

    private IssuerDescription put(Issuer issuer, boolean validateOnly) {
        return description(admin.plain(
                admin.pinned(IssuersGrpc.getPutMethod(), NamedObject.issuer(issuer.alias())),
                PutIssuerRequest.newBuilder()
                        .setIssuer(IssuerCodec.encode(issuer))
                        .setValidateOnly(validateOnly)
                        .build()));
    }

    private static DeleteIssuerRequest deletion(String alias, boolean validateOnly) {
        return DeleteIssuerRequest.newBuilder()
                .setAlias(alias)
                .setValidateOnly(validateOnly)
                .build();
    }

    private static IssuerDescription description(IssuerStatus status) {
        return new IssuerDescription(
                IssuerCodec.decode(status.getIssuer()),
                status.getKeyIdsList(),
                status.getFetchedMs(),
                status.getProblem());
    }
}
