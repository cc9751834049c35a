package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LoggingSetup;
import io.gq.cli.Tool;
import io.gq.core.BrokerException;
import io.gq.core.io.NioStorageFiles;
import io.gq.it.cluster.DataFiles;
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whichever file of a data directory is damaged, the broker never serves less than it acknowledged. It has no other replica here, so whatever
 * it serves is what its vote would stand for in a cluster. If it withholds anything, the offline check has reported the damage.
 */
@Tag("long")
class DamagedDirectoryTest {
    private static final List<String> SETTINGS = List.of(
            "groups.shards=1",
            "raft.snapshot_entries=100",
            "raft.controller_snapshot_entries=100",
            "storage.preallocate_bytes=64KB",
            "storage.disk_reserve_bytes=16MB");

    private static final List<String> VIEWS = List.of(
            "gq consume synced --from-beginning --exit-at-end --read linearizable",
            "gq consume unsynced --from-beginning --exit-at-end --read linearizable",
            "gq consume latest --from-beginning --exit-at-end --read linearizable",
            "gq jobs status first last --queue work -o json",
            "gq-admin describe-group readers -o json");

    /** The identifiers in which files of one kind differ. */
    private static final Pattern IDS = Pattern.compile("[0-9a-f-]{36}|\\d+");

    /** {@code DamagedFilesTest} damages the files of the Raft servers. The others are never read. */
    private static final Pattern OMITTED = Pattern.compile(
            "raft(_replicated)?/.*|controller/raft/(?!.*/log_).*|state/(LOG|LOCK).*|gq\\.lock|native/.*");

    /** A broker with reported damage may never respond. */
    private static final Duration IF_REPORTED = Duration.ofSeconds(3);

    private static final Duration OTHERWISE = Duration.ofSeconds(30);

    @TempDir
    static Path folder;

    private static Path home;
    private static Path data;
    private static List<String> acknowledged;

    @BeforeAll
    static void fill() throws IOException, InterruptedException {
        home = folder.resolve("home");
        data = home.resolve("broker1");
        try (EmbeddedBroker broker = EmbeddedBroker.start(home, SETTINGS)) {
            ok(broker, "gq-admin create-topic synced --partitions 1 --config segment_bytes=1MB");
            ok(broker, "gq-admin create-topic unsynced --partitions 1 --config durability=replicated");
            write(broker, "first");
        }
        try (EmbeddedBroker broker = EmbeddedBroker.start(home, SETTINGS)) {
            ok(broker, "gq-admin create-topic latest --partitions 1");
            ok(broker, "gq produce latest --file " + input("only record"));
            write(broker, "last");
            acknowledged = VIEWS.stream().map(view -> ok(broker, view)).toList();
            DataFiles.copyTree(data, folder.resolve("killed"));
        }
        DataFiles.copyTree(data, folder.resolve("stopped"));
    }

    private static void write(EmbeddedBroker broker, String name) throws IOException {
        for (int i = 0; i < 110; i++) { // so that the groups have a checkpoint, and entries after it
            ok(broker, "gq produce synced --file " + input(name + i + "x".repeat(7_000)));
            ok(broker, "gq produce unsynced --file " + input(name + i));
            ok(broker, "gq-admin alter-topic unsynced --yes --config retention_ms=" + (1000 + i) + "d");
        }
        ok(broker, "gq consume synced --group readers --from-beginning --max 13");
        String job = "{\"id\": \"" + name + "\", \"payload\": \"input\"}";
        ok(broker, "gq jobs enqueue --queue work --partitions 1 --file " + input(job));
        ok(broker, "gq jobs run --queue work --max 1 --exec cat");
    }

    @AfterAll
    static void restoreLogging() {
        LoggingSetup.apply(BrokerConfig.defaults());
    }

    @TestFactory
    Stream<DynamicTest> shouldServeEverythingOrReportTheDamage() {
        List<DynamicTest> tests = new ArrayList<>();
        for (Path image : List.of(folder.resolve("killed"), folder.resolve("stopped"))) {
            for (Path name : oneOfEachKind(image)) {
                int written = written(image.resolve(name));
                tests.add(test(image, name, FileDamage.DELETE, 0));
                tests.add(test(image, name, FileDamage.CUT, 0));
                for (FileDamage damage : List.of(FileDamage.FLIP, FileDamage.ZERO_END, FileDamage.CUT)) {
                    tests.add(test(image, name, damage, written * 3 / 4));
                }
            }
        }
        return tests.stream();
    }

    /** The last of each kind by name, which is the newest. Of the partitions, it takes the one with the most data. */
    private static List<Path> oneOfEachKind(Path image) {
        Path largest = DataFiles.all(image.resolve("partitions")).stream()
                .filter(file -> written(file) > 100_000)
                .findFirst()
                .orElseThrow()
                .getParent();
        Map<String, Path> kinds = new TreeMap<>();
        for (Path file : DataFiles.all(image).stream().sorted().toList()) {
            Path name = image.relativize(file);
            if (file.startsWith(largest)) {
                kinds.put(name.toString(), name); // both its sealed and its active segment
            } else if (!name.startsWith("partitions")
                    && !OMITTED.matcher(name.toString()).matches()
                    && written(file) > 0) {
                kinds.put(IDS.matcher(name.toString()).replaceAll(""), name);
            }
        }
        return List.copyOf(kinds.values());
    }

    private static DynamicTest test(Path image, Path name, FileDamage damage, int position) {
        return DynamicTest.dynamicTest(image.getFileName() + ": " + damage + " of " + name + " at " + position, () -> {
            DataFiles.deleteTree(data);
            DataFiles.copyTree(image, data);
            damage.apply(new NioStorageFiles(), data.resolve(name), position);
            check(Tool.GQ_ADMIN.run("verify", "--data-dir", data.toString()).exit() != 0);
        });
    }

    private static void check(boolean reported) throws InterruptedException, ExecutionException {
        Duration patience = reported ? IF_REPORTED : OTHERWISE;
        ExecutorService threads = Executors.newCachedThreadPool();
        try (EmbeddedBroker broker = EmbeddedBroker.start(home, SETTINGS, patience)) {
            List<Callable<Tool.Run>> views = VIEWS.stream()
                    .<Callable<Tool.Run>>map(view -> () -> run(broker, view, patience))
                    .toList();
            List<Future<Tool.Run>> runs = threads.invokeAll(views, patience.toSeconds() + 1, TimeUnit.SECONDS);
            for (int i = 0; i < VIEWS.size(); i++) {
                if (runs.get(i).isCancelled()) { // a consumer waits for a corrupt record to be repaired
                    assertThat(reported)
                            .as("verify reports why %s waits", VIEWS.get(i))
                            .isTrue();
                } else {
                    check(reported, VIEWS.get(i), runs.get(i).get(), acknowledged.get(i));
                }
            }
        } catch (BrokerException e) {
            assertThat(reported).as("verify reports the cause of: %s", e).isTrue();
        } finally {
            threads.shutdownNow();
        }
    }

    private static void check(boolean reported, String view, Tool.Run run, String expected) {
        if (run.exit() == 0) {
            assertThat(stored(run).equals(expected))
                    .as("%s prints what was acknowledged, not %.300s", view, run.out())
                    .isTrue();
        } else {
            assertThat(run.err()).as(view).doesNotContain("UNKNOWN_", "NOT_FOUND");
            assertThat(reported)
                    .as("verify reports the cause of: %s", run.err())
                    .isTrue();
        }
    }

    /** Without the space that a file has allocated for later. */
    private static int written(Path file) {
        byte[] bytes = DataFiles.read(file);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static Path input(String line) throws IOException {
        return Files.writeString(folder.resolve("input"), line + "\n");
    }

    private static String ok(EmbeddedBroker broker, String line) {
        Tool.Run run = run(broker, line, OTHERWISE);
        assertThat(run.exit()).as("%s%n%s", line, run.err()).isZero();
        return stored(run);
    }

    /** Omits the ages, which grow. */
    private static String stored(Tool.Run run) {
        return run.out().replaceAll("_ms\":\\d+", "");
    }

    private static Tool.Run run(EmbeddedBroker broker, String line, Duration timeout) {
        String options = " --bootstrap " + broker.bootstrap() + " --timeout " + timeout.toSeconds() + "s";
        String[] words = (line + options).split(" ", 2);
        return (words[0].equals("gq") ? Tool.GQ : Tool.GQ_ADMIN).run(words[1].split(" ", -1));
    }
}
