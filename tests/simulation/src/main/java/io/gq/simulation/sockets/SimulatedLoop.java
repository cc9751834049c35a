package io.gq.simulation.sockets;

import io.gq.core.time.Scheduler;
import io.gq.simulation.world.SimulatedProcess;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows {@link Rounds} to Netty as an event loop. It ends with its process. */
final class SimulatedLoop extends AbstractEventExecutor implements EventLoop, Ticker {

    private final SimulatedProcess process;
    private final Rounds rounds;
    private final Supplier<EventLoop> forAccepted;

    /** @param forAccepted chooses the loop of a connection that a listener has accepted */
    SimulatedLoop(SimulatedProcess process, Rounds rounds, Supplier<EventLoop> forAccepted) {
        this.process = process;
        this.rounds = rounds;
        this.forAccepted = forAccepted;
    }

    @Override
    public void execute(Runnable task) {
        rounds.execute(task);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return rounds.isOwner(thread);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return new Timer<>(task, unit.toNanos(delay));
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(channel, new DefaultChannelPromise(channel));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return register(promise.channel(), promise);
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        channel.unsafe().register(channel.parent() == null ? this : forAccepted.get(), promise);
        return promise;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public Ticker ticker() {
        return this;
    }

    @Override
    public long initialNanoTime() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return process.world().nowNanos();
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
        throw new UnsupportedOperationException("an event loop does not sleep");
    }

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public Future<?> terminationFuture() {
        return newPromise();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw endsWithItsProcess();
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        throw endsWithItsProcess();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        throw endsWithItsProcess();
    }

    private static UnsupportedOperationException endsWithItsProcess() {
        return new UnsupportedOperationException("a simulated event loop ends with its process");
    }

    private final class Timer<V> extends DefaultPromise<V> implements ScheduledFuture<V> {

        private final long dueNanos;
        private final Scheduler.Cancellable event;

        Timer(Callable<V> task, long delayNanos) {
            super(SimulatedLoop.this);
            this.dueNanos = nanoTime() + delayNanos;
            this.event = process.after(delayNanos, () -> rounds.executeNow(() -> run(task)));
        }

        private void run(Callable<V> task) {
            try {
                if (setUncancellable()) {
                    setSuccess(task.call());
                }
            } catch (Exception e) {
                throw new IllegalStateException("A timer's task failed.", e);
            }
        }

        @Override
        public boolean cancel(boolean interrupt) {
            event.cancel();
            return super.cancel(interrupt);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
