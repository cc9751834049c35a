package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.PayloadExtent;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.LogSalvage;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.wal.WriteAheadLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the marks of distrusted groups in the server's registry. */
public final class DistrustedGroups implements GroupTrust {

    private static final Logger LOG = LoggerFactory.getLogger(DistrustedGroups.class);

    private final StorageFiles files;
    private final GroupRegistry registry;
    private final Function<GroupId, Path> directory;
    private final Function<GroupId, Optional<HostedGroup>> hosted;
    private final WriteAheadLog wal;
    private final int entryBytesMax;
    private final Set<GroupId> marked = ConcurrentHashMap.newKeySet();

    /** @param directory of a group's files */
    DistrustedGroups(
            StorageFiles files,
            GroupRegistry registry,
            Function<GroupId, Path> directory,
            Function<GroupId, Optional<HostedGroup>> hosted,
            WriteAheadLog wal,
            int entryBytesMax) {
        this.files = files;
        this.registry = registry;
        this.directory = directory;
        this.hosted = hosted;
        this.wal = wal;
        this.entryBytesMax = entryBytesMax;
        registry.all().forEach((group, entry) -> {
            if (entry.state() == GroupRegistry.State.DISTRUSTED) {
                marked.add(group);
            }
        });
    }

    @Override
    public Set<GroupId> addAll(Distrust why) {
        try {
            markAll(why);
            return groups();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void markAll(Distrust why) throws IOException {
        for (Map.Entry<GroupId, GroupRegistry.Entry> known : registry.all().entrySet()) {
            if (known.getValue().state() == GroupRegistry.State.CREATED && registry.distrust(known.getKey(), why)) {
                marked.add(known.getKey());
            }
        }
    }

    @Override
    public void add(GroupId group, Distrust why) {
        try {
            if (registry.distrust(group, why)) {
                marked.add(group);
                LOG.warn(
                        "group distrusted, its files are kept until the replica"
                                + " is removed from the group group={} reason=\"{}\"",
                        group,
                        why.reason());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The group, fenced or not open, does not vote again with what is here. Where that cannot be stored, it is looked through again. */
    void tryAdd(GroupId group, Distrust why) {
        try {
            add(group, why);
        } catch (UncheckedIOException e) {
            LOG.error("group could not be marked as distrusted group={} reason=\"{}\"", group, why.reason(), e);
        }
    }

    @Override
    public Optional<Distrust> why(GroupId group) {
        return registry.find(group)
                .filter(entry -> entry.state() == GroupRegistry.State.DISTRUSTED)
                .map(GroupRegistry.Entry::distrust);
    }

    @Override
    public DistrustedHolding holding(GroupId group, PayloadExamination payloads) {
        return examine(group, payloads, (salvage, holding) -> {});
    }

    @Override
    public DistrustedHolding trust(GroupId group, LogPosition expected, PayloadExamination payloads) {
        return trust(group, expected, payloads, salvage -> salvage.cut(expected));
    }

    /** Makes the files of a distrusted group fit to be opened. */
    interface Repair {
        void run(LogSalvage salvage) throws IOException, DamagedReplicaException;
    }

    DistrustedHolding trust(GroupId group, LogPosition expected, PayloadExamination payloads, Repair repair) {
        return examine(group, payloads, (salvage, holding) -> {
            checkApproved(group, holding.last(), expected);
            wal.restore(group); // a replay must not bring back an earlier vote or the end of the log
            wal.ends().lowerLog(group, expected.index() + 1);
            repair.run(salvage);
            if (!registry.trust(group, expected)) {
                throw notDistrusted(group);
            }
            LOG.warn("group trusted again group={} last={} endOffset={}", group, expected, holding.endOffset());
        });
    }

    static void checkApproved(GroupId group, LogPosition last, LogPosition approved) {
        if (!last.equals(approved)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "the last entry of group " + group + " is " + last + ", not the approved " + approved);
        }
    }

    /** What is done with a group that was looked through. */
    private interface Then {
        void run(LogSalvage salvage, DistrustedHolding holding) throws IOException, DamagedReplicaException;
    }

    private synchronized DistrustedHolding examine(GroupId group, PayloadExamination payloads, Then then) {
        if (why(group).isEmpty()) {
            throw notDistrusted(group);
        }
        // A group is marked before it closes. Until then, its last entries are only in the write-ahead log.
        hosted.apply(group).ifPresent(HostedGroup::awaitClosed);
        try {
            wal.restoreIfAbandoned(group);
            Path current = directory.apply(group).resolve("current");
            if (!files.isDirectory(current) || !Directories.holdsFiles(files, current)) {
                throw new DamagedReplicaException("the replica has no Raft files in " + current
                        + ", because they were deleted or it was stored only in a damaged write-ahead log");
            }
            LogSalvage salvage = LogSalvage.of(files, current, entryBytesMax);
            PayloadExtent extent = usableExtent(group, salvage, payloads);
            LogPosition last = extent.endIndex() - 1 <= extent.checkpoint().index()
                    ? extent.checkpoint()
                    : salvage.lastBefore(extent.endIndex()).orElseThrow();
            List<PeerId> voters = salvage.voters(last);
            DistrustedHolding holding = new DistrustedHolding(
                    last,
                    RaftLogFiles.readVote(files, current).getTerm(),
                    extent.startOffset(),
                    extent.endOffset(),
                    voters.isEmpty() ? registry.find(group).orElseThrow().founders() : voters,
                    salvage.previousVoters(last));
            then.run(salvage, holding);
            return holding;
        } catch (DamagedReplicaException e) {
            throw new BrokerException(ErrorCode.REPLICA_DAMAGED, "group: " + group + ": " + e.getMessage(), e);
        } catch (IOException | UncheckedIOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "group: " + group + ": " + e.getMessage(), e);
        }
    }

    /** A log does not open if it continues after an entry that the checkpoint has replaced, so only the checkpoint counts then. */
    private static PayloadExtent usableExtent(GroupId group, LogSalvage salvage, PayloadExamination payloads)
            throws IOException, DamagedReplicaException {
        LogTail tail = salvage.tail();
        PayloadExtent extent = payloads.examine(group, tail);
        long endIndex = extent.checkpoint().index() + 1;
        if (salvage.lastBefore(endIndex).orElse(extent.checkpoint()).equals(extent.checkpoint())) {
            return extent;
        }
        List<Entry> covered = tail.commands().stream()
                .filter(entry -> entry.index() < endIndex)
                .toList();
        return payloads.examine(group, new LogTail(tail.startIndex(), endIndex, covered));
    }

    private static BrokerException notDistrusted(GroupId group) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, "group " + group + " is already trusted");
    }

    @Override
    public Set<GroupId> groups() {
        marked.removeIf(group -> why(group).isEmpty());
        return Set.copyOf(marked);
    }
}
