package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.SharedDirectorySync;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of a server as its disk knows them: a directory for each, those of damaged ones apart, and the registry, which tells a group
 * that never was here from one whose files are gone. Each step is durable before the next, so a crash leaves what can be told apart.
 */
final class GroupFiles {

    private static final Logger LOG = LoggerFactory.getLogger(GroupFiles.class);
    private static final DateTimeFormatter SET_ASIDE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

    private final StorageFiles disk;
    private final PeerId self;
    private final InstantSource clock;
    private final Path root;
    private final SharedDirectorySync rootNames;
    private final Path damaged;
    private final GroupRegistry registry;
    private final SyncedEnds ends;

    /** @param directory of the server; made where it is missing */
    GroupFiles(StorageFiles disk, Path directory, PeerId self, InstantSource clock, SyncedEnds ends)
            throws IOException {
        this.disk = disk;
        this.ends = ends;
        this.self = self;
        this.clock = clock;
        this.root = directory.resolve("groups");
        this.rootNames = new SharedDirectorySync(disk, root);
        this.damaged = directory.resolve("damaged");
        disk.createDirectories(root);
        this.registry = new GroupRegistry(disk, directory.resolve("registry"));
    }

    StorageFiles disk() {
        return disk;
    }

    /** Holds the groups' directories. */
    Path root() {
        return root;
    }

    Path directory(GroupId group) {
        return root.resolve(group.toString());
    }

    GroupRegistry registry() {
        return registry;
    }

    /** The voters that the group was created with here; empty where it joined, or is not known. */
    List<PeerId> founders(GroupId group) {
        return registry.find(group).map(GroupRegistry.Entry::founders).orElse(List.of());
    }

    /**
     * Ensures that the group's directory exists.
     *
     * @param dismissed the group goes on without what a distrusted replica holds here. Else it is refused, and its files stay
     */
    void prepare(
            GroupId group, List<PeerId> founders, StateMachineFactory factory, boolean dismissed, LogPosition dismissal)
            throws IOException, DamagedReplicaException {
        Optional<GroupRegistry.Entry> known = registry.find(group);
        boolean present = disk.exists(directory(group));
        if (known.isPresent() && known.get().state() == GroupRegistry.State.DELETING) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "group " + group + " is being deleted");
        }
        if (known.isPresent() && known.get().state() == GroupRegistry.State.CREATED) {
            if (present) {
                return;
            }
            if (!founders.isEmpty()) {
                throw new BrokerException(
                        ErrorCode.REPLICA_DAMAGED,
                        "group " + group + " was created on this broker, but its files are gone");
            }
        } else if (known.isPresent() && known.get().state() == GroupRegistry.State.DISTRUSTED) {
            Distrust why = known.get().distrust();
            if (!dismissed) {
                throw new BrokerException(
                        ErrorCode.REPLICA_DAMAGED,
                        "group " + group + ": " + why.reason()
                                + "; the replica must be removed from the group before it can rejoin");
            }
            if (why.damaged()) {
                setAside(group, factory);
            } else {
                factory.delete(group);
            }
        } else if (known.isEmpty() && present) {
            String missing = "the registry entry of group " + group + " is missing";
            registry.put(
                    group,
                    new GroupRegistry.Entry(GroupRegistry.State.DISTRUSTED, List.of(), Distrust.damaged(missing)));
            throw new DamagedReplicaException(missing);
        }
        // A dismissed replica has no vote left in the term of its dismissal.
        create(
                group,
                founders,
                dismissal.term() > 0 ? vote(dismissal.term(), self) : RaftStorageMetadata.getDefault(),
                dismissal);
    }

    /** The vote with which every founder of a partition starts, so that the first of them can lead without an election. */
    static RaftStorageMetadata firstVote(List<PeerId> founders) {
        return vote(1, founders.get(0));
    }

    private static RaftStorageMetadata vote(long term, PeerId candidate) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(candidate.toString()));
    }

    /** Durably creates an empty replica. After a crash in the middle, the group is known never to have voted. */
    void create(GroupId group, List<PeerId> founders, RaftStorageMetadata vote, LogPosition dismissal)
            throws IOException {
        registry.put(group, new GroupRegistry.Entry(GroupRegistry.State.CREATING, founders));
        ends.resetLog(group);
        format(group, vote);
        registry.put(
                group, new GroupRegistry.Entry(GroupRegistry.State.CREATED, founders, Distrust.UNSYNCED, dismissal));
    }

    /** Creates the group's empty directories without syncing them, and returns the one for its files. */
    Path createDirectories(GroupId group) throws IOException {
        Path current = directory(group).resolve("current");
        disk.createDirectory(directory(group));
        disk.createDirectory(current);
        return current;
    }

    private void format(GroupId group, RaftStorageMetadata vote) throws IOException {
        Directories.delete(disk, directory(group));
        Path current = createDirectories(group);
        WholeFiles.write(disk, current.resolve(VoteFile.NAME), VoteFile.encode(vote));
        disk.syncDirectory(current);
        disk.syncDirectory(directory(group));
        rootNames.sync();
    }

    /** Tells a disk that never held the group from one that lost it. */
    Presence presence(GroupId group) {
        boolean files = disk.exists(directory(group));
        GroupRegistry.Entry entry = registry.find(group).orElse(null);
        if (entry == null) {
            return files ? Presence.PRESENT : Presence.NONE;
        }
        return switch (entry.state()) {
            // Begun and not finished: it has never voted. A founder begins again, a joining replica goes on joining.
            case CREATING -> entry.founders().isEmpty() ? Presence.GONE : Presence.NONE;
            case DISTRUSTED -> Presence.DISTRUSTED;
            // An entry that is only in memory belongs to an open group, or to one that is created again when it is
            // opened.
            case CREATED -> files || registry.unstored(group).isPresent() ? Presence.PRESENT : Presence.GONE;
            case DELETING -> Presence.PRESENT;
        };
    }

    /**
     * Registers the groups of which only the recorded end is left, so that they count as lost and are not founded again.
     *
     * @param logLost whether the write-ahead log is corrupt. Even a group that never had files may then have voted
     */
    void registerLost(boolean logLost, Predicate<GroupId> awaitsRestore) throws IOException {
        for (GroupId group : ends.logs(logLost ? 0 : 1)) {
            if (!awaitsRestore.test(group)) {
                registerIfUnknown(group);
            }
        }
    }

    /** A group that has neither a registry entry nor a directory counts as lost from now on. */
    void registerIfUnknown(GroupId group) throws IOException {
        if (registry.find(group).isEmpty() && !disk.exists(directory(group))) {
            registry.put(group, new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of()));
        }
    }

    /** The groups that were created on this disk and not deleted. */
    Set<GroupId> known() {
        return registry.ids();
    }

    /** From here on the group is known as one that is being deleted. Nothing happens where it is not known. */
    void beginDelete(GroupId group) throws IOException {
        if (registry.find(group).isPresent()) {
            registry.put(group, new GroupRegistry.Entry(GroupRegistry.State.DELETING, List.of()));
        }
    }

    /** Deletes all files of the group, which is closed. */
    void delete(GroupId group, StateMachineFactory factory) throws IOException {
        Directories.delete(disk, directory(group));
        factory.delete(group);
    }

    /** Ends a deletion. The write-ahead log must hold nothing of the group, or a replay could create it again. */
    void forget(GroupId group) throws IOException {
        ends.removeLog(group);
        registry.remove(group);
    }

    /** Moves what is here of a group out of the way, for a person to look at. After a failure it may be called again. */
    private void setAside(GroupId group, StateMachineFactory factory) throws IOException {
        Path target = damaged.resolve(group + "-" + SET_ASIDE_TIME.format(clock.instant()));
        disk.createDirectories(target);
        if (disk.exists(directory(group))) {
            disk.rename(directory(group), target.resolve("raft"));
            disk.syncDirectory(root);
        }
        factory.setAside(group, target);
        disk.syncDirectory(target);
        LOG.warn("damaged group quarantined group={} directory={}", group, target);
    }
}
