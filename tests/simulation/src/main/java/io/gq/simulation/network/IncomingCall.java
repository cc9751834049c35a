package io.gq.simulation.network;

import io.gq.broker.config.Listener;
import io.gq.simulation.world.SerialExecutor;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.concurrent.Executor;

/** The server's side of a call. */
final class IncomingCall<Q, R> extends ServerCall<Q, R> {

    private final Connection connection;
    private final ServerMethodDefinition<Q, R> method;
    private final OutgoingCall<?, ?> remote;
    private final SimulatedProcess process;
    private final Context.CancellableContext context;
    private final Inbox<Q> inbox;
    private Executor callbacks = Runnable::run;
    private Listener<Q> listener = new Listener<>() {};
    private boolean closed;
    private boolean cancelled;
    private boolean ended;

    IncomingCall(
            Connection connection,
            ServerMethodDefinition<Q, R> method,
            OutgoingCall<?, ?> remote,
            SimulatedProcess process,
            Context base) {
        this.connection = connection;
        this.method = method;
        this.remote = remote;
        this.process = process;
        this.context = base.withCancellation();
        this.inbox = new Inbox<>(
                method.getMethodDescriptor().getRequestMarshaller(),
                message -> signal(() -> listener.onMessage(message)));
    }

    void start(Executor executor, Metadata headers) {
        callbacks = context.fixedContextExecutor(new SerialExecutor(executor));
        connection.incoming().add(this);
        signal(() -> listener = method.getServerCallHandler().startCall(this, headers));
        signal(() -> listener.onReady());
    }

    void received(byte[] message) {
        inbox.add(message);
    }

    void halfClosed() {
        inbox.end(() -> signal(() -> listener.onHalfClose()));
    }

    void cancelled() {
        if (!ended) {
            cancelled = true;
            end(() -> listener.onCancel());
            context.cancel(null);
        }
    }

    @Override
    public void request(int count) {
        inbox.request(count);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        checkOpen();
    }

    @Override
    public void sendMessage(R message) {
        checkOpen();
        byte[] bytes = Inbox.encode(
                getMethodDescriptor(),
                getMethodDescriptor().streamResponse(message),
                process.world().trace());
        reply(() -> remote.received(bytes));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        checkOpen();
        closed = true;
        reply(() -> remote.closed(status.withCause(null), trailers));
        if (!ended) {
            end(() -> {
                listener.onComplete();
                context.cancel(null);
            });
        }
    }

    @Override
    public boolean isReady() {
        return !ended;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return connection.attributes();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("call is closed");
        }
    }

    private void reply(Runnable frame) {
        if (!cancelled) {
            connection.reply(frame);
        }
    }

    private void signal(Runnable callback) {
        if (!ended) {
            callbacks.execute(callback);
        }
    }

    private void end(Runnable callback) {
        signal(callback);
        ended = true;
        connection.incoming().remove(this);
    }
}
