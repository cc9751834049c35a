package io.gq.it.released;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.it.cluster.DataFiles;
import io.gq.testing.Ports;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets a built release store the {@link SampleState}, and writes the archive that {@link StoredStateTest} opens. It runs only when it is
 * named; see CONTRIBUTING.md. The archive has two data directories, each with its time and with what the release's commands showed:
 * {@code killed}, whose state is in the Raft logs and the write-ahead log, and {@code checkpointed}. From level 3 on, it also has a backup.
 * From level 4 on, the first restore point is partial, and each directory has its object store beside it.
 */
@Timeout(900)
class ReleaseRecorder {

    private static final int CHECKPOINT_ENTRIES = 100;
    private static final List<String> TOPICS = List.of("gq-admin list-topics");

    private final Path release = Path.of(property("home"));
    private final int level = Integer.parseInt(property("level"));
    private final String address = "127.0.0.1:" + Ports.free();
    private final String kafkaAddress = "127.0.0.1:" + Ports.free();
    private final List<Process> brokers = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void record() throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        Shell shell = Shell.ofRelease(release, folder, address);
        Process broker = start(shell);
        if (level >= 3) {
            shell.ok("gq-admin create-user admin --superuser --password-file " + shell.file(SampleState.PASSWORD));
            shell = shell.asAdmin();
        }
        try (GqClient client = SampleState.connect(address, level)) {
            SampleState state = new SampleState(level, shell, client);
            state.storeLevel2();
            if (level >= 3) {
                shell.ok("gq-admin backup --to " + archive.resolve("backup") + (level < 4 ? "" : " --exclude unique"));
                SampleKafkaState.store(shell, kafkaAddress);
                Files.writeString(archive.resolve("token"), state.storeLevel3());
                if (level >= 4) {
                    Files.writeString(archive.resolve("jwt"), state.storeLevel4());
                }
                shell.ok("gq-admin backup --verify --to " + archive.resolve("backup"));
            }
            recordViews(shell, archive.resolve("killed"), SampleState.views(level));
            if (level >= 4) {
                state.storeJournaled();
            }
            recordViews(shell, archive.resolve("killed"), TOPICS);
            broker.destroyForcibly().waitFor();
            recordData(archive.resolve("killed"));

            broker = start(
                    shell,
                    "raft.snapshot_entries=" + CHECKPOINT_ENTRIES,
                    "raft.controller_snapshot_entries=" + CHECKPOINT_ENTRIES,
                    "raft.log_entries_kept=0");
            state.addEntries(CHECKPOINT_ENTRIES + 10);
            recordViews(shell, archive.resolve("checkpointed"), SampleState.views(level));
            recordViews(shell, archive.resolve("checkpointed"), TOPICS);
            broker.destroy();
            broker.waitFor();
            recordData(archive.resolve("checkpointed"));
        }
        zip(archive, Path.of("src/test/resources/released", property("commit") + ".zip"));
    }

    @AfterEach
    void stopBrokers() {
        brokers.forEach(Process::destroyForcibly);
    }

    private Process start(Shell shell, String... more) throws IOException {
        List<String> settings = new ArrayList<>(level < 4 ? SampleState.SETTINGS : SampleState.settings(store()));
        settings.addAll(List.of(more));
        settings.addAll(List.of(
                "controllers=1@" + address, "listeners.grpc.bind=" + address, "log_dir=" + folder.resolve("logs")));
        Stream.of("raft", "raft_replicated", "controller", "http")
                .forEach(name -> settings.add("listeners." + name + ".bind=127.0.0.1:" + Ports.free()));
        if (level >= 3) {
            settings.addAll(List.of("listeners.kafka.api=kafka", "listeners.kafka.bind=" + kafkaAddress));
        }
        List<String> command = new ArrayList<>(
                List.of(release.resolve("bin/gq-broker").toString(), "--node-id=1", "--data-dir=" + data()));
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        Process broker = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "release.log").toFile())
                .start();
        brokers.add(broker);
        await().atMost(SampleState.PATIENCE)
                .pollInterval(Duration.ofSeconds(2))
                .failFast("see target/release.log", () -> !broker.isAlive())
                .until(() -> shell.run("gq-admin describe-cluster").exit() == 0);
        return broker;
    }

    private static void recordViews(Shell shell, Path target, List<String> views) throws IOException {
        List<String> transcript = new ArrayList<>();
        for (String view : views) {
            transcript.add("$ " + view);
            transcript.addAll(shell.ok(view + " -o json").lines().toList());
        }
        Files.write(Files.createDirectories(target).resolve("views"), transcript, CREATE, APPEND);
    }

    private void recordData(Path target) throws IOException {
        Files.writeString(target.resolve("time"), Instant.now().toString());
        try (Stream<Path> files = Files.list(data().resolve("state"))) {
            // RocksDB's text log names paths of the recording machine.
            files.filter(file -> file.getFileName().toString().startsWith("LOG"))
                    .forEach(file -> assertThat(file.toFile().delete()).isTrue());
        }
        DataFiles.copyTree(data(), target.resolve("broker1"));
        if (level >= 4) {
            DataFiles.copyTree(store(), target.resolve("store"));
        }
    }

    private static void zip(Path from, Path to) throws IOException {
        Files.deleteIfExists(to);
        try (FileSystem zip = FileSystems.newFileSystem(to, Map.of("create", "true"))) {
            DataFiles.copyTree(from, zip.getPath("/"));
        }
    }

    private Path data() {
        return folder.resolve("broker1");
    }

    private Path store() {
        return folder.resolve("store");
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty("gq.release." + name), "-Dgq.release." + name);
    }
}
