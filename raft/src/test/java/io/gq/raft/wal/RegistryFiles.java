package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** Registers groups in a directory of a simulated disk. */
public record RegistryFiles(StorageFiles disk) implements GroupCreations {
    private static final Path DIRECTORY = Path.of("/registry");

    @Override
    public void syncDirectories() {}

    @Override
    public void begin(GroupId group) {}

    @Override
    public boolean deferReplay(GroupId group, Optional<ByteBuffer> registration) {
        return true;
    }

    @Override
    public boolean isRegistered(GroupId group) {
        return disk.exists(DIRECTORY.resolve(group.toString()));
    }

    @Override
    public void register(GroupId group, ByteBuffer registration) throws IOException {
        disk.createDirectories(DIRECTORY);
        WholeFiles.replace(disk, DIRECTORY.resolve(group.toString()), registration);
    }
}
