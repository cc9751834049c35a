package io.gq.raft;

import io.gq.core.Features;
import io.gq.core.io.StorageFiles;
import io.gq.core.time.Scheduler;
import io.gq.raft.log.LogCache;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a host needs from the process.
 *
 * @param files holds the logs and votes
 * @param logCache shared by all hosts of the process
 * @param features of the cluster
 * @param nanoClock monotonic, nanoseconds
 * @param events tells {@link GroupListener} of leaders: short, and not to wait behind what {@code background} runs
 * @param background runs tasks that may block for long (copying snapshots, closing groups), several at a time
 */
public record RaftEnvironment(
        StorageFiles files,
        LogCache logCache,
        Features features,
        AddressBook addresses,
        SnapshotFetcher snapshots,
        GroupListener listener,
        InstantSource clock,
        LongSupplier nanoClock,
        Scheduler scheduler,
        Executor events,
        Executor background) {

    private static final Logger LOG = LoggerFactory.getLogger(RaftEnvironment.class);

    /** Nothing happens where the process is ending. */
    static void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the process is ending", e);
        }
    }
}
