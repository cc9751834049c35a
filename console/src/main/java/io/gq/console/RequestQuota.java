package io.gq.console;

import io.gq.console.http.Routes;
import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.Quotas;
import io.gq.core.quota.RateLimiter;
import io.gq.core.quota.ThrottledException;
import io.gq.core.service.Principal;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the caller's quotas to one API request. Bytes count as they are sent, in JSON, on the broker that receives the request. */
record RequestQuota(Quotas quotas, Routes.Route route, Principal principal) {
    private static final Set<String> APPENDS = Set.of(
            "POST /topics/{topic}/records",
            "POST /topics/{topic}/produce",
            "POST /queues/{queue}/jobs",
            "POST /queues/{queue}/enqueue");

    private static final Set<String> WRITES = Stream.concat(
                    APPENDS.stream(),
                    Stream.of("POST /queues/{queue}/batches/{batch}/seal", "PUT /topics/{topic}/schedules/{schedule}"))
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> READS = Set.of(
            "GET /topics/{topic}/records",
            "GET /topics/{topic}/partitions/{partition}/records/{offset}",
            "GET /topics/{topic}/half-messages",
            "POST /groups/{group}/poll",
            "GET /queues/{queue}/jobs",
            "GET /queues/{queue}/jobs/{job}",
            "GET /queues/{queue}/dead-letters",
            "GET /queues/{queue}/dead-letters/{letter}",
            "POST /queues/{queue}/leases");

    /** Rejecting the acknowledgement of a job, or the value of a step, would make it run again. */
    private static final String SETTLEMENTS = "/queues/{queue}/leases/{lease}/";

    private static final Set<String> BULK_REPORTS = Set.of("/queues/{queue}/settlements", "/queues/{queue}/steps");

    /** Whether the route appends records. */
    static boolean writes(Routes.Route route) {
        return WRITES.contains(route.method() + " " + route.path());
    }

    /** Whether the route does nothing but append the records in its body. */
    static boolean appends(Routes.Route route) {
        return APPENDS.contains(route.method() + " " + route.path());
    }

    /** @throws ThrottledException if the caller is over a quota that the request counts towards */
    void admit(int bodyBytes) {
        if (route.kind().isPublic() || route.kind() == Routes.Kind.LOGOUT) {
            return;
        }
        RateLimiter requests = limiter(QuotaKey.REQUEST_RATE);
        RateLimiter produced = limiterIfAmong(WRITES, QuotaKey.PRODUCER_BYTE_RATE);
        if (!route.path().startsWith(SETTLEMENTS) && !BULK_REPORTS.contains(route.path())) {
            produced.check(Duration.ZERO);
            limiterIfAmong(READS, QuotaKey.CONSUMER_BYTE_RATE).check(Duration.ZERO);
            requests.check(Duration.ZERO);
        }
        requests.charge(1);
        produced.charge(bodyBytes);
    }

    void responded(int bodyBytes) {
        limiterIfAmong(READS, QuotaKey.CONSUMER_BYTE_RATE).charge(bodyBytes);
    }

    /** Charges an event of a stream, and returns how long to hold it back. */
    Delay reserveEvent(String name, int bytes) {
        return name.equals("records") ? limiter(QuotaKey.CONSUMER_BYTE_RATE).reserve(bytes) : Delay.NONE;
    }

    private RateLimiter limiterIfAmong(Set<String> routes, QuotaKey key) {
        RateLimiter limiter = limiter(key);
        return limiter.isLimited() && routes.contains(route.method() + " " + route.path())
                ? limiter
                : RateLimiter.UNLIMITED;
    }

    private RateLimiter limiter(QuotaKey key) {
        return quotas.limiter(key, principal, "");
    }
}
