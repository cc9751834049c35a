package io.gq.simulation.sockets;

import io.gq.simulation.network.Host;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.World;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a TCP connection. Its bytes arrive in order, sometimes in pieces, and sometimes later than those of other connections. */
@SuppressWarnings("FutureReturnValueIgnored") // timers that end by themselves
final class SimulatedSocket extends AbstractChannel {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final byte[] END = {};
    private static final int SPLIT_ONE_IN = 20;
    private static final int RETRANSMITTED_ONE_IN = 400;
    private static final long RETRANSMISSION_NANOS = 40_000_000;

    private final Sockets.Owner owner;
    private final World world;
    private final ChannelConfig config = new HeapConfig(this);
    private final Deque<byte[]> received = new ArrayDeque<>();
    private Consumer<byte[]> wiretap = bytes -> {};
    private @Nullable SimulatedSocket peer;
    private boolean connected;
    private boolean reading;
    private boolean readPending;
    private boolean closed;

    /** @param listener null for the client's end */
    SimulatedSocket(Sockets.Owner owner, @Nullable SimulatedListener listener) {
        super(listener, owner.all().nextId());
        this.owner = owner;
        this.world = owner.process().world();
        this.connected = listener != null;
        owner.all().open.add(this);
    }

    boolean isOn(Host host) {
        return owner.host().equals(host);
    }

    boolean joins(Host local, Host remote) {
        return isOn(local) && peer != null && peer.isOn(remote);
    }

    /** Tells the other end that this one is gone, as the kernel does. */
    void hangUp() {
        if (owner.all().open.remove(this)) {
            send(END);
        }
    }

    void reset() {
        owner.all().open.remove(this);
        received.clear();
        enqueue(END);
    }

    private void send(byte[] bytes) {
        SimulatedSocket to = peer;
        if (to != null) {
            owner.host().linkTo(to.owner.host()).send(() -> to.arrive(bytes));
        }
    }

    private void arrive(byte[] bytes) {
        if (owner.all().open.contains(this)) {
            enqueue(bytes);
        }
    }

    private void enqueue(byte[] bytes) {
        received.add(bytes);
        readSoon();
    }

    private void readSoon() {
        if (reading && !readPending && !received.isEmpty()) {
            readPending = true;
            if (Draw.oneIn(world.random(), RETRANSMITTED_ONE_IN)) {
                eventLoop().schedule(this::readAll, world.latencyNanos(RETRANSMISSION_NANOS), TimeUnit.NANOSECONDS);
            } else {
                eventLoop().execute(this::readAll);
            }
        }
    }

    private void readAll() {
        readPending = false;
        reading = false;
        for (byte[] bytes = received.poll(); bytes != null && !closed; bytes = nextUnlessPaused()) {
            if (bytes.length == 0) {
                unsafe().close(voidPromise());
            } else {
                pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes));
            }
        }
        pipeline().fireChannelReadComplete();
    }

    private byte @Nullable [] nextUnlessPaused() {
        return config.isAutoRead() ? received.poll() : null;
    }

    @Override
    protected void doBeginRead() {
        reading = true;
        readSoon();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffers) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Object next = buffers.current(); next != null; next = buffers.current()) {
            all.writeBytes(ByteBufUtil.getBytes((ByteBuf) next));
            buffers.remove();
        }
        byte[] bytes = all.toByteArray();
        if (bytes.length == 0 || !owner.all().open.contains(this)) {
            return;
        }
        world.trace().mix(Arrays.hashCode(bytes));
        wiretap.accept(bytes);
        if (bytes.length > 1 && Draw.oneIn(world.random(), SPLIT_ONE_IN)) {
            int split = world.random().nextInt(1, bytes.length);
            send(Arrays.copyOf(bytes, split));
            send(Arrays.copyOfRange(bytes, split, bytes.length));
        } else {
            send(bytes);
        }
    }

    private void dial(InetSocketAddress remote, ChannelPromise promise) {
        Host target = owner.all().network.host(remote.getHostString());
        owner.host().linkTo(target).send(() -> {
            SimulatedListener listener =
                    owner.all().listeners.get(new Sockets.Address(target.address(), remote.getPort()));
            boolean accepted = listener != null && owner.all().open.contains(this);
            if (accepted) {
                pair(listener.accept(), owner.all().wiretaps.apply(remote.getPort()));
            }
            target.linkTo(owner.host())
                    .send(() -> eventLoop()
                            .execute(() -> dialled(promise, accepted ? null : new ConnectException("refused"))));
        });
        eventLoop()
                .schedule(
                        () -> dialled(promise, new ConnectTimeoutException("timed out")),
                        config.getConnectTimeoutMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private void pair(SimulatedSocket server, Sockets.Wiretap both) {
        peer = server;
        wiretap = both::fromClient;
        server.peer = this;
        server.wiretap = both::fromServer;
    }

    private void dialled(ChannelPromise promise, @Nullable IOException failure) {
        if (promise.isDone()) {
            return;
        }
        if (failure == null && !closed) {
            connected = true;
            promise.trySuccess();
            pipeline().fireChannelActive();
        } else {
            promise.tryFailure(failure == null ? new ConnectException("closed") : failure);
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, @Nullable SocketAddress local, ChannelPromise promise) {
                dial((InetSocketAddress) remote, promise);
            }
        };
    }

    @Override
    protected void doClose() {
        closed = true;
        hangUp();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a client does not bind");
    }

    @Override
    protected SocketAddress localAddress0() {
        return new InetSocketAddress(owner.host().address(), 0);
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return peer == null ? null : peer.localAddress0();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedLoop;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public boolean isActive() {
        return connected && !closed;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
