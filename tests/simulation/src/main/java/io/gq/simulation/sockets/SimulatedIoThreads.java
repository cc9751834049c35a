package io.gq.simulation.sockets;

import io.gq.raft.transport.IoThreads;
import io.gq.raft.transport.LimitedExecutor;
import io.gq.simulation.network.Host;
import io.gq.simulation.world.SimulatedProcess;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The event loops, pools and sockets of a simulated process. The pools have the sizes of the real ones, so tasks queue up alike. */
public final class SimulatedIoThreads implements IoThreads {

    private final Sockets.Owner owner;
    private final List<Rounds> rounds = new ArrayList<>();
    private final List<EventLoop> loops = new ArrayList<>();
    private final Executor groups;
    private final Executor votes;
    private final Executor waiting;
    private final Executor notices;
    private final Executor catchUp;
    private final Executor logWrites;
    private int accepted;

    public SimulatedIoThreads(Sockets sockets, SimulatedProcess process, Host host, int lanes) {
        this.owner = sockets.owner(process, host);
        this.groups = task -> process.execute(() -> runUnlessRejected(task));
        this.votes = new LimitedExecutor(groups, VOTE_THREADS);
        this.waiting = new LimitedExecutor(groups, WAITING_THREADS);
        this.notices = new LimitedExecutor(groups, NOTICE_THREADS);
        this.catchUp = new LimitedExecutor(groups, CATCH_UP_THREADS);
        this.logWrites = new LimitedExecutor(groups, LOG_WRITES_MIN);
        for (int lane = 0; lane < lanes; lane++) {
            rounds.add(new Rounds(process, groups));
            loops.add(new SimulatedLoop(process, rounds.get(lane), () -> loops.get(accepted++ % lanes)));
        }
    }

    /** A group that is closing rejects its tasks. Any other exception fails the run, although a real pool would only log it. */
    static void runUnlessRejected(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            // as in GroupPool
        }
    }

    @Override
    public int lanes() {
        return loops.size();
    }

    @Override
    public EventLoop loop(int lane) {
        return loops.get(lane);
    }

    @Override
    public Bootstrap connector() {
        ChannelFactory<SimulatedSocket> sockets = () -> new SimulatedSocket(owner, null);
        return new Bootstrap().channelFactory(sockets).disableResolver();
    }

    @Override
    public ServerBootstrap listener() {
        ChannelFactory<SimulatedListener> listeners = () -> new SimulatedListener(owner);
        return new ServerBootstrap().group(loops.get(0)).channelFactory(listeners);
    }

    /** Each host runs one process at a time. */
    @Override
    public void checkFree(String host, int port) {}

    @Override
    public void inRound(Runnable step) {
        step(step, false);
    }

    @Override
    public void afterRound(Runnable step) {
        step(step, true);
    }

    @Override
    public Executor callersRounds() {
        for (int lane = 0; lane < rounds.size() && rounds.size() > 1; lane++) {
            if (rounds.get(lane).isRunByCaller()) {
                EventLoop home = loops.get(lane);
                return step -> home.execute(() -> inRound(step));
            }
        }
        return this::inRound;
    }

    private void step(Runnable step, boolean last) {
        for (Rounds loop : rounds) {
            if (loop.isRunByCaller()) {
                loop.step(step, last);
                return;
            }
        }
        groups.execute(step);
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
}
