package io.gq.broker.admin;

import io.gq.broker.grpc.Answers;
import io.gq.controller.image.IssuerWire;
import io.gq.core.security.IssuerAdminService;
import io.gq.core.security.IssuerDescription;
import io.gq.proto.v1.CheckTokenRequest;
import io.gq.proto.v1.CheckTokenResponse;
import io.gq.proto.v1.DeleteIssuerRequest;
import io.gq.proto.v1.DeleteIssuerResponse;
import io.gq.proto.v1.IssuerStatus;
import io.gq.proto.v1.IssuersGrpc;
import io.gq.proto.v1.ListIssuersRequest;
import io.gq.proto.v1.ListIssuersResponse;
import io.gq.proto.v1.PutIssuerRequest;
import io.grpc.stub.StreamObserver;

/** Translates the gRPC service {@code Issuers} into calls of {@link IssuerAdminService}. */
public final class IssuersEndpoint extends IssuersGrpc.IssuersImplBase {

    private final IssuerAdminService issuers;

    public IssuersEndpoint(IssuerAdminService issuers) {
        this.issuers = issuers;
    }

    @Override
    public void put(PutIssuerRequest request, StreamObserver<IssuerStatus> out) {
        Answers.respond(
                out,
                caller -> issuers.put(caller, IssuerWire.decode(request.getIssuer()), request.getValidateOnly()),
                IssuersEndpoint::status);
    }

    @Override
    public void delete(DeleteIssuerRequest request, StreamObserver<DeleteIssuerResponse> out) {
        Answers.respond(
                out,
                caller -> issuers.delete(caller, request.getAlias(), request.getValidateOnly()),
                deleted -> DeleteIssuerResponse.getDefaultInstance());
    }

    @Override
    public void list(ListIssuersRequest request, StreamObserver<ListIssuersResponse> out) {
        Answers.read(out, caller -> {
            ListIssuersResponse.Builder response = ListIssuersResponse.newBuilder();
            for (IssuerDescription found : issuers.list(caller)) {
                String alias = found.issuer().alias();
                response.addIssuers(status(found)).putIds(alias, issuers.idOf(alias));
            }
            return response.build();
        });
    }

    @Override
    public void checkToken(CheckTokenRequest request, StreamObserver<CheckTokenResponse> out) {
        Answers.respond(
                out,
                caller -> issuers.check(caller, request.getToken()),
                check -> CheckTokenResponse.newBuilder()
                        .setUser(check.user())
                        .addAllRoles(check.roles())
                        .setExpiresMs(check.expiresMs())
                        .setProblem(check.problem())
                        .build());
    }

    private static IssuerStatus status(IssuerDescription description) {
        return IssuerStatus.newBuilder()
                .setIssuer(IssuerWire.encode(description.issuer()))
                .addAllKeyIds(description.keyIds())
                .setFetchedMs(description.fetchedMs())
                .setProblem(description.problem())
                .build();
    }
}
