package io.gq.simulation.sockets;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** A listening socket. As in a real kernel, connections are established even while its process stands still. */
final class SimulatedListener extends AbstractServerChannel {

    private final Sockets.Owner owner;
    private final ChannelConfig config = new HeapConfig(this);
    private Sockets.@Nullable Address address;
    private boolean closed;

    SimulatedListener(Sockets.Owner owner) {
        this.owner = owner;
    }

    /** Returns the server's end of a new connection. */
    SimulatedSocket accept() {
        SimulatedSocket accepted = new SimulatedSocket(owner, this);
        eventLoop().execute(() -> {
            if (closed) {
                accepted.hangUp();
            } else {
                pipeline().fireChannelRead(accepted).fireChannelReadComplete();
            }
        });
        return accepted;
    }

    @Override
    protected void doBind(SocketAddress local) {
        address = new Sockets.Address(owner.host().address(), ((InetSocketAddress) local).getPort());
        owner.all().listeners.put(address, this);
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return address == null ? null : InetSocketAddress.createUnresolved(address.host(), address.port());
    }

    @Override
    protected void doClose() {
        closed = true;
        owner.all().listeners.remove(address, this);
    }

    @Override
    protected void doBeginRead() {}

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
        return !closed && address != null;
    }
}
