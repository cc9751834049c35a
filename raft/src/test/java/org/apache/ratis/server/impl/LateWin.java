package org.apache.ratis.server.impl;

import static org.awaitility.Awaitility.await;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/** An election that is won while its replica hears of a later term. */
public final class LateWin {

    private LateWin() {}

    /** Returns whether the replica, a follower at first, leads when that election has ended. It stands in a later one by then. */
    public static boolean leads(RaftServer.Division follower) throws Exception {
        RaftServerImpl server = (RaftServerImpl) follower;
        CompletableFuture<Void> ended;
        synchronized (server) {
            server.changeToCandidate(true);
            await().until(LateWin::isWon);
            ended = server.changeToFollowerAndPersistMetadata(
                    server.getState().getCurrentTerm() + 1, false, "a later candidate");
            server.getRole().setLeaderElectionPause(true); // it asks for no votes
            server.changeToCandidate(true);
        }
        ended.get(30, TimeUnit.SECONDS);
        return server.getInfo().isLeader();
    }

    private static boolean isWon() {
        return Thread.getAllStackTraces().entrySet().stream().anyMatch(LateWin::isAboutToLead);
    }

    private static boolean isAboutToLead(Map.Entry<Thread, StackTraceElement[]> thread) {
        return thread.getKey().getState() == Thread.State.BLOCKED
                && Arrays.stream(thread.getValue())
                        .anyMatch(frame -> frame.getMethodName().equals("conclude"));
    }
}
