package io.gq.raft.disk;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.PayloadStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the entries of the Raft log that a checkpoint covers, and notifies the payload store when that is durable. Entries that a member
 * has not received yet are kept for it, up to a limit.
 */
public final class LogPurge {

    private static final Logger LOG = LoggerFactory.getLogger(LogPurge.class);

    private final StorageFiles files;
    private final LongSupplier laggingEntriesMax;
    private final Executor background;
    private final @Nullable PayloadStore payloads;

    public LogPurge(
            StorageFiles files, LongSupplier laggingEntriesMax, Executor background, @Nullable PayloadStore payloads) {
        this.files = files;
        this.laggingEntriesMax = laggingEntriesMax;
        this.background = background;
        this.payloads = payloads;
    }

    /** @param checkpointIndex everything up to it (inclusive) is durable in the machine */
    public void upTo(long checkpointIndex, RaftServer.Division division) {
        long slowest = division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .min()
                .orElse(checkpointIndex);
        long index = Math.min(checkpointIndex, Math.max(slowest, checkpointIndex - laggingEntriesMax.getAsLong()));
        Path directory =
                division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        RaftLog log = division.getRaftLog();
        CompletableFuture<?> unused = log.purge(index)
                .thenAccept(lastIndex -> {
                    if (lastIndex >= 0) {
                        background.execute(() -> afterPurge(directory, log, lastIndex));
                    }
                })
                .exceptionally(e -> {
                    LOG.warn("cannot reclaim payload of purged log entries directory={}", directory, e);
                    return null;
                });
    }

    private void afterPurge(Path directory, RaftLog log, long lastIndex) {
        try {
            files.syncDirectory(directory);
        } catch (IOException e) {
            LOG.warn("sync after purge failed, payload is kept directory={}", directory, e);
            return;
        }
        if (payloads != null && log.isOpened()) {
            payloads.purged(lastIndex + 1);
        }
    }
}
