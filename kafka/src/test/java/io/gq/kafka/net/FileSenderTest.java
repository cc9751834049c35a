package io.gq.kafka.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.io.FileRange;
import io.gq.kafka.api.KafkaMetrics;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses real sockets, because the timing depends on how each of Netty's transports treats a region. */
class FileSenderTest {
    private static final int BYTES = 1 << 20;

    private final AtomicLong nanos = new AtomicLong();
    private volatile long stepNanos;
    private final FileSender sender = new FileSender(() -> nanos.addAndGet(stepNanos), KafkaMetrics.NONE);

    @TempDir
    Path directory;

    static List<Boolean> epoll() {
        return Epoll.isAvailable() ? List.of(false, true) : List.of(false);
    }

    @ParameterizedTest
    @MethodSource("epoll")
    void shouldPauseAfterASlowCall(boolean epoll) throws Exception {
        send(epoll, FileSender.SLOW_CALL.toNanos() - 1);
        assertThat(sender.isPaused()).isFalse();

        send(epoll, FileSender.SLOW_CALL.toNanos());
        assertThat(sender.isPaused()).isTrue();

        nanos.addAndGet(FileSender.PAUSE.toNanos());
        assertThat(sender.isPaused()).isFalse();
    }

    private void send(boolean epoll, long callNanos) throws Exception {
        byte[] content = new byte[BYTES];
        new Random(1).nextBytes(content);
        EventLoopGroup loop =
                new MultiThreadIoEventLoopGroup(1, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        stepNanos = callNanos;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FileChannel file = FileChannel.open(Files.write(directory.resolve("segment"), content))) {
            Channel channel = new Bootstrap()
                    .group(loop)
                    .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            FileSender.prepare(channel);
            sender.write(channel, new FileRange(file, 10, BYTES - 10));
            assertThat(loop.submit(channel::isWritable).get()).isFalse();

            var sent = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
            try (Socket consumer = server.accept()) {
                assertThat(consumer.getInputStream().readNBytes(BYTES - 10))
                        .isEqualTo(Arrays.copyOfRange(content, 10, BYTES));
                sent.sync();
            }
            assertThat(file.isOpen()).isTrue();
        } finally {
            stepNanos = 0;
            loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }
}
