package io.gq.cli.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.support.Commands;
import io.gq.cli.support.Terminal;
import io.gq.core.objects.ObjectStore;
import io.gq.core.record.Compression;
import io.gq.objects.DirectoryStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that need no cluster, on a backup with four restore points. */
class StoreCommandsTest {

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private ObjectStore store;
    private SampleBackup backup;
    private Manifest newest;

    @BeforeEach
    void write() throws IOException {
        store = new DirectoryStore(directory);
        backup = new SampleBackup(store);
        newest = backup.add(4);
    }

    /** Returns both streams of a command that must end with this exit code. */
    private String run(int exitCode, String command) {
        output.reset();
        Terminal terminal =
                new Terminal(InputStream.nullInputStream(), output, new PrintStream(output, true, UTF_8), false, false);
        CommandLine root = new CommandLine(CommandSpec.create().name("gq-admin"))
                .addSubcommand(new ListBackupsCommand(terminal))
                .addSubcommand(new VerifyBackupCommand(terminal))
                .addSubcommand(new PruneBackupsCommand(terminal));
        int actual = new Commands(root, terminal)
                .run(Stream.concat(Stream.of(command.split(" ")), Stream.of("--from", directory.toString()))
                        .toArray(String[]::new));
        assertThat(actual).as(output.toString(UTF_8)).isEqualTo(exitCode);
        return output.toString(UTF_8);
    }

    @Test
    void shouldNameEveryObjectThatIsFlippedTruncatedOrMissing() throws IOException {
        List<String> names = Stream.concat(backup.objects(newest).stream(), Stream.of(BackupLayout.manifest(4)))
                .toList();
        assertThat(names).hasSize(12).anyMatch(name -> name.endsWith(".page"));
        for (String name : names) {
            Path file = directory.resolve(name);
            byte[] intact = Files.readAllBytes(file);
            byte[] flipped = intact.clone();
            flipped[flipped.length / 2] ^= 1;

            Files.write(file, flipped);
            assertThat(run(1, "verify-backup")).contains(name, "checksum");
            Files.write(file, Arrays.copyOf(intact, intact.length - 1));
            assertThat(run(1, "verify-backup --all -o json")).contains("\"object\":\"" + name + "\"", "\"point\":1");
            if (name.startsWith(BackupLayout.DATA)) {
                try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
                    sparse.setLength(ObjectStore.OBJECT_BYTES_MAX + 1);
                }
                assertThat(run(1, "verify-backup")).contains(name + " has more than the expected");
                Files.delete(file);
                assertThat(run(1, "verify-backup")).contains(name + " is missing");
            }
            Files.write(file, intact);
        }
        assertThat(run(0, "verify-backup --all").lines().filter(line -> line.endsWith("ok")))
                .hasSize(4);
    }

    @Test
    void shouldRejectRecordsAtOtherOffsetsThanTheManifestStates() throws IOException {
        ObjectRef object = backup.put("records", SampleBackup.batch(Compression.NONE, 0, 9));
        Manifest.Partition partition = new Manifest.Partition(
                0, 0, 10, 0, SampleBackup.SOURCE, List.of(BackupExtent.ofRecords(object, 0, 10, 1, 0)), List.of());
        Manifest manifest = new Manifest(
                5, 0, "", 3, newest.metadata(), List.of(), List.of(new Manifest.Topic("logs", "", List.of(partition))));

        assertThatThrownBy(() -> new BackupVerifier(store).verify(manifest, bytes -> {}))
                .hasMessageContainingAll(object.name(), "offset 10");
    }

    @Test
    void shouldSelectTheLastPointAtOrBeforeATime() {
        assertThat(run(0, "list-backups --at 1970-01-01T00:00:02.999Z")).contains("restore point 2 ");
        assertThat(run(0, "list-backups --at 1970-01-01T00:00:03Z")).contains("restore point 3 ");
        assertThat(run(0, "list-backups --at -1s -o json")).contains("\"start_offset\":0,\"end_offset\":40");
        assertThat(run(2, "list-backups --at 1970-01-01T00:00:00Z")).contains("The oldest is restore point 1 ");
        assertThat(run(2, "list-backups --at yesterday")).contains("--at: 'yesterday'");
        assertThat(run(2, "list-backups --point 5")).contains("from 1 to 4");
    }

    @Test
    void shouldListTheOtherPointsBesideACorruptManifest() throws IOException {
        store.put(BackupLayout.manifest(2), ByteBuffer.allocate(3));

        assertThat(run(1, "list-backups")).contains("1970-01-01T00:00:04Z", BackupLayout.manifest(2));
    }

    @Test
    void shouldSelectByTimeUnlessTheCorruptManifestMayBeTheAnswer() throws IOException {
        store.put(BackupLayout.manifest(3), ByteBuffer.allocate(3));

        assertThat(run(0, "list-backups --at 1970-01-01T00:00:01Z")).contains("restore point 1 ");
        assertThat(run(0, "list-backups --at 1970-01-01T00:00:04Z")).contains("restore point 4 ");
        assertThat(run(1, "list-backups --at 1970-01-01T00:00:03Z"))
                .contains(BackupLayout.manifest(3))
                .doesNotContain("Exception");
    }

    @Test
    void shouldPruneOnlyWithALimit() {
        assertThat(run(2, "prune-backups")).contains("--keep");
        assertThat(run(2, "prune-backups --keep 0")).contains("expected: >= 1");
        assertThat(run(0, "prune-backups --keep 1 -o json")).contains("\"deleted_points\":[1,2,3]");
    }

    @Test
    void shouldNameALocationWithoutABackup() {
        directory = directory.resolve("typo");

        assertThat(run(1, "verify-backup")).contains("no restore point in " + directory);
    }
}
