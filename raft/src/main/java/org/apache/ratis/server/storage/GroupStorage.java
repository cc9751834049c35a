package org.apache.ratis.server.storage;

import io.gq.core.io.StorageFiles;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Ratis reach a group's files only through {@link StorageFiles}. As in Ratis, a failure to read or write the configuration is only
 * logged: {@link io.gq.raft.disk.ConfigurationFile} checks the file before the group opens and after each change.
 */
public final class GroupStorage extends RaftStorageImpl {

    private static final Logger LOG = LoggerFactory.getLogger(GroupStorage.class);

    private final StorageFiles files;
    private final Path configuration;
    private volatile @Nullable RaftStorageMetadataFile vote;

    public GroupStorage(StorageFiles files, Path directory) {
        super(directory.toFile(), SizeInBytes.ZERO, StartupOption.RECOVER, CorruptionPolicy.EXCEPTION);
        this.files = files;
        this.configuration = getStorageDir().getMetaConfFile().toPath();
    }

    /** Must be called before the group starts. */
    public void storeVotesIn(RaftStorageMetadataFile file) {
        vote = file;
    }

    @Override
    public RaftStorageMetadataFile getMetadataFile() {
        return Objects.requireNonNull(vote, "the group has not started");
    }

    @Override
    public @Nullable RaftConfiguration readRaftConfiguration() {
        try {
            return files.exists(configuration)
                    ? LogProtoUtils.toRaftConfiguration(LogEntryProto.parseFrom(files.readAll(configuration)))
                    : null;
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot read the Raft configuration file={}", configuration, e);
            return null;
        }
    }

    @Override
    public void writeRaftConfiguration(LogEntryProto entry) {
        try {
            WholeFiles.rewrite(files, configuration, ByteBuffer.wrap(entry.toByteArray()));
        } catch (IOException e) {
            LOG.error("cannot write the Raft configuration file={}", configuration, e);
        }
    }
}
