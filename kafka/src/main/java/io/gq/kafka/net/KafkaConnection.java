package io.gq.kafka.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.activity.ClientConnection;
import io.gq.core.quota.Delay;
import io.gq.core.service.BufferLoan;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.Origin;
import io.gq.core.service.ProcessBudgets;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.ConnectionState;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.security.Login;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the requests of one connection and responds in request order. Consecutive Produce requests overlap, so that they share Raft
 * entries; every other request runs alone. All state belongs to the channel's event loop.
 *
 * <pre>
 *   OPEN --invalid request, drain--> CLOSING (input is discarded) --last response--> closed
 *   OPEN --client disconnects--> DISCONNECTED (received Produce requests still run, for acks=0) --> CLOSING
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close ends in channelInactive
public final class KafkaConnection extends ChannelInboundHandlerAdapter {
    /** The user event that closes a connection after its Produce requests in flight. */
    public static final Object DRAIN = new Object();

    /** A client holds budget while it sends a request or receives a response, so each has a time limit. */
    static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(60);

    /** What a Produce request in flight costs beside its frame. */
    private static final int REQUEST_OVERHEAD_BYTES = 2048;

    private static final Logger log = LoggerFactory.getLogger(KafkaConnection.class);

    private enum State {
        OPEN,
        DISCONNECTED,
        CLOSING
    }

    private final ConnectionEnvironment env;
    private final ApiRegistry apis;
    private final KafkaListener listener;
    private final Channel channel;
    private final String clientHost;
    private final ProcessBudgets budgets;
    private final FrameReader frames;
    private final LoginGate gate;
    private final ConnectionQuota quota;
    private final ClientConnection client;
    private final ConnectionState handlerState;
    private final Deque<Exchange> inFlight = new ArrayDeque<>();

    private State state = State.OPEN;
    private @Nullable Future<?> receiveTimeout;
    private long produceBytes;

    /** Set while a budget has no room, a quota delays the next request, or the previous Produce request has yet to be appended. */
    private boolean suspended;

    /** A request in flight. */
    private record Exchange(
            Request request,
            ByteBuffer frame,
            long startNanos,
            CompletableFuture<ApiMessage> response,
            CompletableFuture<Void> abandoned,
            BufferLoan loan) {}

    public KafkaConnection(ConnectionEnvironment env, ApiRegistry apis, KafkaListener listener, Channel channel) {
        this.env = env;
        this.apis = apis;
        this.listener = listener;
        this.channel = channel;
        Origin origin = Origin.of(
                listener.name(), channel.remoteAddress(), listener.tls().isPresent());
        this.clientHost = origin.address();
        this.client = env.connections().open("kafka", origin, channel.remoteAddress());
        this.handlerState = new ConnectionState(client);
        channel.closeFuture().addListener(closed -> handlerState.closed());
        this.gate = new LoginGate(
                env, channel, origin, listener.limits().handshakeTimeout(), reason -> onEventLoop(() -> abort(reason)));
        this.quota = new ConnectionQuota(env.quotas(), env.nanoTime(), gate.login(), handlerState);
        handlerState.attachment(Login.class, gate::login);
        this.budgets = env.budgets();
        FileSender.prepare(channel);
        this.frames = new FrameReader(listener.limits().requestBytesMax(), env.largeFrames());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        gate.update();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        frames.add(ctx.alloc(), (ByteBuf) message);
        advance();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            onEventLoop(this::advance);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (state == State.OPEN) {
            state = State.DISCONNECTED;
        }
        gate.close();
        inFlight.forEach(exchange -> exchange.abandoned().complete(null));
        onEventLoop(this::advance);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (DRAIN.equals(event)) {
            state = State.CLOSING;
            if (inFlight.isEmpty() || !inFlight.element().request().isProduce()) {
                channel.close();
            }
        } else if (event instanceof IdleStateEvent && inFlight.isEmpty() && frames.isEmpty()) {
            channel.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            channel.close();
        } else if (cause instanceof DecoderException) {
            abort(String.valueOf(cause.getMessage()));
        } else {
            log.error("Kafka connection failed client={}", clientHost, cause);
            abort("internal error");
        }
    }

    /** Sends the responses that are due, and starts the requests that may run. */
    private void advance() {
        sendResponses();
        gate.login().rejection().or(handlerState::closeReason).ifPresent(this::stopReading);
        try {
            startRequests();
        } catch (MalformedRequestException e) {
            env.metrics().invalidRequest();
            stopReading(String.valueOf(e.getMessage()));
        } catch (BrokerException e) {
            env.metrics().refused(e.code());
            stopReading(String.valueOf(e.getMessage()));
        }
        gate.update();
        if (state == State.CLOSING) {
            frames.clear();
            cancelReceiveTimeout();
            if (inFlight.isEmpty()) {
                channel.close();
            }
        }
        if (channel.isActive()) {
            channel.config().setAutoRead(frames.wantsBytes());
        }
    }

    private void startRequests() {
        while (state != State.CLOSING && !suspended) {
            if (!frames.isInFrame()) {
                OptionalInt key = frames.nextApiKey(gate.login().expectsBareToken());
                if (key.isEmpty()) {
                    awaitBytes();
                    return;
                }
                cancelReceiveTimeout();
                if (!admit(key.getAsInt())) {
                    return;
                }
            }
            ByteBuffer frame = frames.read();
            if (frame == null) {
                awaitBytes();
                return;
            }
            cancelReceiveTimeout();
            start(frame);
        }
    }

    /** Returns whether the next request may start. If not, {@link #advance} runs again when that may have changed. */
    private boolean admit(int apiKey) {
        boolean produce = apiKey == ApiKeys.PRODUCE.id;
        boolean itsTurn =
                inFlight.isEmpty() || (produce && inFlight.element().request().isProduce());
        if (!itsTurn || (state == State.OPEN && !channel.isWritable())) {
            return false;
        }
        gate.check(apiKey, frames.nextSize());
        if (isThrottled(apiKey)) {
            return false;
        }
        Optional<ByteBudget> exhausted = frames.exhaustedBudget();
        if (produce) {
            if (produceBytes >= env.produceBytesMax().getAsLong()
                    || (!inFlight.isEmpty() && !handlerState.mayPipeline())) {
                env.metrics().producePaused();
                return false;
            }
            exhausted = budgets.produce().hasRoom()
                    ? exhausted.or(handlerState::pausedFor)
                    : Optional.of(budgets.produce());
        }
        exhausted.ifPresent(budget -> {
            env.metrics().producePaused();
            suspended = true;
            budget.whenRoom(this::resume);
        });
        return exhausted.isEmpty();
    }

    private boolean isThrottled(int apiKey) {
        long nanos = quota.delayNanos(apiKey, frames.nextSize());
        if (nanos == 0) {
            return false;
        }
        if (state == State.DISCONNECTED && quota.isUncharged()) {
            // Closed connections do not count towards the limit, so they must not pile up behind a quota.
            stopReading("the client disconnected while it was far over its quota");
        } else {
            suspended = true;
            channel.eventLoop()
                    .schedule(this::resume, Math.min(nanos, Delay.RECHECK_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
        }
        return true;
    }

    private void resume() {
        onEventLoop(() -> {
            suspended = false;
            advance();
        });
    }

    private void awaitBytes() {
        if (state == State.DISCONNECTED) {
            state = State.CLOSING;
        } else if (receiveTimeout == null && !frames.isEmpty()) {
            receiveTimeout = abortLater("the client did not finish sending a request");
        }
    }

    private void cancelReceiveTimeout() {
        if (receiveTimeout != null) {
            receiveTimeout.cancel(false);
            receiveTimeout = null;
        }
    }

    private void start(ByteBuffer frame) {
        Request request;
        try {
            request = gate.login().expectsBareToken() ? Request.bareToken(apis, frame) : Request.decode(apis, frame);
        } catch (MalformedRequestException e) {
            frames.release(frame);
            throw e;
        }
        quota.started(request);
        client.identify(gate.login().principal(), request.clientId());
        Exchange exchange = new Exchange(
                request,
                frame,
                env.nanoTime().getAsLong(),
                new CompletableFuture<>(),
                new CompletableFuture<>(),
                new BufferLoan());
        if (state == State.DISCONNECTED) {
            exchange.abandoned().complete(null);
        }
        if (request.isProduce()) {
            produceBytes += cost(frame);
            budgets.produce().charge(cost(frame));
            frames.release(frame);
        }
        inFlight.add(exchange);
        exchange.response().whenComplete((response, failure) -> {
            if (!onEventLoop(this::advance)) {
                exchange.loan().close();
            }
        });
        RequestContext context = new RequestContext(
                gate.login().principal(),
                listener.name(),
                request.version(),
                request.clientId(),
                clientHost,
                exchange.abandoned(),
                handlerState,
                exchange.loan(),
                Request.isFetch(request.api().key())
                        && listener.tls().isEmpty()
                        && !env.files().isPaused());
        suspended = request.isProduce();
        (request.runsInRound() ? env.rounds() : env.workers()).execute(() -> {
            handle(context, exchange);
            if (request.isProduce()) {
                resume();
            }
        });
    }

    private static void handle(RequestContext context, Exchange exchange) {
        completedFuture(exchange.request())
                .thenCompose(request -> request.api().handler().handle(context, request.body()))
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        exchange.response().complete(response);
                    } else {
                        exchange.response().completeExceptionally(failure);
                    }
                });
    }

    private static long cost(ByteBuffer frame) {
        return (long) frame.capacity() + REQUEST_OVERHEAD_BYTES;
    }

    private void sendResponses() {
        ChannelFuture lastWrite = null;
        while (!inFlight.isEmpty() && inFlight.element().response().isDone()) {
            Exchange exchange = inFlight.remove();
            Request request = exchange.request();
            if (request.isProduce()) {
                produceBytes -= cost(exchange.frame());
                budgets.produce().release(cost(exchange.frame()));
            } else {
                frames.release(exchange.frame());
            }
            env.metrics().requestDone(request.api().key().name, env.nanoTime().getAsLong() - exchange.startNanos());
            // After a failure, parts of the response may be queued.
            ChannelFuture lastUse = channel.closeFuture();
            try {
                ApiMessage response = responseOf(exchange);
                if (request.expects(response) && channel.isActive()) {
                    quota.responding(request, response);
                    lastWrite = write(ResponseFrame.encode(request, response));
                    lastUse = lastWrite;
                }
            } catch (CloseConnectionException e) {
                abort(String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                log.error(
                        "cannot encode a Kafka response api={} version={}",
                        request.api().key().name,
                        request.version(),
                        e);
                abort("internal error");
            } finally {
                if (!exchange.loan().isEmpty()) {
                    lastUse.addListener(done -> exchange.loan().close());
                }
            }
        }
        if (lastWrite != null) {
            channel.flush();
            if (!lastWrite.isDone()) {
                Future<?> timeout = abortLater("the client did not finish reading a response");
                lastWrite.addListener(done -> timeout.cancel(false));
            }
        }
    }

    private ApiMessage responseOf(Exchange exchange) {
        if (Request.isFetch(exchange.request().api().key())) {
            // Disabling a user also fails its waiting fetches for lack of permission, which can overtake the end of the
            // session.
            gate.login().revocation().ifPresent(reason -> {
                throw new CloseConnectionException(reason);
            });
        }
        try {
            return exchange.response().join();
        } catch (CompletionException | CancellationException e) {
            if (KafkaErrors.cause(e) instanceof CloseConnectionException close) {
                throw close;
            }
            env.metrics().failed(e);
            return exchange.request().errorResponse(e);
        }
    }

    private ChannelFuture write(ResponseFrame frame) {
        int bytes = frame.memoryBytes();
        ChannelFuture written = frame.writeTo(channel, env.files());
        budgets.fetch().charge(bytes);
        return written.addListener(done -> budgets.fetch().release(bytes));
    }

    private Future<?> abortLater(String reason) {
        long seconds = TRANSFER_TIMEOUT.toSeconds();
        return channel.eventLoop()
                .schedule(() -> abort(reason + " within " + seconds + " s"), seconds, TimeUnit.SECONDS);
    }

    private void abort(String reason) {
        stopReading(reason);
        frames.clear();
        channel.flush().close();
    }

    private void stopReading(String reason) {
        if (state != State.CLOSING) {
            log.info(
                    "closing Kafka connection listener={} client={} reason=\"{}\"",
                    listener.name(),
                    clientHost,
                    reason);
            state = State.CLOSING;
        }
    }

    /** Returns false if the loop has stopped. */
    private boolean onEventLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            log.debug("the Kafka listener stopped before a request completed client={}", clientHost);
            return false;
        }
    }
}
