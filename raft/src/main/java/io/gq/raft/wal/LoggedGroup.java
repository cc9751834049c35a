package io.gq.raft.wal;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The records that an earlier process has logged for a group, and that the group's files may lack. The group can open with them in memory,
 * as it had them before the crash, which takes no sync. They are replayed into its files if anything else needs those first. Thread-safe.
 *
 * <pre>
 *   waiting --claim--> claimed --handOver--> (the open group's)
 *      |    &lt;--close--    |
 *      '---- replay ------'--> (replayed)
 * </pre>
 */
public final class LoggedGroup implements WriteAheadLog.Member, AutoCloseable {
    private @Nullable WalReplay records;
    private boolean claimed;
    private WriteAheadLog.Member owner = WriteAheadLog.Member.SYNCED;

    LoggedGroup(WalReplay records) {
        this.records = records;
    }

    /** Keeps the records from being replayed in the background. Returns false if they have been replayed or handed over. */
    synchronized boolean claim() {
        claimed = records != null;
        return claimed;
    }

    synchronized boolean isWaiting() {
        return records != null;
    }

    /** Ends the claim. */
    @Override
    public synchronized void close() {
        claimed = false;
    }

    private synchronized WalReplay records() {
        return Objects.requireNonNull(records, "not claimed");
    }

    public List<FileWrite> payloads() {
        return records().payloads();
    }

    /** Returns the later of the logged vote and the given one. */
    public RaftStorageMetadata voteAfter(RaftStorageMetadata stored) throws DamagedReplicaException {
        Optional<ByteBuffer> logged = records().vote();
        if (logged.isEmpty()) {
            return stored;
        }
        return WalReplay.later(
                stored,
                VoteFile.decode(logged.get())
                        .orElseThrow(() -> new DamagedReplicaException("the logged vote is malformed")));
    }

    /**
     * Returns the bytes that follow a position in the last segment.
     *
     * @throws DamagedReplicaException if the logged ones do not continue there, so that only a replay can complete the files
     */
    public ByteBuffer entriesAfter(long startIndex, long position) throws DamagedReplicaException {
        List<WalRecord> ordered = records().log().stream()
                .filter(record -> record.startIndex() >= startIndex)
                .sorted(Comparator.comparingLong(WalRecord::position))
                .toList();
        List<ByteBuffer> parts = new ArrayList<>();
        long end = position;
        for (WalRecord record : ordered) {
            if (record.startIndex() > startIndex || record.position() > end) {
                throw new DamagedReplicaException("the logged entries do not continue the Raft log's last file");
            }
            ByteBuffer bytes = record.bytes();
            int known = (int) Math.min(end - record.position(), bytes.remaining());
            parts.add(bytes.slice(bytes.position() + known, bytes.remaining() - known));
            end += bytes.remaining() - known;
        }
        ByteBuffer copy = ByteBuffer.allocate(Math.toIntExact(end - position)); // a slice would hold the whole file
        parts.forEach(copy::put);
        return copy.flip();
    }

    /** The open group holds the records from now on. */
    synchronized void handOver(WriteAheadLog.Member group) {
        owner = group;
        discard();
    }

    synchronized void discard() {
        records = null;
        claimed = false;
    }

    /** Does nothing if the records have been replayed or handed over. */
    synchronized void replay() throws IOException {
        if (claimed) {
            throw new BrokerException(ErrorCode.NOT_READY, "The replica is being opened or deleted.");
        }
        if (records != null) {
            records.apply();
            discard();
        }
    }

    @Override
    public void sync() throws IOException {
        WriteAheadLog.Member current;
        synchronized (this) {
            if (claimed) {
                throw new ClaimedException();
            }
            replay();
            current = owner;
        }
        current.sync();
    }

    @Override
    public boolean carry(WriteAheadLog.Carrier carrier) {
        WriteAheadLog.Member current;
        synchronized (this) {
            current = owner;
        }
        return current.carry(carrier);
    }

    /** The records cannot be synced now, but will be handed over or discarded. */
    static final class ClaimedException extends IOException {
        private static final long serialVersionUID = 1L;

        ClaimedException() {
            super("a group is being opened or deleted");
        }
    }
}
