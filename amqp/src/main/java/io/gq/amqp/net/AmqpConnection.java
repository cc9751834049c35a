package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.model.Tables;
import io.gq.amqp.service.Strand;
import io.gq.amqp.service.VirtualHost;
import io.gq.core.BrokerException;
import io.gq.core.Version;
import io.gq.core.activity.ClientConnection;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.RateLimiter;
import io.gq.core.security.Session;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection. Its state belongs to its strand.
 *
 * <pre>
 *   NEW --header--> STARTED --start-ok--> LOGGING_IN --> TUNING --tune-ok--> TUNED --open--> OPENING --> OPEN
 *   any --error, close or a lost socket--> CLOSING --the channels have released their messages--> ended
 * </pre>
 */
public final class AmqpConnection {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);
    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final int CHANNELS_MAX = 2_047;
    private static final int FRAME_BYTES_MAX = 128 << 10;
    private static final int HEARTBEAT_SECONDS = 60;
    private static final Duration TICK = Duration.ofMillis(500);

    /** How long a client may take to confirm that the broker closes its connection. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final Map<String, Object> SERVER_PROPERTIES = Map.of(
            "product",
            "gq",
            "version",
            Version.NUMBER,
            "platform",
            "Java",
            "capabilities",
            Stream.of(
                            "publisher_confirms",
                            "exchange_exchange_bindings",
                            "basic.nack",
                            "consumer_cancel_notify",
                            "connection.blocked",
                            "authentication_failure_close",
                            "per_consumer_qos",
                            "direct_reply_to")
                    .collect(Collectors.toUnmodifiableMap(name -> name, name -> true)));

    private enum State {
        NEW,
        STARTED,
        LOGGING_IN,
        TUNING,
        TUNED,
        OPENING,
        OPEN,
        CLOSING
    }

    private final AmqpEnvironment env;
    private final Channel socket;
    private final Strand strand;
    private final FrameDecoder decoder = new FrameDecoder();
    private final FrameWriter writer;
    private final Intake intake;
    private final Login login;
    private final ClientConnection listed;
    private final Map<Integer, AmqpChannel> channels = new HashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final long openedNs;

    private State state = State.NEW;
    private volatile Principal principal;
    private volatile long heardNs;
    private @Nullable Session session;
    private @Nullable ChannelContext context;
    private CompletableFuture<?> released = completedFuture(null);
    private Map<?, ?> capabilities = Map.of();
    private String clientName = "";
    private boolean closeRequested;
    private int channelsMax;
    private long heartbeatNs;
    private long beatNs;

    public AmqpConnection(AmqpEnvironment env, Channel socket, Origin origin) {
        this.env = env;
        this.socket = socket;
        this.strand = new Strand(env.rounds(), failure -> fail(AmqpException.of(failure), null));
        this.writer = new FrameWriter(socket, strand, env.messageBytesMax(), () -> eachChannel(AmqpChannel::resume));
        this.intake = new Intake(env, socket);
        this.login = new Login(env.authentication(), origin, socket);
        this.listed = env.connections().open("amqp", origin, socket.remoteAddress());
        this.principal = Principal.anonymous(origin);
        this.openedNs = env.nanoTime().getAsLong();
        this.heardNs = openedNs;
    }

    public void start() {
        socket.pipeline().addLast(decoder, new Reader());
        Scheduler.Cancellable ticks = env.scheduler().every(TICK, () -> strand.execute(this::tick));
        socket.closeFuture().addListener(closed -> {
            ticks.cancel();
            listed.close();
        });
    }

    /** Completes once the socket is closed, and the connection's messages and queues are released. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    /** Tells the client that the broker is stopping. Thread-safe. */
    public void shutDown() {
        strand.execute(() -> fail(
                ReplyCode.CONNECTION_FORCED.because("broker forced connection closure with reason 'shutdown'"), null));
    }

    /** Closes the socket. Thread-safe. */
    public void cutOff() {
        var unused = socket.close();
    }

    private void receive(Frame frame) {
        Method method = null;
        try {
            if (frame.type() == Frame.PROTOCOL_HEADER) {
                greet(frame.payload());
            } else if (frame.channel() == 0 && frame.type() == AMQP.FRAME_METHOD) {
                method = frame.method();
                handle(method);
            } else if (state != State.CLOSING && !(frame.channel() == 0 && frame.type() == AMQP.FRAME_HEARTBEAT)) {
                receiveOnChannel(frame);
            }
        } catch (RuntimeException e) {
            fail(AmqpException.of(e), method);
        }
    }

    private void greet(byte[] header) {
        if (Arrays.equals(header, PROTOCOL_HEADER)) {
            state = State.STARTED;
            writer.send(
                    0,
                    new AMQImpl.Connection.Start(
                            0,
                            9,
                            SERVER_PROPERTIES,
                            LongStringHelper.asLongString(login.mechanisms()),
                            LongStringHelper.asLongString("en_US")));
        } else {
            state = State.CLOSING;
            writer.sendRaw(PROTOCOL_HEADER);
            writer.flushAndClose();
        }
    }

    private void handle(Method method) {
        if (method instanceof AMQImpl.Connection.Close && !closeRequested) {
            closeRequested = true;
            strand.whenDone(release(AmqpChannel::finish), (done, failure) -> {
                writer.send(0, new AMQImpl.Connection.CloseOk());
                // The client closes the socket. It may still be writing its channels' frames, and would see a reset.
                env.scheduler().after(CLOSE_TIMEOUT, this::cutOff);
            });
        } else if (state == State.CLOSING) {
            if (method instanceof AMQImpl.Connection.CloseOk) {
                cutOff();
            }
        } else if (state == State.STARTED && method instanceof AMQImpl.Connection.StartOk start) {
            logIn(start);
        } else if (state == State.TUNING && method instanceof AMQImpl.Connection.TuneOk tune) {
            tune(tune);
        } else if (state == State.TUNED && method instanceof AMQImpl.Connection.Open open) {
            open(open.getVirtualHost());
        } else if (state == State.OPEN && method instanceof AMQImpl.Connection.UpdateSecret update) {
            adopt(login.renew(update.getNewSecret().toString()), update, new AMQImpl.Connection.UpdateSecretOk());
        } else {
            throw ReplyCode.COMMAND_INVALID.because(
                    "unexpected method '" + method.protocolMethodName() + "' on channel 0");
        }
    }

    private void logIn(AMQImpl.Connection.StartOk start) {
        Map<String, Object> properties = Objects.requireNonNullElse(start.getClientProperties(), Map.of());
        if (properties.get("capabilities") instanceof Map<?, ?> offered) {
            capabilities = offered;
        }
        clientName = Stream.of("connection_name", "product")
                .map(name -> Tables.text(properties.get(name)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
        state = State.LOGGING_IN;
        adopt(
                login.start(start.getMechanism(), start.getResponse().getBytes()),
                start,
                new AMQImpl.Connection.Tune(CHANNELS_MAX, FRAME_BYTES_MAX, HEARTBEAT_SECONDS));
    }

    private void adopt(CompletableFuture<Session> loggedIn, Method request, Method response) {
        strand.whenDone(loggedIn, (next, failure) -> {
            if (failure != null) {
                fail(AmqpException.of(failure), request);
            } else if (state == State.CLOSING
                    || (session != null
                            && !principal.name().equals(next.principal().name()))) {
                next.close();
                fail(ReplyCode.NOT_ALLOWED.because("a new secret cannot change the user"), request);
            } else {
                closeSession();
                session = next;
                principal = next.principal();
                listed.identify(principal, clientName);
                var unused = next.onEnd(reason -> strand.execute(() -> sessionEnded(next, reason)));
                state = state == State.LOGGING_IN ? State.TUNING : state;
                writer.send(0, response);
            }
        });
    }

    private void sessionEnded(Session which, BrokerException reason) {
        if (which.equals(session)) {
            fail(ReplyCode.CONNECTION_FORCED.because(String.valueOf(reason.getMessage())), null);
        }
    }

    private void tune(AMQImpl.Connection.TuneOk tune) {
        int frameBytes = tune.getFrameMax() == 0 ? FRAME_BYTES_MAX : tune.getFrameMax();
        if (frameBytes < AMQP.FRAME_MIN_SIZE || frameBytes > FRAME_BYTES_MAX) {
            throw ReplyCode.NOT_ALLOWED.because("negotiated frame_max: " + frameBytes + " (expected: "
                    + AMQP.FRAME_MIN_SIZE + " to " + FRAME_BYTES_MAX + ")");
        }
        channelsMax = tune.getChannelMax() == 0 ? CHANNELS_MAX : tune.getChannelMax();
        if (channelsMax > CHANNELS_MAX) {
            throw ReplyCode.NOT_ALLOWED.because(
                    "negotiated channel_max: " + channelsMax + " (expected: <= " + CHANNELS_MAX + ")");
        }
        decoder.limit(frameBytes);
        writer.limit(frameBytes);
        heartbeatNs = TimeUnit.SECONDS.toNanos(tune.getHeartbeat());
        beatNs = env.nanoTime().getAsLong();
        state = State.TUNED;
    }

    private void open(String virtualHost) {
        RateLimiter connections = limiter(QuotaKey.CONNECTION_CREATION_RATE);
        try {
            connections.check(Duration.ZERO);
        } catch (BrokerException e) {
            throw ReplyCode.NOT_ALLOWED.because(String.valueOf(e.getMessage()));
        }
        connections.charge(1);
        state = State.OPENING;
        strand.whenDone(
                env.service().open(virtualHost, () -> principal, strand, new HostListener()), (host, failure) -> {
                    if (failure != null) {
                        fail(AmqpException.of(failure), null);
                    } else if (state == State.CLOSING) {
                        var unused = host.close();
                    } else {
                        opened(host);
                    }
                });
    }

    private void opened(VirtualHost host) {
        context = new ChannelContext(
                env,
                strand,
                writer,
                intake,
                host,
                this::limiter,
                userId -> login.isUser(principal, userId),
                can("consumer_cancel_notify"));
        state = State.OPEN;
        writer.send(0, new AMQImpl.Connection.OpenOk(""));
    }

    private RateLimiter limiter(QuotaKey key) {
        return env.quotas().limiter(key, principal, "");
    }

    private boolean can(String capability) {
        return Objects.equals(capabilities.get(capability), true);
    }

    private void receiveOnChannel(Frame frame) {
        int number = frame.channel();
        if (context == null || number == 0) {
            throw ReplyCode.UNEXPECTED_FRAME.because(
                    "a frame of type " + frame.type() + " is not expected on channel " + number);
        }
        AmqpChannel channel = channels.get(number);
        if (channel != null) {
            channel.receive(frame);
            return;
        }
        Method method = frame.type() == AMQP.FRAME_METHOD ? frame.method() : null;
        if (method instanceof AMQImpl.Channel.Open) {
            if (number > channelsMax) {
                throw ReplyCode.NOT_ALLOWED.because(
                        "channel: " + number + " (expected: at most the negotiated channel_max, " + channelsMax + ")");
            }
            channels.put(number, new AmqpChannel(context, number, this::fail, () -> channels.remove(number)));
            writer.send(number, new AMQImpl.Channel.OpenOk(LongStringHelper.asLongString("")));
        } else if (!(method instanceof AMQImpl.Channel.CloseOk)) { // which follows when both sides close at once
            throw ReplyCode.CHANNEL_ERROR.because("expected 'channel.open'");
        }
    }

    private void tick() {
        long now = env.nanoTime().getAsLong();
        if (intake.isPaused()) {
            heardNs = now;
        }
        if (context == null && now - openedNs > env.handshakeTimeout().toNanos()) {
            cutOff();
        } else if (heartbeatNs > 0 && now - heardNs > 2 * heartbeatNs) {
            LOG.info("closing an AMQP connection that missed its heartbeats client={}", socket.remoteAddress());
            cutOff();
        } else if (heartbeatNs > 0 && now - beatNs >= heartbeatNs / 4) {
            beatNs = now;
            writer.keepAlive();
        }
        eachChannel(channel -> channel.tick(now));
    }

    private void eachChannel(Consumer<AmqpChannel> action) {
        List.copyOf(channels.values()).forEach(action);
    }

    private void fail(AmqpException cause, @Nullable Method method) {
        if (state == State.CLOSING) {
            return;
        }
        if (cause.code() == ReplyCode.INTERNAL_ERROR && !(cause.getCause() instanceof BrokerException)) {
            LOG.error("an AMQP connection failed unexpectedly client={}", socket.remoteAddress(), cause);
        } else {
            LOG.info(
                    "closing an AMQP connection client={} user={} reason={}",
                    socket.remoteAddress(),
                    principal,
                    cause.replyText());
        }
        env.metrics().failed(cause.code());
        boolean greeted = state != State.NEW;
        writer.mute();
        var unused = release(AmqpChannel::abort);
        if (greeted) {
            writer.send(
                    0,
                    new AMQImpl.Connection.Close(
                            cause.code().number(),
                            cause.replyText(),
                            method == null ? 0 : method.protocolClassId(),
                            method == null ? 0 : method.protocolMethodId()));
        }
        env.scheduler().after(greeted ? CLOSE_TIMEOUT : Duration.ZERO, this::cutOff);
    }

    /** Ends the channels and then the virtual host, once. */
    private CompletableFuture<?> release(Function<AmqpChannel, CompletableFuture<Void>> end) {
        if (state != State.CLOSING) {
            state = State.CLOSING;
            CompletableFuture<?>[] ends =
                    List.copyOf(channels.values()).stream().map(end).toArray(CompletableFuture[]::new);
            released = CompletableFuture.allOf(ends)
                    .thenComposeAsync(
                            done -> context == null
                                    ? completedFuture(null)
                                    : context.host().close(),
                            strand);
        }
        return released;
    }

    /** The commands that have arrived still run, because a client that does not wait for confirms may simply disconnect. */
    private void socketClosed() {
        writer.mute();
        CompletableFuture<?> done = release(AmqpChannel::finish);
        eachChannel(AmqpChannel::resume);
        strand.whenDone(done, (result, failure) -> {
            closeSession();
            ended.complete(null);
        });
    }

    private void closeSession() {
        if (session != null) {
            session.close();
        }
    }

    private final class HostListener implements VirtualHost.Listener {
        @Override
        public void blocked(@Nullable String reason) {
            if (state == State.OPEN && can("connection.blocked")) {
                writer.send(
                        0,
                        reason == null ? new AMQImpl.Connection.Unblocked() : new AMQImpl.Connection.Blocked(reason));
            }
        }

        @Override
        public void failed(AmqpException cause) {
            fail(cause, null);
        }
    }

    /** Passes the frames of each read to the strand together, so that their messages share a batch. */
    private final class Reader extends ChannelInboundHandlerAdapter {
        private final List<Frame> frames = new ArrayList<>();

        @Override
        public void channelRead(ChannelHandlerContext pipeline, Object decoded) {
            if (decoded instanceof Frame frame) {
                frames.add(frame);
            } else {
                passOn();
                strand.execute(() -> fail((AmqpException) decoded, null));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext pipeline) {
            heardNs = env.nanoTime().getAsLong();
            passOn();
        }

        private void passOn() {
            if (frames.isEmpty()) {
                return;
            }
            List<Frame> read = List.copyOf(frames);
            frames.clear();
            long bytes = read.stream().mapToLong(Frame::heapBytes).sum();
            intake.charge(bytes);
            strand.execute(() -> {
                read.forEach(AmqpConnection.this::receive);
                intake.release(bytes);
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext pipeline) {
            passOn();
            strand.execute(AmqpConnection.this::socketClosed);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext pipeline, Throwable cause) {
            LOG.debug("an AMQP connection failed client={}", socket.remoteAddress(), cause);
            cutOff();
        }
    }
}
