package io.gq.kafka.net;

import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.Quotas;
import io.gq.core.quota.RateLimiter;
import io.gq.kafka.api.ConnectionState;
import io.gq.kafka.security.Login;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/**
 * Applies quotas to one connection. Responses tell the client how long to pause (KIP-219), and the next request of a client that does not
 * pause is left unread for that long. It therefore holds none of the memory that other clients need. Used on the event loop only.
 */
final class ConnectionQuota {
    private static final long BACKOFF_NANOS_MAX = RateLimiter.BACKOFF_MAX.toNanos();

    /** Keeps a consumer that ignores the throttle time from spinning on empty responses. */
    private static final Duration EMPTY_FETCH_DELAY = Duration.ofSeconds(1);

    /** Delaying these would cause rebalances and redeliveries, or prevent the correction of a quota. */
    private static final Set<ApiKeys> NEVER_DELAYED = EnumSet.of(
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.SHARE_ACKNOWLEDGE,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.ALTER_CLIENT_QUOTAS);

    /** The generated response classes share no interface for this field. */
    private static final ClassValue<Method> THROTTLE_TIME = new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
            try {
                return type.getMethod("setThrottleTimeMs", int.class);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private final Quotas quotas;
    private final LongSupplier nanoTime;
    private final Login login;
    private final ConnectionState handlerState;

    /** From the previous request, because the next one is charged before it is decoded. */
    private String clientId = "";

    private boolean connectionCharged;
    private @Nullable Delay reserved;

    ConnectionQuota(Quotas quotas, LongSupplier nanoTime, Login login, ConnectionState handlerState) {
        this.quotas = quotas;
        this.nanoTime = nanoTime;
        this.login = login;
        this.handlerState = handlerState;
    }

    /** Returns how long the next request has yet to wait. Repeated calls charge it once. */
    long delayNanos(int apiKey, int bytes) {
        if (reserved == null) {
            if (Login.isPublic(apiKey) || !ApiKeys.hasId(apiKey)) {
                return 0;
            }
            ApiKeys api = ApiKeys.forId(apiKey);
            RateLimiter requests = limiter(QuotaKey.REQUEST_RATE);
            if (NEVER_DELAYED.contains(api)) {
                requests.charge(1);
                reserved = Delay.NONE;
                return 0;
            }
            RateLimiter connections =
                    connectionCharged ? RateLimiter.UNLIMITED : limiter(QuotaKey.CONNECTION_CREATION_RATE);
            RateLimiter produced = api == ApiKeys.PRODUCE ? bytesLimiter(api) : RateLimiter.UNLIMITED;
            long debt = Math.max(requests.debtNanos(), Math.max(connections.debtNanos(), produced.debtNanos()));
            if (debt > BACKOFF_NANOS_MAX) {
                // The client may time out and resend. Charging every attempt would grow the debt faster than it is
                // paid.
                return debt;
            }
            connectionCharged = true;
            reserved = requests.reserve(1)
                    .and(connections.reserve(1))
                    .and(produced.reserve(bytes))
                    .and(Request.isFetch(api) ? reserveFetch(bytesLimiter(api)) : Delay.NONE);
        }
        return reserved.remainingNanos();
    }

    private Delay reserveFetch(RateLimiter consumed) {
        if (consumed.debtNanos() <= BACKOFF_NANOS_MAX) {
            handlerState.limitFetch(consumed.cap(Integer.MAX_VALUE));
            return consumed.reserve(0);
        }
        handlerState.limitFetch(0);
        long endNanos = nanoTime.getAsLong() + EMPTY_FETCH_DELAY.toNanos();
        return consumed.reserve(0).unless(() -> nanoTime.getAsLong() - endNanos >= 0);
    }

    /** Returns whether the next request is waiting without having been charged. */
    boolean isUncharged() {
        return reserved == null;
    }

    void started(Request request) {
        clientId = request.clientId();
        reserved = null;
    }

    /** Charges a fetch response, and sets the throttle time of any response. */
    void responding(Request request, ApiMessage response) {
        ApiKeys api = request.api().key();
        if (Login.isPublic(api.id) || NEVER_DELAYED.contains(api)) {
            return;
        }
        RateLimiter bytes = bytesLimiter(api);
        if (Request.isFetch(api) && bytes.isLimited() && handlerState.fetchBytesMax() > 0) {
            bytes.charge(response.size(new ObjectSerializationCache(), request.version()));
        }
        long debt = Math.max(bytes.debtNanos(), limiter(QuotaKey.REQUEST_RATE).debtNanos());
        if (debt > 0 && api.messageType.responseSchemas()[request.version()].get("throttle_time_ms") != null) {
            try {
                THROTTLE_TIME.get(response.getClass()).invoke(response, (int)
                        (Math.min(debt, BACKOFF_NANOS_MAX) / 1_000_000));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
    }

    private RateLimiter bytesLimiter(ApiKeys api) {
        if (api == ApiKeys.PRODUCE) {
            return limiter(QuotaKey.PRODUCER_BYTE_RATE);
        }
        return Request.isFetch(api) ? limiter(QuotaKey.CONSUMER_BYTE_RATE) : RateLimiter.UNLIMITED;
    }

    private RateLimiter limiter(QuotaKey key) {
        return quotas.limiter(key, login.principal(), clientId);
    }
}
