package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.wal.GroupCreations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates groups whose durability is left to the write-ahead log, so that the partitions of a topic share their syncs. Thread-safe. */
final class NewGroups implements GroupCreations {
    private final GroupFiles files;
    private final StorageFiles disk;
    private final GroupRegistry registry;
    private final PeerId self;
    private final Path payloadRoot;
    private final AtomicLong created = new AtomicLong();
    private long synced = -1; // an earlier process may have left names that are not durable

    NewGroups(GroupFiles files, PeerId self, Path payloadRoot) {
        this.self = self;
        this.files = files;
        this.disk = files.disk();
        this.registry = files.registry();
        this.payloadRoot = payloadRoot;
    }

    Path payloadDirectory(GroupId group) {
        return payloadRoot.resolve(group.toString());
    }

    /**
     * Keeps a group from being founded again if its machine's files are all that is left of it. This cannot be done at startup, because the
     * servers of a broker share that directory.
     */
    void registerIfLost(GroupId group) {
        Path payloads = payloadDirectory(group);
        try {
            if (disk.isDirectory(payloads) && Directories.holdsFiles(disk, payloads)) {
                files.registerIfUnknown(group);
            }
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "group: " + group + ": " + e.getMessage(), e);
        }
    }

    /** Creates only empty directories, and syncs nothing. */
    void create(GroupId group, List<PeerId> founders) throws IOException {
        disk.createDirectories(payloadRoot);
        registry.putInMemory(group, new GroupRegistry.Entry(GroupRegistry.State.CREATED, founders));
        try {
            files.createDirectories(group);
            disk.createDirectory(payloadDirectory(group));
        } finally {
            created.incrementAndGet();
        }
    }

    @Override
    public synchronized void syncDirectories() throws IOException {
        long covered = created.get();
        if (covered > synced && disk.isDirectory(payloadRoot)) {
            disk.syncDirectory(files.root());
            disk.syncDirectory(payloadRoot);
            synced = covered;
        }
    }

    /** A group can be distrusted before it has written its files, and an operator may still need its records. */
    @Override
    public boolean isRegistered(GroupId group) {
        boolean distrusted = registry.find(group)
                .filter(entry -> entry.state() == GroupRegistry.State.DISTRUSTED)
                .isPresent();
        return registry.isStored(group)
                && (!distrusted
                        || disk.exists(files.directory(group).resolve("current").resolve(VoteFile.NAME)));
    }

    @Override
    public boolean deferReplay(GroupId group, Optional<ByteBuffer> registration) throws IOException {
        if (!disk.exists(files.directory(group))) {
            return false;
        }
        if (registry.isStored(group) || registration.isEmpty()) {
            return isCreated(group);
        }
        // Such a file shows that the group was about to be registered, and only a replay can finish that.
        Path current = files.directory(group).resolve("current");
        if (disk.list(current).stream().anyMatch(NewGroups::isVoteOrLog)) {
            return false;
        }
        files.createDirectories(group);
        registry.putInMemory(group, registration.get());
        return true;
    }

    private static boolean isVoteOrLog(Path name) {
        return name.toString().equals(VoteFile.NAME)
                || RaftLogFiles.segment(name).isPresent();
    }

    boolean isCreated(GroupId group) {
        return registry.find(group)
                .filter(entry -> entry.state() == GroupRegistry.State.CREATED)
                .isPresent();
    }

    @Override
    public void begin(GroupId group) throws IOException {
        registry.storeAsCreating(group);
    }

    @Override
    public void register(GroupId group, ByteBuffer registration) throws IOException {
        syncDirectories();
        disk.syncDirectory(files.directory(group));
        registry.store(group, registration);
    }

    /**
     * Deals with the directories of groups that are still not registered after the write-ahead log was replayed.
     *
     * @param distrust set if the log is corrupt, in which case they may have voted or acknowledged entries
     */
    void resolveUnregistered(@Nullable Distrust distrust, Predicate<GroupId> awaitsRestore) throws IOException {
        Set<String> registered = registry.ids().stream().map(GroupId::toString).collect(Collectors.toSet());
        for (Path directory : Directories.list(disk, files.root())) {
            String name = String.valueOf(directory.getFileName());
            if (registered.contains(name) || !isGroup(name)) {
                continue;
            }
            GroupId group = GroupId.parse(name);
            if (distrust != null) {
                // An empty directory would pass for an unused one if the registry entry were lost too.
                disk.open(directory.resolve("distrusted")).close();
                disk.syncDirectory(directory);
                registry.put(group, new GroupRegistry.Entry(GroupRegistry.State.DISTRUSTED, List.of(), distrust));
            } else if (!awaitsRestore.test(group)
                    && !Directories.holdsFiles(disk, directory)
                    && !Directories.holdsFiles(disk, payloadDirectory(group))) {
                // If the log has lost the creation unnoticed, this entry keeps the founder from leading term 1 again.
                registry.put(group, new GroupRegistry.Entry(GroupRegistry.State.CREATING, List.of(self)));
                Directories.delete(disk, payloadDirectory(group));
                Directories.delete(disk, directory);
            }
        }
    }

    private static boolean isGroup(String name) {
        try {
            return GroupId.parse(name).toString().equals(name);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
