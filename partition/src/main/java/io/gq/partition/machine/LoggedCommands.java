package io.gq.partition.machine;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.partition.log.StoredEntry;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.MalformedCommandException;
import io.gq.partition.machine.command.PartitionCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the commands that the Raft log holds. One that only a newer version knows stops the replica; one without meaning does not. */
final class LoggedCommands {

    private static final Logger LOG = LoggerFactory.getLogger(LoggedCommands.class);

    private LoggedCommands() {}

    /**
     * The command of an entry; null if it is malformed.
     *
     * @throws UnsupportedVersionException if a newer version may know it
     */
    static @Nullable PartitionCommand decode(Entry entry) {
        try {
            return CommandCodec.decode(entry.command());
        } catch (MalformedCommandException e) {
            checkKnown(entry, e);
            return null;
        }
    }

    private static void checkKnown(Entry entry, MalformedCommandException found) {
        if (found.unknown()) {
            throw new UnsupportedVersionException("entry " + entry.index() + ": " + found.getMessage());
        }
    }

    /** Why the command cannot be logged next; null if it can. */
    static @Nullable String verify(long term, ByteBuffer command, long endOffset) {
        try {
            PartitionCommand decoded = CommandCodec.decode(command);
            return switch (decoded.kind()) {
                case APPEND -> verify(term, (PartitionCommand.Append) decoded, endOffset);
                case ASSIGN, ROUTING, TIER, TRIM, QUEUE, CANCEL, DELAY, IDS, COMPACT, LOAD, HALF ->
                    null; // holds wherever it lands
            };
        } catch (MalformedCommandException e) {
            return e.getMessage();
        }
    }

    private static @Nullable String verify(long term, PartitionCommand.Append append, long endOffset) {
        if (append.baseOffset() != endOffset || append.term() != term) {
            return "entry at offset " + append.baseOffset() + " of term " + append.term() + " (expected: " + endOffset
                    + ", " + term + ")";
        }
        return null;
    }

    static void checkFollows(LogTail tail, LogPosition checkpoint) throws DamagedReplicaException {
        if (tail.startIndex() > checkpoint.index() + 1) {
            throw new DamagedReplicaException("the Raft log begins at index " + tail.startIndex()
                    + " (expected: at most the index after the checkpoint " + checkpoint + ")");
        }
    }

    /** What the log says of the payload of its entries after the index. */
    static List<StoredEntry> stored(LogTail tail, long afterIndex) {
        List<StoredEntry> stored = new ArrayList<>();
        for (Entry entry : tail.commands()) {
            if (entry.index() > afterIndex) {
                try {
                    PartitionCommand command = CommandCodec.decode(entry.command());
                    StoredEntry payload = switch (command.kind()) {
                        case APPEND -> ((PartitionCommand.Append) command).stored(entry.term(), entry.index());
                        case ASSIGN, ROUTING, TIER, TRIM, QUEUE, CANCEL, DELAY, IDS, COMPACT, LOAD, HALF -> null;
                    };
                    if (payload != null) {
                        stored.add(payload);
                    }
                } catch (MalformedCommandException e) {
                    checkKnown(entry, e);
                    LOG.warn("unrecognized log entry index={} cause=\"{}\"", entry.index(), e.getMessage());
                }
            }
        }
        return stored;
    }
}
