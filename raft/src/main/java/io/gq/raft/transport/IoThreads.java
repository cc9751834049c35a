package io.gq.raft.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * The threads and sockets of all Raft servers of a process: event loops, which move bytes and call the logs directly, and small pools for
 * what may wait, one for each thing that may wait on another. Thread-safe.
 */
public interface IoThreads {

    int VOTE_THREADS = 8;
    int WAITING_THREADS = 16;
    int NOTICE_THREADS = 4;
    int CATCH_UP_THREADS = 2;
    int LOG_WRITES_MIN = 16;

    /** The number of event loops, and of connections to each peer for appends. */
    int lanes();

    EventLoop loop(int lane);

    /** Returns a new bootstrap with the kind of socket that works with the loops. The caller chooses the loop. */
    Bootstrap connector();

    /** Returns a new bootstrap that spreads the accepted connections over the loops. */
    ServerBootstrap listener();

    /** @throws IOException if a listener could not bind to the address */
    void checkFree(String host, int port) throws IOException;

    /**
     * Runs a short step in the calling loop's current round, or in the {@link #groups} pool if the caller is no loop. A step that blocks
     * delays everything on that loop for up to 50 ms.
     */
    void inRound(Runnable step);

    /** As {@link #inRound}, after the round's other steps have run and their output is flushed. */
    void afterRound(Runnable step);

    /**
     * Returns an executor that runs steps on the calling loop, whichever thread submits them later. It is {@link #inRound} if the caller is
     * no loop, or the only one.
     */
    Executor callersRounds();

    /** Runs the steps of elections that wait for the disk, because no write-ahead log takes their votes. */
    Executor votes();

    /** Runs appends that may block while they change a replica's term or role. */
    Executor waiting();

    /** Runs notices to install a snapshot, each of which waits a little for its copy. */
    Executor notices();

    /** Reads entries for followers that are far behind. */
    Executor catchUp();

    /** Runs the steps that may wait, and those that no loop has caused; grows with need. */
    Executor groups();

    /** Runs the writes of Raft logs on the same threads. It is limited, because a slow disk would otherwise take a thread for each group. */
    Executor logWrites();
}
