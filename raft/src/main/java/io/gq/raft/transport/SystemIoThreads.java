package io.gq.raft.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The real threads and sockets of a process. The threads of the pools end when they have nothing to do. */
public final class SystemIoThreads implements IoThreads, AutoCloseable {

    private static final int NAME_THREADS = 2;
    private static final int CALL_LOOPS = 4;
    private static final long IDLE_S = 30;
    private static final long CLOSE_WAIT_S = 5;

    private final List<EventLoop> lanes = new ArrayList<>();
    private final EventLoopGroup loops;
    private final EventLoopGroup callLoops;
    private final ThreadPoolExecutor votes;
    private final ThreadPoolExecutor waiting;
    private final ThreadPoolExecutor notices;
    private final ThreadPoolExecutor catchUp;
    private final ThreadPoolExecutor names;
    private final GroupPool groups;
    private final Executor logWrites;
    private final NameLookup lookup;

    /**
     * @param lanes event loops, and connections to each peer; the groups are spread over them
     * @param prompt makes threads of a name that go before others: what is under way before what comes in
     * @param named makes threads of a name
     */
    public SystemIoThreads(int lanes, Function<String, ThreadFactory> prompt, Function<String, ThreadFactory> named) {
        if (lanes < 1) {
            throw new IllegalArgumentException("lanes: " + lanes + " (expected: >= 1)");
        }
        this.groups = new GroupPool(2 * lanes, prompt.apply("gq-raft-groups"));
        this.loops = roundLoops(lanes, prompt.apply("gq-raft-io"), prompt.apply("gq-raft-standby"), groups);
        loops.forEach(loop -> this.lanes.add((EventLoop) loop));
        this.callLoops = new MultiThreadIoEventLoopGroup(CALL_LOOPS, named.apply("gq-peer-io"), Sockets.handlers());
        this.votes = pool(VOTE_THREADS, prompt.apply("gq-raft-votes"));
        this.waiting = pool(WAITING_THREADS, prompt.apply("gq-raft-waiting"));
        this.notices = pool(NOTICE_THREADS, named.apply("gq-raft-notices"));
        this.names = pool(NAME_THREADS, named.apply("gq-raft-names"));
        this.lookup = new NameLookup(names);
        this.catchUp = pool(CATCH_UP_THREADS, named.apply("gq-raft-catch-up"));
        this.logWrites = new LimitedExecutor(groups, Math.max(LOG_WRITES_MIN, 8 * lanes));
    }

    private static EventLoopGroup roundLoops(int count, ThreadFactory threads, ThreadFactory standby, Executor pool) {
        return new MultiThreadIoEventLoopGroup(count, threads, Sockets.handlers()) {
            @Override
            protected IoEventLoop newChild(Executor thread, IoHandlerFactory handlers, Object... unused) {
                return new RoundLoop(this, thread, handlers, pool, standby);
            }
        };
    }

    private static ThreadPoolExecutor pool(int threads, ThreadFactory factory) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public int lanes() {
        return lanes.size();
    }

    /** Client listeners share them, so that a request is answered by the thread that read it. */
    public EventLoopGroup loops() {
        return loops;
    }

    public void runOnEachLoop(Runnable task) {
        lanes.forEach(loop -> loop.execute(task));
    }

    /** The kind of listener that works with the {@link #loops}. */
    public Class<? extends ServerSocketChannel> serverChannelType() {
        return Sockets.server();
    }

    /** The kind of connection that works with the {@link #loops} and with the {@link #callLoops}. */
    public Class<? extends SocketChannel> clientChannelType() {
        return Sockets.client();
    }

    /** For the calls to other brokers, which include copies of whole replicas. These loops run no rounds. */
    public EventLoopGroup callLoops() {
        return callLoops;
    }

    @Override
    public EventLoop loop(int lane) {
        return lanes.get(lane);
    }

    @Override
    public void inRound(Runnable step) {
        RoundLoop loop = RoundLoop.current();
        if (loop == null) {
            groups.execute(step);
        } else {
            loop.step(step);
        }
    }

    /** As {@link #inRound}, but a caller that is no loop passes the step to one. */
    public void onLoop(Runnable step) {
        RoundLoop loop = RoundLoop.current();
        (loop == null ? (RoundLoop) loops.next() : loop).submitStep(step);
    }

    @Override
    public void afterRound(Runnable step) {
        RoundLoop loop = RoundLoop.current();
        if (loop == null) {
            groups.execute(step);
        } else {
            loop.stepLast(step);
        }
    }

    @Override
    public Executor callersRounds() {
        RoundLoop loop = RoundLoop.current();
        return loop == null || lanes.size() == 1 ? this::inRound : loop::submitStep;
    }

    @Override
    public Executor votes() {
        return votes;
    }

    @Override
    public Executor waiting() {
        return waiting;
    }

    @Override
    public Executor notices() {
        return notices;
    }

    @Override
    public Bootstrap connector() {
        return new Bootstrap().channel(Sockets.client()).resolver(lookup);
    }

    @Override
    public ServerBootstrap listener() {
        return new ServerBootstrap().group(loops).channel(Sockets.server());
    }

    @Override
    public void checkFree(String host, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
        }
    }

    @Override
    public Executor catchUp() {
        return catchUp;
    }

    @Override
    public Executor groups() {
        return groups;
    }

    @Override
    public Executor logWrites() {
        return logWrites;
    }

    /** Ends the threads; the servers were closed before. */
    @Override
    public void close() {
        var unused = callLoops.shutdownGracefully(0, CLOSE_WAIT_S, TimeUnit.SECONDS);
        loops.shutdownGracefully(0, CLOSE_WAIT_S, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_WAIT_S, TimeUnit.SECONDS);
        List.of(votes, waiting, notices, catchUp, names).forEach(ThreadPoolExecutor::shutdown);
        groups.shutdown();
        lookup.close();
    }
}
