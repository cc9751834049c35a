package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.security.UserDescription;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Manages users, their tokens, and the security mode. */
record UsersResource(Cluster cluster) {

    private record UserView(
            String name,
            String currentId,
            @Nullable String tenant,
            boolean superuser,
            boolean tenantAdmin,
            boolean disabled,
            boolean certificateLogin,
            boolean passwordLogin,
            List<String> roles) {
        static UserView of(UserDescription description, String id) {
            User user = description.user();
            return new UserView(
                    user.name(),
                    id,
                    Texts.orNull(description.tenant()),
                    user.superuser(),
                    user.tenantAdmin(),
                    user.disabled(),
                    user.certificateLogin(),
                    !description.scramIterations().isEmpty(),
                    user.roles());
        }
    }

    private record NewUser(
            @Nullable String name,
            boolean superuser,
            boolean tenantAdmin,
            boolean certificateLogin,
            @Nullable List<String> roles,
            @Nullable String password,
            boolean generatePassword) {}

    private record NewPassword(@Nullable String password, boolean generatePassword) {}

    /** @param password only if the broker generated it */
    private record Secret(@Nullable String password) {}

    private record TokenView(
            String id,
            String owner,
            String description,
            long createdMs,
            @Nullable Long expiresMs,
            @Nullable String token) {
        static TokenView of(Token token, @Nullable String text) {
            return new TokenView(
                    token.id(),
                    token.owner(),
                    token.description(),
                    token.createdMs(),
                    Texts.timeOrNull(token.expiresMs()),
                    text);
        }
    }

    private record NewToken(
            @Nullable String owner, @Nullable String description, long lifetimeMs) {}

    private record Mode(@Nullable String mode) {}

    void register(Routes routes) {
        routes.get(
                "/users",
                request -> completedFuture(Page.byName(
                        request,
                        admin().users(request.principal()).stream()
                                .map(found -> UserView.of(
                                        found,
                                        admin().idOf(
                                                        Identity.Kind.USER,
                                                        found.user().name())))
                                .toList(),
                        UserView::name)),
                "limit",
                "after",
                "q",
                "sort");
        routes.change("POST", "/users", this::create);
        routes.change(
                "PATCH",
                "/users/{user}",
                request -> admin().alterUser(forUser(request), request.path("user"), request.body(UserChange.class)),
                Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/users/{user}",
                request -> admin().deleteUser(forUser(request), request.path("user")),
                Request.EXPECTED_ID);
        routes.change("PUT", "/users/{user}/password", this::setPassword, Request.EXPECTED_ID);
        routes.get("/tokens", this::tokens, "limit", "after", "q", "sort");
        routes.change("POST", "/tokens", this::createToken, Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/tokens/{token}",
                request -> admin().revokeToken(request.principal(), request.path("token")));
        routes.change(
                "PUT",
                "/security-mode",
                request -> admin().setMode(
                                request.principal(),
                                SecurityMode.parse(Inputs.required(
                                        "mode", request.body(Mode.class).mode()))));
    }

    private static Principal forUser(Request request) {
        return request.expecting(Identity.Kind.USER, request.path("user"));
    }

    private SecurityAdminService admin() {
        return cluster.backend().security().admin();
    }

    private CompletableFuture<?> create(Request request) {
        NewUser body = request.body(NewUser.class);
        User user = new User(
                Inputs.required("name", body.name()),
                body.superuser(),
                body.tenantAdmin(),
                false,
                body.certificateLogin(),
                requireNonNullElse(body.roles(), List.of()));
        String password = password(request, body.password(), body.generatePassword());
        return admin().createUser(request.principal(), user, password)
                .thenApply(done -> new Response(201, new Secret(body.generatePassword() ? password : null)));
    }

    private CompletableFuture<?> setPassword(Request request) {
        NewPassword body = request.body(NewPassword.class);
        String password = Inputs.required("password", password(request, body.password(), body.generatePassword()));
        return admin().setPassword(forUser(request), request.path("user"), password)
                .thenApply(done -> new Secret(body.generatePassword() ? password : null));
    }

    private @Nullable String password(Request request, @Nullable String given, boolean generate) {
        Inputs.check(given == null || !generate, "Send either password or generate_password, not both.");
        if (given != null || generate) {
            request.principal().origin().requireConfidential();
        }
        return generate ? cluster.randomId() : given;
    }

    private CompletableFuture<?> tokens(Request request) {
        List<TokenView> all = admin().tokens(request.principal()).stream()
                .map(token -> TokenView.of(token, null))
                .toList();
        return completedFuture(
                Page.byName(request, all, token -> token.owner() + " " + token.id() + " " + token.description()));
    }

    private CompletableFuture<?> createToken(Request request) {
        NewToken body = request.body(NewToken.class);
        request.principal().origin().requireConfidential();
        Duration lifetime =
                Duration.ofMillis(Inputs.range("lifetime_ms", body.lifetimeMs(), 0, BrokerHeaders.TIME_MS_MAX));
        String owner = Inputs.required("owner", body.owner());
        return admin().createToken(
                        request.expecting(Identity.Kind.USER, owner),
                        owner,
                        requireNonNullElse(body.description(), ""),
                        lifetime)
                .thenApply(issued -> new Response(201, TokenView.of(issued.token(), issued.text())));
    }
}
