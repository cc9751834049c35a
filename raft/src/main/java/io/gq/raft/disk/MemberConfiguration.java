package io.gq.raft.disk;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link ConfigurationFile} of an open group in step with what the group applies and installs. The group is fenced where that
 * fails: a checkpoint would let go of what holds the configuration now. Thread-safe.
 */
public final class MemberConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(MemberConfiguration.class);

    private final StorageFiles files;
    private final GroupId group;
    private final Supplier<Path> directory;
    private final Consumer<IOException> failed;
    /** What Ratis is told to take over with a notice. */
    private volatile @Nullable LogEntryProto ofSnapshot;
    /** The members that are stored, as far as that is known. */
    private @Nullable RaftConfigurationProto kept;

    private @Nullable LogEntryProto deferred;

    /**
     * @param directory the group's {@code current} directory
     * @param failed told, in the middle of a call, that a configuration could not be stored: fences the group
     */
    public MemberConfiguration(
            StorageFiles files, GroupId group, Supplier<Path> directory, Consumer<IOException> failed) {
        this.files = files;
        this.group = group;
        this.directory = directory;
        this.failed = failed;
    }

    /**
     * Leaves a new group's first configuration to {@link #storeDeferred}; until then the log holds it.
     *
     * @param schedule arranges that call, or returns false, which is then the result
     */
    public synchronized boolean defer(LogEntryProto first, BooleanSupplier schedule) {
        if (!schedule.getAsBoolean()) {
            return false;
        }
        deferred = first;
        kept = first.getConfigurationEntry();
        return true;
    }

    /** Does nothing if another configuration was stored meanwhile. */
    public synchronized void storeDeferred() throws IOException {
        if (deferred != null) {
            new ConfigurationFile(files, directory.get()).written(deferred);
            deferred = null;
        }
    }

    /** As {@link ConfigurationFile#read}. */
    public Optional<LogEntryProto> read() throws IOException {
        return new ConfigurationFile(files, directory.get()).read();
    }

    /** Each new leader names the members again: what is stored already need not be written. */
    private boolean isKept(RaftConfigurationProto members) {
        return ofSnapshot == null && members.equals(kept);
    }

    /** False where the configuration could not be stored: the group is fenced. Called by the updater, and by who installs a snapshot. */
    public synchronized boolean keep(LogEntryProto configuration) {
        if (configuration.equals(ofSnapshot)) {
            return true; // the one before it is kept until the snapshot is loaded
        }
        if (isKept(configuration.getConfigurationEntry())) {
            return true;
        }
        kept = null;
        ConfigurationFile file = new ConfigurationFile(files, directory.get());
        try {
            if (!file.isRepeatedBy(configuration)) {
                file.written(configuration);
                // A checkpoint can outlast the entry, if the log is not synced or is damaged.
                files.syncDirectory(directory.get());
            }
            deferred = null;
            kept = configuration.getConfigurationEntry();
            return true;
        } catch (IOException e) {
            restore(file);
            failed.accept(e);
            return false;
        }
    }

    /** Ratis is asked with the configuration of a snapshot that may not be installed in the end; null: no more. */
    public synchronized void givenOfSnapshot(@Nullable LogEntryProto configuration) {
        ofSnapshot = configuration;
        kept = null;
    }

    private void restore(ConfigurationFile file) {
        try {
            file.restore();
        } catch (IOException e) {
            LOG.warn("cannot restore Raft configuration, retrying at the next start group={}", group, e);
        }
    }

    public synchronized void beforeInstall(LogEntryProto configuration) throws IOException {
        kept = null;
        try {
            storeDeferred();
            new ConfigurationFile(files, directory.get()).beforeInstall(configuration);
        } catch (IOException e) {
            failed.accept(e);
            throw e;
        }
    }

    /** Ratis tells nobody of what is thrown where it loads a snapshot. */
    public synchronized void afterInstall(LogPosition position) {
        kept = null;
        try {
            new ConfigurationFile(files, directory.get()).installed(position);
        } catch (IOException e) {
            failed.accept(e);
        }
    }
}
