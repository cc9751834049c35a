package io.gq.raft.internals;

import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.jspecify.annotations.Nullable;

/** The properties of a Raft server, with a lookup that a plain value cannot express. */
public final class ServerProperties extends RaftProperties {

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
}
