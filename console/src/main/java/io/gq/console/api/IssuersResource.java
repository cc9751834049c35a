package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerAdminService;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.Permission;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Manages the identity providers whose JWTs the cluster accepts. */
record IssuersResource(Cluster cluster) {

    private record View(
            String alias,
            String currentId,
            String url,
            List<String> audiences,
            String userClaim,
            @Nullable String rolesClaim,
            Map<String, String> requiredClaims,
            @Nullable String keysUrl,
            @Nullable String keys,
            long maxLifetimeMs,
            long clockSkewMs,
            List<String> keyIds,
            @Nullable Long keysFetchedMs,
            @Nullable String problem) {

        static View of(IssuerDescription description, String id) {
            Issuer issuer = description.issuer();
            return new View(
                    issuer.alias(),
                    id,
                    issuer.url(),
                    issuer.audiences(),
                    issuer.userClaim(),
                    Texts.orNull(issuer.rolesClaim()),
                    issuer.requiredClaims(),
                    Texts.orNull(issuer.keysUrl()),
                    Texts.orNull(issuer.keys()),
                    issuer.lifetimeMax().toMillis(),
                    issuer.clockSkew().toMillis(),
                    description.keyIds(),
                    Texts.timeOrNull(description.fetchedMs()),
                    Texts.orNull(description.problem()));
        }
    }

    private record Settings(
            @Nullable String url,
            @Nullable List<String> audiences,
            @Nullable String userClaim,
            @Nullable String rolesClaim,
            @Nullable Map<String, String> requiredClaims,
            @Nullable String keysUrl,
            @Nullable String keys,
            @Nullable Long maxLifetimeMs,
            @Nullable Long clockSkewMs,
            boolean dryRun) {

        Issuer issuer(String alias) {
            return new Issuer(
                    alias,
                    Inputs.required("url", url),
                    Inputs.required("audiences", audiences),
                    requireNonNullElse(userClaim, Issuer.USER_CLAIM_DEFAULT),
                    requireNonNullElse(rolesClaim, ""),
                    requireNonNullElse(requiredClaims, Map.of()),
                    requireNonNullElse(keysUrl, ""),
                    requireNonNullElse(keys, ""),
                    maxLifetimeMs == null ? Issuer.LIFETIME_MAX_DEFAULT : Duration.ofMillis(maxLifetimeMs),
                    clockSkewMs == null ? Issuer.CLOCK_SKEW_DEFAULT : Duration.ofMillis(clockSkewMs));
        }
    }

    private record Change(View issuer, @Nullable View previous, List<AclsResource.View> grants) {}

    private record Deletion(List<AclsResource.View> acls, List<LimitsResource.QuotaView> quotas) {}

    private record Token(@Nullable String token) {

        /** A parser's message would quote a token that was sent without its JSON object. */
        static String of(Request request) {
            try {
                return Inputs.required("token", request.body(Token.class).token());
            } catch (BrokerException e) {
                throw Failures.invalid("The body must be a JSON object with the field token.");
            }
        }
    }

    private record Check(
            boolean accepted,
            @Nullable String user,
            List<String> roles,
            @Nullable Long expiresMs,
            @Nullable String problem) {}

    void register(Routes routes) {
        routes.get(
                "/issuers",
                request -> completedFuture(Page.byName(
                        request,
                        issuers().list(request.principal()).stream()
                                .map(this::view)
                                .toList(),
                        View::alias)),
                "limit",
                "after",
                "q");
        routes.change("PUT", "/issuers/{issuer}", this::put, Request.EXPECTED_ID);
        routes.change("DELETE", "/issuers/{issuer}", this::delete, "dry_run", Request.EXPECTED_ID);
        routes.data("/check-token", this::check);
    }

    private IssuerAdminService issuers() {
        return cluster.backend().security().issuers();
    }

    private View view(IssuerDescription description) {
        return View.of(description, issuers().idOf(description.issuer().alias()));
    }

    private SecurityAdminService admin() {
        return cluster.backend().security().admin();
    }

    private CompletableFuture<?> put(Request request) {
        Principal caller = request.expecting(Identity.Kind.ISSUER, request.path("issuer"));
        Settings body = request.body(Settings.class);
        Issuer issuer = body.issuer(request.path("issuer"));
        View previous = find(caller, issuer.alias()).map(this::view).orElse(null);
        Predicate<Acl> granted = acl -> acl.permission() == Permission.ALLOW
                && (acl.principal().equals(Acl.USER + Acl.WILDCARD) || issuer.owns(acl));
        return issuers()
                .put(caller, issuer, body.dryRun())
                .thenApply(trial -> Response.created(
                        previous == null && !body.dryRun(), new Change(view(trial), previous, acls(caller, granted))));
    }

    /** The validation comes first, because it brings this broker up to date with the issuer and its ACLs. */
    private CompletableFuture<?> delete(Request request) {
        String alias = request.path("issuer");
        Principal caller = request.expecting(Identity.Kind.ISSUER, alias);
        boolean dryRun = request.choice("dry_run", "true", "false").equals("true");
        return issuers().delete(caller, alias, true).thenCompose(valid -> {
            Deletion deletion = find(caller, alias)
                    .map(found -> owned(caller, found.issuer()))
                    .orElseGet(() -> new Deletion(List.of(), List.of()));
            return dryRun
                    ? completedFuture(deletion)
                    : issuers().delete(caller, alias, false).thenApply(done -> deletion);
        });
    }

    private Deletion owned(Principal caller, Issuer issuer) {
        return new Deletion(
                acls(caller, issuer::owns),
                admin().quotas(caller).stream()
                        .filter(quota -> issuer.owns(quota.entity()))
                        .map(LimitsResource.QuotaView::of)
                        .toList());
    }

    private CompletableFuture<?> check(Request request) {
        String token = Token.of(request);
        return issuers()
                .check(request.principal(), token.strip().replaceFirst("(?i)^Bearer +", ""))
                .thenApply(check -> new Check(
                        check.accepted(),
                        Texts.orNull(check.user()),
                        check.roles(),
                        Texts.timeOrNull(check.expiresMs()),
                        Texts.orNull(check.problem())));
    }

    private Optional<IssuerDescription> find(Principal caller, String alias) {
        return issuers().list(caller).stream()
                .filter(found -> found.issuer().alias().equals(alias))
                .findFirst();
    }

    private List<AclsResource.View> acls(Principal caller, Predicate<Acl> wanted) {
        return admin().acls(caller, AclFilter.ANY).stream()
                .filter(wanted)
                .map(AclsResource.View::of)
                .toList();
    }
}
