package io.gq.raft.internals;

import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/** The properties of a Raft server, with two lookups that plain values cannot express. */
public final class ServerProperties extends RaftProperties {

    /** Length before and checksum behind an entry. */
    private static final int ENTRY_FRAME_BYTES = 8;

    private static final ThreadLocal<@Nullable SizeInBytes> ASKED = new ThreadLocal<>();

    private volatile @Nullable File groups;

    /** Ratis gets this very object, rather than a file with the same path. */
    public void storeGroupsIn(OpeningDirectories directory) {
        groups = directory;
    }

    @Override
    public List<File> getFiles(String name, List<File> otherwise) {
        File directory = groups;
        return directory != null && name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
                ? List.of(directory)
                : super.getFiles(name, otherwise);
    }

    /**
     * Lets Ratis accept a tiny write buffer. It allocates one outside the heap for each group, which gq's log writer does not use, and
     * demands that the largest entry fits in it. It asks for the buffer's size and then, in the same thread, for the largest entry's;
     * that one lookup returns a size that fits the buffer.
     */
    @Override
    public SizeInBytes getSizeInBytes(String name, SizeInBytes otherwise) {
        SizeInBytes value = super.getSizeInBytes(name, otherwise);
        if (name.equals(RaftServerConfigKeys.Log.WRITE_BUFFER_SIZE_KEY)) {
            ASKED.set(value);
        } else if (name.equals(RaftServerConfigKeys.Log.Appender.BUFFER_BYTE_LIMIT_KEY)) {
            SizeInBytes buffer = ASKED.get();
            ASKED.remove();
            if (buffer != null) {
                return SizeInBytes.valueOf(Math.min(value.getSize(), buffer.getSize() - ENTRY_FRAME_BYTES));
            }
        }
        return value;
    }
}
