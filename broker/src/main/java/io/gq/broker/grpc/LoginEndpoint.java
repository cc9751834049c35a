package io.gq.broker.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.broker.security.Logins;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramMechanism;
import io.gq.core.service.Origin;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.ScramRequest;
import io.gq.proto.v1.ScramResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Serves the gRPC service {@code Login}. */
public final class LoginEndpoint extends LoginGrpc.LoginImplBase {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Logins logins;
    private final Scheduler scheduler;

    public LoginEndpoint(Logins logins, Scheduler scheduler) {
        this.logins = logins;
        this.scheduler = scheduler;
    }

    @Override
    public StreamObserver<ScramRequest> scram(StreamObserver<ScramResponse> out) {
        ((ServerCallStreamObserver<ScramResponse>) out).setOnCancelHandler(() -> {});
        return new Call(Connection.currentPrincipal().origin(), out);
    }

    private final class Call implements StreamObserver<ScramRequest> {

        private final Origin origin;
        private final StreamObserver<ScramResponse> out;
        private final Scheduler.Cancellable timeout;
        private Logins.@Nullable Exchange exchange;
        private boolean finishing;

        Call(Origin origin, StreamObserver<ScramResponse> out) {
            this.origin = origin;
            this.out = out;
            timeout = scheduler.after(
                    TIMEOUT,
                    () -> abort(new BrokerException(ErrorCode.LOGIN_EXPIRED, "The login was not completed in time.")));
        }

        @Override
        public synchronized void onNext(ScramRequest request) {
            if (finishing) {
                return;
            }
            byte[] message = request.getMessageBytes().toByteArray();
            try {
                if (exchange == null) {
                    exchange = logins.scram(origin, mechanism(request.getMechanism()));
                    out.onNext(ScramResponse.newBuilder()
                            .setMessage(new String(exchange.challenge(message), UTF_8))
                            .build());
                } else {
                    finish(exchange, message);
                }
            } catch (BrokerException e) {
                timeout.cancel();
                abort(e);
            }
        }

        @Override
        public synchronized void onError(Throwable cancelled) {
            timeout.cancel();
            finishing = true;
        }

        @Override
        public void onCompleted() {
            timeout.cancel();
            abort(new BrokerException(ErrorCode.INVALID_REQUEST, "A SCRAM login needs two messages."));
        }

        private void finish(Logins.Exchange challenged, byte[] clientFinal) {
            timeout.cancel();
            finishing = true;
            Completions.respondWhenDone(out, challenged.finish(clientFinal), (success, failure) -> {
                if (failure != null) {
                    out.onError(ErrorMapping.toStatus(failure));
                    return;
                }
                success.session().close(); // the ticket starts a session on each connection that presents it
                out.onNext(ScramResponse.newBuilder()
                        .setMessage(success.serverFinal())
                        .setTicket(challenged.ticket())
                        .setTicketLifetimeMs(Logins.TICKET_LIFETIME.toMillis())
                        .build());
                out.onCompleted();
            });
        }

        private synchronized void abort(BrokerException cause) {
            if (!finishing) {
                finishing = true;
                out.onError(ErrorMapping.toStatus(cause));
            }
        }
    }

    private static ScramMechanism mechanism(String name) {
        return ScramMechanism.named(name)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST, "The mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512."));
    }
}
