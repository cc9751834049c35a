package io.gq.raft.internals;

import java.io.File;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The directory of a server's groups, as Ratis gets to see it. Ratis lists it to find each group that it opens, which would take quadratic
 * time, so it lists only the groups that are being opened. Thread-safe.
 */
public final class OpeningDirectories extends File {
    private static final long serialVersionUID = 1L;

    private final transient Set<File> opening = ConcurrentHashMap.newKeySet();

    public OpeningDirectories(Path root) {
        super(root.toString());
    }

    /** Ratis would format the directory of a group that it opens without this call. */
    public void add(Path directory) {
        opening.add(directory.toFile());
    }

    public void remove(Path directory) {
        opening.remove(directory.toFile());
    }

    @Override
    public File[] listFiles() {
        return opening.toArray(File[]::new);
    }
}
