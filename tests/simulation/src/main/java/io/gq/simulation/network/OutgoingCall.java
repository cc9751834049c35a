package io.gq.simulation.network;

import io.gq.broker.config.Listener;
import io.gq.core.time.Scheduler;
import io.gq.simulation.world.SerialExecutor;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client's side of a call. Like gRPC's own, it is cancelled with the context in which it was created. */
final class OutgoingCall<Q, R> extends ClientCall<Q, R> {

    private final Connection connection;
    private final MethodDescriptor<Q, R> method;
    private final @Nullable Deadline deadline;
    private final SimulatedProcess process;
    private final Executor callbacks;
    private final Inbox<R> inbox;
    private final Context context = Context.current();
    private final Context.CancellationListener onCancel =
            unused -> abort(Status.CANCELLED.withDescription("context cancelled"));
    private Listener<R> listener = new Listener<>() {};
    private Scheduler.Cancellable timer = () -> {};
    private @Nullable IncomingCall<?, ?> remote;
    private boolean ended;

    OutgoingCall(Connection connection, MethodDescriptor<Q, R> method, @Nullable Deadline deadline) {
        this.connection = connection;
        this.method = method;
        this.deadline = deadline;
        this.process = connection.caller().process();
        this.callbacks = context.fixedContextExecutor(
                new SerialExecutor(connection.caller().callbacks()));
        this.inbox = new Inbox<>(method.getResponseMarshaller(), message -> {
            if (!ended) {
                callbacks.execute(() -> listener.onMessage(message));
            }
        });
    }

    @Override
    public void start(Listener<R> responses, Metadata headers) {
        listener = responses;
        if (connection.brokenForClient()) {
            end(Status.UNAVAILABLE.withDescription("channel shut down"), new Metadata());
            return;
        }
        connection.outgoing().add(this);
        connection.toServer(server -> remote = server.start(connection, method.getFullMethodName(), headers, this));
        if (deadline != null) {
            timer = process.after(deadline.timeRemaining(TimeUnit.NANOSECONDS), () -> abort(Status.DEADLINE_EXCEEDED));
        }
        if (!method.getType().clientSendsOneMessage()) {
            callbacks.execute(listener::onReady);
        }
        context.addListener(onCancel, Runnable::run);
    }

    @Override
    public void request(int count) {
        inbox.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        byte[] bytes = Inbox.encode(
                method, method.streamRequest(message), process.world().trace());
        send(call -> call.received(bytes));
    }

    @Override
    public void halfClose() {
        send(IncomingCall::halfClosed);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    @Override
    public boolean isReady() {
        return !ended;
    }

    void received(byte[] message) {
        inbox.add(message);
    }

    void closed(Status status, Metadata trailers) {
        inbox.end(() -> end(status, trailers));
    }

    void end(Status status, Metadata trailers) {
        if (!ended) {
            ended = true;
            timer.cancel();
            context.removeListener(onCancel);
            connection.outgoing().remove(this);
            callbacks.execute(() -> listener.onClose(status, trailers));
        }
    }

    private void abort(Status status) {
        send(IncomingCall::cancelled);
        end(status, new Metadata());
    }

    private void send(Consumer<IncomingCall<?, ?>> frame) {
        if (!ended) {
            connection.toServer(server -> {
                if (remote != null) {
                    frame.accept(remote);
                }
            });
        }
    }
}
