package io.gq.raft;

import io.gq.core.record.BatchLimit;
import io.gq.raft.leader.GroupAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Settings of a Raft server. Start from {@link #partitions} or {@link #controller}.
 *
 * @param electionTimeoutMin a follower that hears nothing from a leader stands for election after a time drawn between this and
 *     {@code electionTimeoutMax}; heartbeats are sent at half of it
 * @param firstElectionTimeoutMin the same for a replica that has not known a leader since it was opened; small, so that a new group
 *     elects at once. A leader that a candidate has deposed without its vote waits for {@code firstElectionTimeoutMax}
 * @param requestTimeout how long a call to a peer may take; a vote gets longer while the voter is alive
 * @param entryBytesMax command and payload of one entry together
 * @param segmentBytes size of a file of the Raft log (headers, and payload of small entries). Payload can leave the disk only when the file that holds its
 *     header was purged, so this is small
 * @param checkpointEntries entries applied between two checkpoints: what a replica reads and applies again when it is opened, at most, so
 *     this bounds how long a broker takes to come back
 * @param laggingEntriesMax entries kept beyond the checkpoint for a member that has not got them yet; a member further behind gets a
 *     snapshot
 * @param pendingEntriesMax proposals of one group that wait for their outcome; more are refused as THROTTLED
 * @param pendingBytesMax the same in bytes; a larger proposal is accepted while no other waits
 * @param stagingTimeout how long a new member may be silent before its admission is given up
 * @param stagingGapEntries a new member is promoted when it is no further behind than this
 * @param commitEntries write the commit index into the log, so that a restarted replica knows it without a leader
 * @param syncedLog entries are acknowledged when they are synced; else when they are written, and the sync follows. Term and vote are
 *     synced in any case
 * @param headerBytesMax the largest command: an entry without the payload that lies beside the log.
 * @param commitDelay how long a leader waits for an append to carry a commit before it notifies a follower that has no readers
 * @param writeAheadFileBytes the size at which the write-ahead log starts a new file
 */
public record RaftConfig(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration firstElectionTimeoutMin,
        Duration firstElectionTimeoutMax,
        Duration requestTimeout,
        int entryBytesMax,
        int segmentBytes,
        int checkpointEntries,
        int laggingEntriesMax,
        int pendingEntriesMax,
        int pendingBytesMax,
        Duration stagingTimeout,
        int stagingGapEntries,
        boolean commitEntries,
        boolean syncedLog,
        int headerBytesMax,
        Duration commitDelay,
        int writeAheadFileBytes) {

    private static final Duration NEVER = Duration.ofDays(10_000);

    static final int CLOSING_THREADS = 32;
    private static final int ENTRY_MARGIN_BYTES = 64 << 10;
    private static final int STANDARD_ENTRY_BYTES = BatchLimit.STANDARD.entryBytesMax();
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    public RaftConfig {
        ordered("electionTimeout", electionTimeoutMin, electionTimeoutMax);
        ordered("firstElectionTimeout", firstElectionTimeoutMin, firstElectionTimeoutMax);
        atLeast("requestTimeoutMs", requestTimeout.toMillis(), 10);
        atLeast("entryBytesMax", entryBytesMax, 1024);
        if (entryBytesMax > MESSAGE_BYTES_MAX / 2) {
            throw new IllegalArgumentException(
                    "entryBytesMax: " + entryBytesMax + " (expected: <= " + MESSAGE_BYTES_MAX / 2 + ")");
        }
        atLeast("segmentBytes", segmentBytes, 1024);
        atLeast("checkpointEntries", checkpointEntries, 1);
        atLeast("laggingEntriesMax", laggingEntriesMax, 0);
        atLeast("pendingEntriesMax", pendingEntriesMax, 1);
        atLeast("pendingBytesMax", pendingBytesMax, Math.min(entryBytesMax, STANDARD_ENTRY_BYTES));
        atLeast("stagingTimeoutMs", stagingTimeout.toMillis(), 1);
        atLeast("stagingGapEntries", stagingGapEntries, 1);
        atLeast("headerBytesMax", headerBytesMax, 1024);
        atLeast("commitDelayMs", commitDelay.toMillis(), 1);
        atLeast("writeAheadFileBytes", writeAheadFileBytes, 1024);
    }

    /** Defaults for the server of the partitions. */
    public static RaftConfig partitions() {
        return new RaftConfig(
                Duration.ofMillis(1000),
                Duration.ofMillis(2000),
                Duration.ofMillis(150),
                Duration.ofMillis(900),
                Duration.ofSeconds(1),
                BatchLimit.LARGE.entryBytesMax(),
                64 << 10,
                2_000,
                20_000,
                1024,
                32 << 20,
                Duration.ofSeconds(30),
                1000,
                false,
                true,
                256 << 10,
                Duration.ofMillis(100),
                32 << 20);
    }

    /** Defaults for the server of the controller group. */
    public static RaftConfig controller() {
        return partitions().copy(draft -> {
            draft.entryBytesMax = STANDARD_ENTRY_BYTES;
            draft.headerBytesMax = STANDARD_ENTRY_BYTES;
            draft.segmentBytes = 1 << 20;
            draft.laggingEntriesMax = 10_000;
            draft.pendingEntriesMax = 4096;
            draft.commitEntries = true;
        });
    }

    /** Acknowledged means written by a majority, not yet synced: for groups that rejoin when their machine may have forgotten. */
    public RaftConfig withoutSyncedLog() {
        return copy(draft -> draft.syncedLog = false);
    }

    public RaftConfig withElectionTimeout(Duration min, Duration max) {
        return copy(draft -> {
            draft.electionTimeoutMin = min;
            draft.electionTimeoutMax = max;
        });
    }

    public RaftConfig withFirstElectionTimeout(Duration min, Duration max) {
        return copy(draft -> {
            draft.firstElectionTimeoutMin = min;
            draft.firstElectionTimeoutMax = max;
        });
    }

    public RaftConfig withEntryBytesMax(int bytes) {
        return copy(draft -> draft.entryBytesMax = bytes);
    }

    /** Sizes of the Raft log: how soon it rolls, is checkpointed and forgets. */
    public RaftConfig withLog(int newSegmentBytes, int newCheckpointEntries, int newLaggingEntriesMax) {
        return copy(draft -> {
            draft.segmentBytes = newSegmentBytes;
            draft.checkpointEntries = newCheckpointEntries;
            draft.laggingEntriesMax = newLaggingEntriesMax;
        });
    }

    public RaftConfig withWriteAheadFileBytes(int bytes) {
        return copy(draft -> draft.writeAheadFileBytes = bytes);
    }

    /** How long calls between members, and the catching up of a new one, may take. */
    public RaftConfig withTimeouts(Duration newRequestTimeout, Duration newStagingTimeout) {
        return copy(draft -> {
            draft.requestTimeout = newRequestTimeout;
            draft.stagingTimeout = newStagingTimeout;
        });
    }

    public RaftConfig withPending(int entriesMax, int bytesMax) {
        return copy(draft -> {
            draft.pendingEntriesMax = entriesMax;
            draft.pendingBytesMax = bytesMax;
        });
    }

    RaftConfig withCommitDelay(Duration delay) {
        return copy(draft -> draft.commitDelay = delay);
    }

    /** A stored entry that claims to be larger is corrupt. Large payloads are stored outside the log. */
    int storedEntryBytesMax() {
        return Math.min(entryBytesMax, STANDARD_ENTRY_BYTES) * 2;
    }

    /** The one place where settings become Ratis' properties. */
    RaftProperties properties() {
        RaftProperties p = new RaftProperties();
        elections(p);
        log(p);

        // After a longer pause (a stopped process, a frozen container) Ratis closes the server for good: it never is.
        RaftServerConfigKeys.setCloseThreshold(p, time(NEVER));
        // Closing the server would otherwise start a thread for each group.
        RaftServerConfigKeys.ThreadPool.setProxyCached(p, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(p, CLOSING_THREADS);
        RaftServerConfigKeys.setStagingTimeout(p, time(stagingTimeout));
        RaftServerConfigKeys.setStagingCatchupGap(p, stagingGapEntries);
        // Neither fetches nor read barriers pass through Ratis' read requests; see ReadRounds.
        Read.setLeaderLeaseEnabled(p, false);
        return p;
    }

    private void elections(RaftProperties p) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, time(electionTimeoutMin));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, time(electionTimeoutMax));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, time(firstElectionTimeoutMin));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, time(firstElectionTimeoutMax));
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, time(requestTimeout));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(p, time(Duration.ofSeconds(10)));
        // The followers may have been paused as well. If not, their first response deposes the leader.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, time(NEVER));
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
    }

    private void log(RaftProperties p) {
        SizeInBytes appendBytes = SizeInBytes.valueOf(entryBytesMax + ENTRY_MARGIN_BYTES);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, appendBytes);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, false);
        p.setLong(GroupAppender.COMMIT_DELAY_MS_KEY, commitDelay.toMillis());
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, commitEntries);
        // Safe behind AppendGate only; see docs/internals/design/ratis.md.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(p, false);
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void ordered(String name, Duration min, Duration max) {
        for (Duration duration : List.of(min, max)) {
            atLeast(name + "Ms", duration.toMillis(), 1);
        }
        if (min.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    name + "Min: " + min.toMillis() + " ms (expected: <= " + name + "Max " + max.toMillis() + " ms)");
        }
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= " + least + ")");
        }
    }

    private RaftConfig copy(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new RaftConfig(
                draft.electionTimeoutMin,
                draft.electionTimeoutMax,
                draft.firstElectionTimeoutMin,
                draft.firstElectionTimeoutMax,
                draft.requestTimeout,
                draft.entryBytesMax,
                draft.segmentBytes,
                draft.checkpointEntries,
                draft.laggingEntriesMax,
                draft.pendingEntriesMax,
                draft.pendingBytesMax,
                draft.stagingTimeout,
                stagingGapEntries,
                draft.commitEntries,
                draft.syncedLog,
                draft.headerBytesMax,
                draft.commitDelay,
                draft.writeAheadFileBytes);
    }

    /** The components of a copy, which start with the values of the original. */
    private final class Draft {
        Duration electionTimeoutMin = electionTimeoutMin();
        Duration electionTimeoutMax = electionTimeoutMax();
        Duration firstElectionTimeoutMin = firstElectionTimeoutMin();
        Duration firstElectionTimeoutMax = firstElectionTimeoutMax();
        Duration requestTimeout = requestTimeout();
        int entryBytesMax = entryBytesMax();
        int segmentBytes = segmentBytes();
        int checkpointEntries = checkpointEntries();
        int laggingEntriesMax = laggingEntriesMax();
        int pendingEntriesMax = pendingEntriesMax();
        int pendingBytesMax = pendingBytesMax();
        Duration stagingTimeout = stagingTimeout();
        boolean commitEntries = commitEntries();
        boolean syncedLog = syncedLog();
        int headerBytesMax = headerBytesMax();
        Duration commitDelay = commitDelay();
        int writeAheadFileBytes = writeAheadFileBytes();
    }
}
