package io.gq.simulation.jvm;

import static io.gq.simulation.jvm.JdkSubstitutes.process;

import io.gq.raft.internals.RatisInternals;
import io.gq.raft.transport.LimitedExecutor;
import io.gq.simulation.world.SimulatedProcess;
import io.netty.channel.ChannelFuture;
import io.netty.channel.group.ChannelGroupFuture;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RetryCache;
import org.apache.ratis.server.impl.RatisPools;
import org.apache.ratis.server.metrics.RaftServerMetricsImpl;
import org.apache.ratis.util.BatchLogger;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedConsumer;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/** The threads, timers and static state of Ratis, and the waits for Netty's futures. */
public final class LibrarySubstitutes {

    private LibrarySubstitutes() {}

    @Replaces(ConcurrentUtils.class)
    public static ExecutorService newSingleThreadExecutor(String name) {
        return newThreadPoolWithMax(false, 1, name);
    }

    /** @param threads 0 for any number */
    @Replaces(ConcurrentUtils.class)
    public static ExecutorService newThreadPoolWithMax(boolean cached, int threads, String name) {
        return RatisPools.on(threads == 0 ? process() : new LimitedExecutor(process(), threads));
    }

    @Replaces(TimeoutExecutor.class)
    public static TimeoutExecutor getInstance() {
        return new Timeouts(process());
    }

    /** Measures how late a timer is, as the monitor's thread does. */
    @Replaces(JvmPauseMonitor.class)
    @SuppressWarnings("unchecked")
    public static void start(JvmPauseMonitor monitor) throws ReflectiveOperationException {
        watchPauses(process(), (TimeDuration) RatisInternals.value(monitor, "sleepTime"), (CheckedConsumer<
                        TimeDuration, IOException>)
                RatisInternals.value(monitor, "handler"));
    }

    private static void watchPauses(
            SimulatedProcess process, TimeDuration interval, CheckedConsumer<TimeDuration, IOException> handler) {
        long intervalNanos = interval.toLong(TimeUnit.NANOSECONDS);
        long dueNanos = process.world().nowNanos() + intervalNanos;
        process.after(intervalNanos, () -> {
            try {
                handler.accept(TimeDuration.valueOf(process.world().nowNanos() - dueNanos, TimeUnit.NANOSECONDS));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            watchPauses(process, interval, handler);
        });
    }

    /** The real counter would carry over from one run to the next. These calls are not matched by their ids. */
    @Replaces(CallId.class)
    public static long getAndIncrement() {
        return 1;
    }

    /** The real one remembers its messages from one run to the next. */
    @Replaces(BatchLogger.class)
    public static void print(BatchLogger.Key key, Object name, Consumer<String> log) {
        log.accept("");
    }

    /** The real one keeps every group that was not closed, and with it the whole run. */
    @Replaces(RaftServerMetricsImpl.class)
    public static RaftServerMetricsImpl computeIfAbsentRaftServerMetrics(
            RaftGroupMemberId member, ToLongFunction<RaftPeerId> commits, Supplier<RetryCache.Statistics> retries) {
        return new RaftServerMetricsImpl(member, commits, retries);
    }

    @Replaces(ChannelFuture.class)
    public static ChannelFuture syncUninterruptibly(ChannelFuture future) {
        awaitDone(future, null);
        return future.syncUninterruptibly();
    }

    @Replaces(ChannelFuture.class)
    public static boolean awaitUninterruptibly(ChannelFuture future, long timeout, TimeUnit unit) {
        awaitDone(future, Duration.ofNanos(unit.toNanos(timeout)));
        return future.isDone();
    }

    @Replaces(ChannelFuture.class)
    public static ChannelFuture awaitUninterruptibly(ChannelFuture future) {
        awaitDone(future, null);
        return future;
    }

    @Replaces(ChannelGroupFuture.class)
    public static ChannelGroupFuture awaitUninterruptibly(ChannelGroupFuture future) {
        awaitDone(future, null);
        return future;
    }

    @Replaces(ChannelGroupFuture.class)
    public static boolean await(ChannelGroupFuture future, long timeoutMs) {
        return await(future, timeoutMs, TimeUnit.MILLISECONDS);
    }

    @Replaces(ChannelGroupFuture.class)
    public static boolean await(ChannelGroupFuture future, long timeout, TimeUnit unit) {
        awaitDone(future, Duration.ofNanos(unit.toNanos(timeout)));
        return future.isDone();
    }

    private static void awaitDone(Future<?> future, @Nullable Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var unused = future.addListener(ended -> done.complete(null));
        process().await(done, timeout);
    }

    private record Timeouts(SimulatedProcess process) implements TimeoutExecutor {

        @Override
        public int getTaskCount() {
            throw new UnsupportedOperationException("only the tests of Ratis count its timeouts");
        }

        @Override
        @SuppressWarnings("unchecked")
        public <E extends Throwable> void onTimeout(TimeDuration timeout, CheckedRunnable<E> task, Consumer<E> failed) {
            process.after(timeout.toLong(TimeUnit.NANOSECONDS), () -> {
                try {
                    task.run();
                } catch (Throwable e) {
                    failed.accept((E) e);
                }
            });
        }
    }
}
