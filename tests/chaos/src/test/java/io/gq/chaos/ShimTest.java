package io.gq.chaos;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ShimTest {

    @Test
    void shouldSkipSyncsAfterAFailedOneUntilTheFileIsWrittenAgain(@TempDir Path dir) {
        assumeTrue(HostCommand.attempt("cc", "--version").exit() == 0, "There is no C compiler.");
        Path library = NativeTools.shim(dir);
        Path control = dir.resolve("control");
        List<String> command = new ArrayList<>(new Shim(library, control).launcher());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Probe.class.getName()));
        command.addAll(List.of(library.toString(), control.toString()));

        assertThat(HostCommand.run(command.toArray(String[]::new)).lines())
                .contains("unchanged: skipped", "mapped to read: skipped", "written: synced", "mapped: synced");
    }

    /** Runs under the library, and prints what becomes of the sync that follows a failed one. */
    static final class Probe {
        private interface Change {
            void apply(FileChannel file) throws IOException;
        }

        private Probe() {}

        public static void main(String[] args) throws IOException {
            Shim shim = new Shim(Path.of(args[0]), Path.of(args[1]));
            Path base = Path.of(args[1]);
            probe(shim, base, "unchanged", file -> {});
            probe(shim, base, "mapped to read", file -> file.map(MapMode.READ_ONLY, 0, 1));
            probe(shim, base, "written", file -> file.write(ByteBuffer.allocate(1), 0));
            probe(
                    shim,
                    base,
                    "mapped",
                    file -> file.map(MapMode.READ_WRITE, 0, 1).put((byte) 1));
        }

        private static void probe(Shim shim, Path base, String name, Change change) throws IOException {
            try (FileChannel file =
                    FileChannel.open(Files.write(base.resolveSibling(name), new byte[1]), READ, WRITE)) {
                shim.syncError(Shim.EIO);
                try {
                    file.force(false);
                    throw new AssertionError("The sync did not fail.");
                } catch (IOException expected) {
                    shim.heal();
                }
                change.apply(file);
                long effects = shim.effects();
                file.force(false);
                System.out.println(name + (shim.effects() == effects ? ": synced" : ": skipped"));
            }
        }
    }
}
