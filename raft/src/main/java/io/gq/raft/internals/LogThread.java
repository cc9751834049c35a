package io.gq.raft.internals;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that writes a group's log. Where an error or an interrupt ends it, Ratis (3.3.0) leaves the group standing: each append waits
 * for ever, and a leader goes on as one.
 *
 * <p>It is watched past Ratis' visibility; where a later version has no such place, it is not.
 */
public final class LogThread {

    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);

    private LogThread() {}

    /** @param ended told once, where the thread ends and the log was not closed */
    public static void watch(RaftServer.Division division, Consumer<Exception> ended) {
        try {
            Object worker = RatisInternals.value(division.getRaftLog(), "fileLogWorker");
            ExecutorService thread = (ExecutorService) RatisInternals.value(worker, "workerThreadExecutor");
            thread.execute(
                    () -> { // its turn comes when the log's loop, which is the first task, has ended
                        if (runs(worker)) {
                            ended.accept(new IOException("it exited before the log was closed"));
                        }
                    });
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("cannot monitor the Raft log thread: the group will hang if the thread exits", e);
        }
    }

    private static boolean runs(Object worker) {
        try {
            return (Boolean) RatisInternals.value(worker, "running");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
