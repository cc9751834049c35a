package io.gq.kafka.net;

import io.gq.core.io.FileRange;
import io.gq.kafka.api.KafkaMetrics;
import io.netty.channel.Channel;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Sends ranges of files with {@code sendfile}, for all connections of a broker. That call runs on an event loop, and waits for the disk if
 * the range has left the page cache. After a slow call, fetches therefore read on their own threads for a while. Thread-safe.
 */
public final class FileSender {
    static final Duration SLOW_CALL = Duration.ofMillis(50);
    static final Duration PAUSE = Duration.ofSeconds(10);

    /** Netty counts a range as empty, so a connection that does not read would stay writable and start further requests. */
    private static final MessageSizeEstimator SIZES = () -> message -> message instanceof FileRegion range
            ? (int) range.count()
            : DefaultMessageSizeEstimator.DEFAULT.newHandle().size(message);

    private final LongSupplier nanoTime;
    private final KafkaMetrics metrics;
    private volatile long resumeNanos;

    public FileSender(LongSupplier nanoTime, KafkaMetrics metrics) {
        this.nanoTime = nanoTime;
        this.metrics = metrics;
        this.resumeNanos = nanoTime.getAsLong();
    }

    /** Must precede the channel's first write. */
    static void prepare(Channel channel) {
        channel.config().setMessageSizeEstimator(SIZES);
    }

    boolean isPaused() {
        return nanoTime.getAsLong() - resumeNanos < 0;
    }

    /** Does not flush. The file must stay open until a later write to the channel is done. */
    void write(Channel channel, FileRange range) {
        TimedRegion region = new TimedRegion(range);
        var unused = channel.write(region, channel.newProgressivePromise().addListener(region));
    }

    /** Every transport calls {@link #open} before each {@code sendfile}, and reports the progress after it. */
    private final class TimedRegion extends DefaultFileRegion implements ChannelProgressiveFutureListener {
        private long callNanos;

        TimedRegion(FileRange range) {
            super(range.file(), range.position(), range.bytes());
        }

        @Override
        public void open() {
            callNanos = nanoTime.getAsLong();
        }

        @Override
        public void operationProgressed(ChannelProgressiveFuture future, long progress, long total) {
            long nowNanos = nanoTime.getAsLong();
            if (nowNanos - callNanos >= SLOW_CALL.toNanos()) {
                resumeNanos = nowNanos + PAUSE.toNanos();
                metrics.sendfileSlow();
            }
        }

        @Override
        public void operationComplete(ChannelProgressiveFuture future) {
            metrics.sentFromFile(transferred());
        }

        @Override
        protected void deallocate() {
            // The request's loan closes the file.
        }
    }
}
