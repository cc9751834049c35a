package io.gq.broker.grpc;

import io.gq.broker.security.MethodTable;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.DryRunNames;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.BrokerGrpc;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;

/**
 * Every call passes here: it is authenticated, and is refused if the authorizer does not allow its method. Counts the
 * calls of clients that are under way, so that a stop can wait for them and for nothing else.
 */
final class CallGate implements ServerInterceptor {

    private final Authorizer authorizer;
    private static final Set<String> OF_CLIENTS = Set.of(BrokerGrpc.SERVICE_NAME, AdminGrpc.SERVICE_NAME);

    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> EXPECTED =
            Metadata.Key.of(Identity.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private final FrontDoorMetrics metrics;
    private final AtomicInteger underWay = new AtomicInteger();

    CallGate(Authorizer authorizer, FrontDoorMetrics metrics) {
        this.authorizer = authorizer;
        this.metrics = metrics;
    }

    /** Calls of clients that have begun and not ended. Streams between brokers, health watches and reflection end with the connection. */
    int underWay() {
        return underWay.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        try {
            Connection connection = call.getAttributes().get(Connection.ATTRIBUTE);
            ConnectionSessions sessions = call.getAttributes().get(ConnectionSessions.ATTRIBUTE);
            if (connection == null || sessions == null) {
                throw new BrokerException(ErrorCode.INTERNAL, "the request arrived on an untracked connection");
            }
            String method = call.getMethodDescriptor().getFullMethodName();
            MethodTable.Access access = MethodTable.access(method)
                    .orElseThrow(() -> new BrokerException(
                            ErrorCode.UNAUTHORIZED, "no permission is defined for method " + method));
            return switch (access) {
                case PUBLIC -> start(connection, call, headers, next);
                case BROKER -> {
                    Principal caller = sessions.transportPrincipal();
                    authorizer.check(caller, Operation.CLUSTER_ACTION, Resource.CLUSTER);
                    connection.client().close(); // it belongs to a broker, so it is not listed
                    // The session ends the streams of a broker whose name is removed from peer_identities.
                    yield caller.isBroker()
                            ? startInSession(
                                    sessions.acquire(new Metadata()).join(), access, connection, call, headers, next)
                            : start(connection.withPrincipal(caller), call, headers, next);
                }
                case CLIENT, OPERATOR -> {
                    CompletableFuture<SharedSession> login = sessions.acquire(headers);
                    if (!login.isDone() || login.isCompletedExceptionally()) {
                        Completions.whenDone(login, (none, failure) -> refuse(call, Objects.requireNonNull(failure)));
                        yield new ServerCall.Listener<>() {};
                    }
                    yield startInSession(login.join(), access, connection, call, headers, next);
                }
            };
        } catch (BrokerException e) {
            refuse(call, e);
            return new ServerCall.Listener<>() {};
        }
    }

    private <Q, A> ServerCall.Listener<Q> startInSession(
            SharedSession shared,
            MethodTable.Access access,
            Connection connection,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next) {
        try {
            Principal user = shared.principal().expecting(expected(headers));
            String method = call.getMethodDescriptor().getFullMethodName();
            Principal caller = DryRunNames.real(method).equals(method) ? user : user.inDryRun();
            connection.client().identify(user, headers.get(USER_AGENT));
            authorizer.admit(caller);
            if (access == MethodTable.Access.OPERATOR) {
                authorizer.check(caller, Operation.ALTER, Resource.CLUSTER);
            } else if (access == MethodTable.Access.BROKER) {
                // The names may have changed since the certificate was checked.
                authorizer.check(caller, Operation.CLUSTER_ACTION, Resource.CLUSTER);
            }
            SessionCall<Q, A> guarded = new SessionCall<>(call, shared);
            return guarded.watch(start(connection.withPrincipal(caller), guarded, headers, next));
        } catch (RuntimeException e) {
            shared.release();
            throw e;
        }
    }

    private static List<Identity> expected(Metadata headers) {
        Iterable<String> values = headers.getAll(EXPECTED);
        return values == null
                ? List.of()
                : StreamSupport.stream(values.spliterator(), false)
                        .map(Identity::decode)
                        .toList();
    }

    private <Q, A> ServerCall.Listener<Q> start(
            Connection connection, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = Contexts.interceptCall(
                Context.current().withValue(Connection.CONTEXT, connection), call, headers, next);
        return OF_CLIENTS.contains(call.getMethodDescriptor().getServiceName())
                ? new CountedCall<>(listener, underWay)
                : listener;
    }

    private void refuse(ServerCall<?, ?> call, Throwable failure) {
        metrics.refused(ErrorMapping.toBrokerException(failure).code());
        SessionCall.fail(call, failure);
    }
}
