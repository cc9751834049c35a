package io.gq.broker.grpc;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.Quotas;
import io.gq.core.quota.RateLimiter;
import io.gq.core.quota.ThrottledException;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.AmqpPeerGrpc;
import io.gq.proto.v1.BackupsGrpc;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.ForwardingGrpc;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SecurityGrpc;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Applies quotas to authenticated calls. A call that is slightly over a quota is delayed, and one that is far over it is rejected with
 * THROTTLED. A produce stream is only ever delayed, because a rejected batch would invalidate those behind it.
 */
public final class QuotaInterceptor extends ServerTransportFilter implements ServerInterceptor {
    /** Well within the SDK's default request timeout. */
    private static final Duration DELAY_MAX = Duration.ofSeconds(1);

    /** The users that have been charged for a connection. A proxy can carry several. */
    private static final Attributes.Key<Set<String>> CHARGED_USERS = Attributes.Key.create("gq-charged-users");

    /** Calls between brokers, and those that an administrator needs to correct a quota. */
    private static final Set<String> FREE_SERVICES = Set.of(
            AmqpPeerGrpc.SERVICE_NAME,
            PeerGrpc.SERVICE_NAME,
            ForwardingGrpc.SERVICE_NAME,
            LoginGrpc.SERVICE_NAME,
            SecurityGrpc.SERVICE_NAME);

    private static final Set<String> FREE_METHODS = names(BrokerGrpc.getHelloMethod(), ConfigGrpc.getApplyMethod());

    /** Delaying these would cause rebalances and redeliveries, or prolong a backup's pause and its hold on files. */
    private static final Set<String> NEVER_DELAYED = names(
            GroupsGrpc.getHeartbeatMethod(),
            GroupsGrpc.getLeaveMethod(),
            QueuesGrpc.getSettleMethod(),
            QueuesGrpc.getSaveStepsMethod(),
            BackupsGrpc.getPauseMethod(),
            BackupsGrpc.getCaptureOffsetsMethod(),
            BackupsGrpc.getCapturePartitionsMethod(),
            BackupsGrpc.getResumeMethod(),
            BackupsGrpc.getReleaseMethod());

    /** The calls that carry records, except Produce. */
    private static final Map<String, QuotaKey> BYTE_RATES = Map.of(
            BrokerGrpc.getFetchMethod().getFullMethodName(),
            QuotaKey.CONSUMER_BYTE_RATE,
            QueuesGrpc.getLeaseMethod().getFullMethodName(),
            QuotaKey.CONSUMER_BYTE_RATE,
            LoadsGrpc.getAppendMethod().getFullMethodName(),
            QuotaKey.PRODUCER_BYTE_RATE,
            HalfMessagesGrpc.getPrepareMethod().getFullMethodName(),
            QuotaKey.PRODUCER_BYTE_RATE);

    /** A user with a quota makes separate calls, which can be rejected. Delaying a worker's stream would delay its settlements too. */
    private static final Map<String, String> STREAMS_WITHOUT_QUOTA = Map.of(
            QueuesGrpc.getWorkMethod().getFullMethodName(),
            "a Work stream; use Lease and Settle",
            BrokerEndpoint.FETCH_STREAM,
            "a FetchStream; use Fetch");

    private final Quotas quotas;
    private final Scheduler scheduler;
    private final FrontDoorMetrics metrics;

    public QuotaInterceptor(Quotas quotas, Scheduler scheduler, FrontDoorMetrics metrics) {
        this.quotas = quotas;
        this.scheduler = scheduler;
        this.metrics = metrics;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder()
                .set(CHARGED_USERS, ConcurrentHashMap.newKeySet())
                .build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!method.startsWith("gq.")
                || FREE_SERVICES.contains(call.getMethodDescriptor().getServiceName())
                || FREE_METHODS.contains(method)) {
            return next.startCall(call, headers);
        }
        Principal principal = Connection.currentPrincipal();
        if (NEVER_DELAYED.contains(method)) {
            limiter(QuotaKey.REQUEST_RATE, principal).charge(1);
            return next.startCall(call, headers);
        }
        String advice = STREAMS_WITHOUT_QUOTA.get(method);
        if (advice != null && limitsConsumer(principal)) {
            SessionCall.fail(
                    call,
                    new BrokerException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "A user with a request or consumer quota cannot open " + advice + "."));
            return new ServerCall.Listener<>() {};
        }
        Delay delay;
        try {
            delay = admit(call, principal, method);
        } catch (ThrottledException e) {
            metrics.refused(e.code());
            StatusRuntimeException status = ErrorMapping.toStatus(e);
            call.close(status.getStatus(), Objects.requireNonNull(status.getTrailers()));
            return new ServerCall.Listener<>() {};
        }
        ServerCall.Listener<Q> listener =
                new ThrottledCall<>(call, key -> limiter(key, principal), scheduler, delay).start(next, headers);
        return advice != null ? new FinishingStream<>(listener, () -> limitsConsumer(principal)) : listener;
    }

    private boolean limitsConsumer(Principal principal) {
        return limiter(QuotaKey.REQUEST_RATE, principal).isLimited()
                || limiter(QuotaKey.CONSUMER_BYTE_RATE, principal).isLimited();
    }

    /** Charges the call unless it is rejected. */
    private Delay admit(ServerCall<?, ?> call, Principal principal, String method) {
        Set<String> chargedUsers = Objects.requireNonNull(call.getAttributes().get(CHARGED_USERS));
        List<RateLimiter> connections = chargedUsers.contains(principal.name()) || principal.isBroker()
                ? List.of()
                : List.of(
                        limiter(QuotaKey.CONNECTION_CREATION_RATE, principal), quotas.connections(principal.origin()));
        RateLimiter requests = limiter(QuotaKey.REQUEST_RATE, principal);
        Delay delay;
        if (method.equals(BrokerEndpoint.PRODUCE)) {
            delay = requests.reserve(1)
                    .and(limiter(QuotaKey.PRODUCER_BYTE_RATE, principal).reserve(0));
        } else {
            QuotaKey byteRate = BYTE_RATES.get(method);
            RateLimiter bytes = byteRate == null ? RateLimiter.UNLIMITED : limiter(byteRate, principal);
            connections.forEach(limiter -> limiter.check(DELAY_MAX));
            bytes.check(DELAY_MAX);
            requests.check(DELAY_MAX);
            delay = requests.reserve(1).and(bytes.reserve(0));
        }
        if (!connections.isEmpty() && chargedUsers.add(principal.name())) {
            for (RateLimiter limiter : connections) {
                delay = delay.and(limiter.reserve(1));
            }
        }
        return delay;
    }

    private RateLimiter limiter(QuotaKey key, Principal principal) {
        return quotas.limiter(key, principal, "");
    }

    private static Set<String> names(MethodDescriptor<?, ?>... methods) {
        return Arrays.stream(methods).map(MethodDescriptor::getFullMethodName).collect(Collectors.toUnmodifiableSet());
    }
}
