package io.gq.console.api;

import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.service.MetadataStatus;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Keeps a broker whose metadata is behind from listing too little, or from reporting something as absent.
 *
 * @param confirm completes on a worker thread
 * @param require like that, but waits for an election and fails without a confirmation
 */
record MetadataCheck(Supplier<CompletableFuture<MetadataStatus>> confirm, Supplier<CompletableFuture<Void>> require) {

    /** The query parameter by which a caller accepts an unconfirmed list. */
    static final String LAST_KNOWN = "last_known";

    private static final Pattern UNCHECKED = Pattern.compile("/about|/session.*|/operations.*");

    /** Operators need these while the controller has no quorum. They show this broker's own view, and do not wait. */
    private static final Pattern DIAGNOSTIC = Pattern.compile(
            "/(cluster|brokers|rates|events|partitions|doctor|connections|audit|settings|scaling)(/\\{\\w+})?|.*/recover");

    /** Applications send these all the time. Each starts by looking up its topic or queue, so it can run again if that fails. */
    private static final Pattern FREQUENT = Pattern.compile("/(topics|queues)/.+|/groups/.+/(poll|leave)");

    /** Any collection that the metadata holds, and the requests that act on all of one. The coordinators confirm their own lists. */
    private static final Pattern LISTING = Pattern.compile(
            "GET /(?!groups|transactions)[\\w-]+|GET .*/readers|POST /(definitions/apply|acls/delete|verify)");

    /** Their dry runs never reach the controller, without which the real request would fail. */
    private static final Pattern METADATA_CHANGE =
            Pattern.compile("PUT /topics/\\{\\w+}|(?!GET)\\w+ /(routes|quotas|issuers|adopt-store).*");

    Routes.Handler guard(Routes.Route route) {
        Routes.Handler checked = checked(route);
        if (!METADATA_CHANGE.matcher(route.method() + " " + route.path()).matches()) {
            return checked;
        }
        return request -> request.principal().origin().dryRun()
                ? require.get().thenCompose(confirmed -> attempt(route, request))
                : checked.handle(request);
    }

    private Routes.Handler checked(Routes.Route route) {
        if (UNCHECKED.matcher(route.path()).matches()) {
            return route.handler();
        }
        if (DIAGNOSTIC.matcher(route.path()).matches()) {
            return request -> confirmIfAbsent(route, request);
        }
        if (LISTING.matcher(route.method() + " " + route.path()).matches()) {
            return request -> route.parameters().contains(LAST_KNOWN)
                            && request.choice(LAST_KNOWN, "true", "false").equals("true")
                    ? attempt(route, request)
                    : require.get().thenCompose(confirmed -> attempt(route, request));
        }
        if (route.kind() == Routes.Kind.PLAIN && FREQUENT.matcher(route.path()).matches()) {
            return request -> confirmIfAbsent(route, request);
        }
        return request -> confirm.get().thenCompose(status -> run(route, request, status));
    }

    /** Runs the request again, because the metadata may have changed before the confirmation as well as during it. */
    private CompletableFuture<Object> confirmIfAbsent(Routes.Route route, Request request) {
        return attempt(route, request)
                .exceptionallyCompose(failure -> !isAbsence(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : confirm.get()
                                .thenCompose(status -> status.confirmed()
                                        ? attempt(route, request)
                                        : CompletableFuture.failedFuture(MetadataStatus.unconfirmed())));
    }

    private static CompletableFuture<Object> run(Routes.Route route, Request request, MetadataStatus status) {
        if (status == MetadataStatus.REPLAYING && route.method().equals("GET")) {
            throw MetadataStatus.unconfirmed();
        }
        return attempt(route, request)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        !status.confirmed() && isAbsence(failure) ? MetadataStatus.unconfirmed() : failure));
    }

    private static CompletableFuture<Object> attempt(Routes.Route route, Request request) {
        return Async.attempt(() -> route.handler().handle(request).<Object>thenApply(result -> result));
    }

    private static boolean isAbsence(Throwable failure) {
        return MetadataStatus.isAbsence(Failures.cause(failure).code());
    }
}
