package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Credentials;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.Version;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Describes the caller, and logs browsers in and out. */
record SessionResource(Cluster cluster) {

    private record Session(
            String principal,
            String loginMethod,
            List<String> roles,
            @Nullable String csrfToken,
            String access,
            boolean mayDescribeCluster,
            String securityMode,
            List<String> exposedListeners,
            int broker,
            String version) {}

    private record About(String clusterName, @Nullable String identityProvider) {}

    private record SignIn(String location) {}

    void register(Routes routes) {
        routes.open("/about", request -> completedFuture(about()));
        routes.get(Routes.SESSION, request -> completedFuture(describe(request)));
        routes.session(
                Routes.SESSION,
                request -> request.logIn(Credentials.of(request)).thenApply(none -> describe(request)),
                request -> {
                    request.logOut();
                    return completedFuture(null);
                });
        routes.signIn(
                "/session/oidc",
                request -> {
                    request.requireNoBody();
                    return request.startSignIn().thenApply(location -> new SignIn(location.toString()));
                },
                Request::finishSignIn);
    }

    private About about() {
        return new About(
                cluster.backend().operations().clusterName(),
                cluster.backend()
                        .security()
                        .signIn()
                        .map(service -> service.issuerUrl().getHost())
                        .orElse(null));
    }

    private Session describe(Request request) {
        Principal principal = request.principal();
        SecurityAdminService.Status status =
                cluster.backend().security().admin().status(principal);
        return new Session(
                principal.toString(),
                principal.method().name().toLowerCase(Locale.ROOT),
                principal.roles(),
                request.csrfToken(),
                request.writable() ? "write" : "read",
                cluster.mayDescribe(principal),
                status.mode().label(),
                status.exposedListeners(),
                cluster.self().value(),
                Version.NUMBER);
    }
}
