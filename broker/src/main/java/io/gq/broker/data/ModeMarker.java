package io.gq.broker.data;

import io.gq.core.io.StorageFiles;
import io.gq.core.security.SecurityMode;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Records whether the cluster was enforced when this broker last knew its metadata. After a restart, that decides whether the broker may serve
 * clients before it has reached the controller.
 */
public final class ModeMarker {

    private static final String NAME = "gq.security";
    private static final String HEADER = "gq-security 1\n";

    private ModeMarker() {}

    /** Empty if the file is missing or corrupt. */
    public static Optional<SecurityMode> load(StorageFiles files, Path dataDir) throws IOException {
        try {
            String text = DurableFiles.read(files, dataDir.resolve(NAME));
            return Arrays.stream(SecurityMode.values())
                    .filter(mode -> text(mode).equals(text))
                    .findFirst();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    public static void store(StorageFiles files, Path dataDir, SecurityMode mode) throws IOException {
        DurableFiles.replace(files, dataDir.resolve(NAME), text(mode));
    }

    private static String text(SecurityMode mode) {
        return HEADER + mode.label() + "\n";
    }
}
