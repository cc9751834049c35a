package io.gq.simulation.sockets;

import io.netty.channel.ChannelId;

/** Netty's own ids are random, and decide in which order a group of channels is closed. */
record SocketId(long number) implements ChannelId {

    private static final long serialVersionUID = 1L;

    @Override
    public String asShortText() {
        return Long.toString(number);
    }

    @Override
    public String asLongText() {
        return asShortText();
    }

    @Override
    public int compareTo(ChannelId other) {
        return Long.compare(number, ((SocketId) other).number);
    }
}
