package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What the write-ahead log needs to know about groups whose creation it holds. Such a group is <i>registered</i> once its own files are
 * durable. Until then the log has its complete history and may create its files; afterwards a missing file is a lost one.
 */
public interface GroupCreations {
    /** Makes the names of all new groups' directories durable, so that those groups are found even if the log is lost. */
    void syncDirectories() throws IOException;

    boolean isRegistered(GroupId group);

    /**
     * Returns whether a group that an earlier process has logged records for can do without their replay until it opens. From then on, one
     * that is not registered is known by the registration in those records.
     */
    boolean deferReplay(GroupId group, Optional<ByteBuffer> registration) throws IOException;

    /** The log has not stored the creation. Durably records that the group has acknowledged nothing until it is registered. */
    void begin(GroupId group) throws IOException;

    /**
     * Durably registers a group whose files are synced, unless it is registered.
     *
     * @param registration as passed to {@link GroupLogFiles#create}
     */
    void register(GroupId group, ByteBuffer registration) throws IOException;
}
