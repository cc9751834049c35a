package io.gq.console.api;

import io.gq.console.cluster.Async;
import io.gq.console.http.Failures;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.service.MetadataStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Keeps a broker whose metadata is behind from listing too little, or from reporting something as absent.
 *
 * @param confirm completes on a worker thread
 */
record MetadataCheck(Supplier<CompletableFuture<MetadataStatus>> confirm) {

    /** Logins, and what operators need while the controller has no quorum. */
    private static final Pattern UNCHECKED = Pattern.compile(
            "/(about|session|cluster|brokers|rates|events|partitions|operations|doctor|connections|audit|settings|scaling)"
                    + "(/\\{\\w+}|/oidc.*)?|.*/recover");

    /** Applications send these all the time. Each starts by looking up its topic or queue, so it can run again if that fails. */
    private static final Pattern FREQUENT = Pattern.compile("/(topics|queues)/.+|/groups/.+/(poll|leave)");

    Routes.Handler guard(Routes.Route route) {
        if (UNCHECKED.matcher(route.path()).matches()) {
            return route.handler();
        }
        if (route.kind() == Routes.Kind.PLAIN && FREQUENT.matcher(route.path()).matches()) {
            return request -> confirmIfAbsent(route, request);
        }
        return request -> confirm.get().thenCompose(status -> run(route, request, status));
    }

    private CompletableFuture<Object> confirmIfAbsent(Routes.Route route, Request request) {
        return attempt(route, request)
                .exceptionallyCompose(failure -> !isAbsence(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : confirm.get().thenCompose(status -> switch (status) {
                            case CURRENT -> CompletableFuture.<Object>failedFuture(failure);
                            case CAUGHT_UP -> attempt(route, request);
                            case LAST_KNOWN, REPLAYING -> throw MetadataStatus.unconfirmed();
                        }));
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
