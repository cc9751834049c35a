package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What the write-ahead log needs to know about groups whose creation it holds. Such a group is <i>registered</i> once its own files are
 * durable. Until then the log has its complete history and may create its files; afterwards a missing file is a lost one.
 */
public interface GroupCreations {
    /** Makes the names of all new groups' directories durable, so that those groups are found even if the log is lost. */
    void syncDirectories() throws IOException;

    boolean isRegistered(GroupId group);

    /** The log has not stored the creation. Durably records that the group has acknowledged nothing until it is registered. */
    void begin(GroupId group) throws IOException;

    /**
     * Durably registers a group whose files are synced, unless it is registered.
     *
     * @param registration as passed to {@link GroupLogFiles#create}
     */
    void register(GroupId group, ByteBuffer registration) throws IOException;
}
