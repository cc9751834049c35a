package io.gq.simulation.sockets;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;

/** Ignores TCP's options, and keeps all buffers on the heap, because a process that is killed releases none. */
final class HeapConfig extends DefaultChannelConfig {

    private static final ByteBufAllocator HEAP = new AbstractByteBufAllocator() {
        @Override
        protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
            return new UnpooledHeapByteBuf(this, capacity, capacityMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
            return newHeapBuffer(capacity, capacityMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    };

    HeapConfig(Channel channel) {
        super(channel);
    }

    @Override
    public ByteBufAllocator getAllocator() {
        return HEAP;
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
        super.setOption(option, value);
        return true;
    }
}
