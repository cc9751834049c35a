package io.gq.it.cluster;

import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The broker's classes, loaded and verified once for all brokers under test: each then needs about half the processor time until it is ready. The
 * first start of a broker makes the archive, with a short-lived cluster of three, because a single broker loads nothing that
 * founding, elections and replication need.
 */
final class ClassArchive {

    /** System property: a directory where processes that test the same build find each other's archive. */
    private static final String SHARED = "gq.it.archives";

    private static final String TOPIC = "classes";

    private static @Nullable List<String> options;

    private ClassArchive() {}

    /** What the JVM of a broker with this class path has to be told; nothing if there is no archive. */
    static synchronized List<String> options(String classPath) {
        List<String> known = options;
        if (known == null) {
            options = List.of(); // the broker that makes the archive starts without one
            known = onlyJars(classPath) ? find(classPath) : List.of();
            options = known;
        }
        return known;
    }

    /** The JVM archives no classes that lie in directories, as they do while one module is tested alone. */
    private static boolean onlyJars(String classPath) {
        return Arrays.stream(classPath.split(File.pathSeparator)).allMatch(entry -> new File(entry).isFile());
    }

    private static List<String> find(String classPath) {
        String shared = System.getProperty(SHARED);
        try {
            if (shared == null) {
                Path dir = Files.createTempDirectory("gq-classes");
                Runtime.getRuntime().addShutdownHook(new Thread(() -> DataFiles.deleteTree(dir)));
                return using(make(dir));
            }
            Path dir = Files.createDirectories(Path.of(shared));
            Path archive = dir.resolve("broker.jsa");
            Path madeFrom = dir.resolve("broker.txt");
            String wanted = describe(classPath);
            try (FileChannel file =
                            FileChannel.open(dir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock unused = file.lock()) {
                if (!Files.exists(madeFrom) || !Files.readString(madeFrom).equals(wanted)) {
                    Path made = make(Files.createDirectories(dir.resolve("making")));
                    if (!Files.exists(made)) {
                        return List.of();
                    }
                    Files.move(made, archive, StandardCopyOption.ATOMIC_MOVE);
                    Files.writeString(madeFrom, wanted);
                }
            }
            return using(archive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> using(Path archive) {
        return Files.exists(archive) ? List.of("-XX:SharedArchiveFile=" + archive) : List.of();
    }

    /** An archive is of use for the same jars alone, in the same order. */
    private static String describe(String classPath) {
        return Arrays.stream(classPath.split(File.pathSeparator))
                .map(File::new)
                .map(jar -> jar + " " + jar.length() + " " + jar.lastModified())
                .collect(Collectors.joining("\n", System.getProperty("java.vm.version") + "\n", "\n"));
    }

    private static Path make(Path dir) {
        Path archive = dir.resolve("broker.jsa");
        try (ClusterFixture cluster = ClusterFixture.named("classes")
                .profile(Profile.PROCESSES)
                .dir(dir.resolve("cluster"))
                .kafka()
                .set("groups.shards", "3")
                .build()) {
            cluster.node(1).jvmOption("-XX:ArchiveClassesAtExit=" + archive);
            cluster.startAll();
            train(cluster);
            cluster.node(1).terminate();
        }
        return archive;
    }

    /** With three partitions and three shards, each broker is both a leader and a follower. */
    private static void train(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create(TOPIC, 3, 3);
        try (GqClient client = cluster.connect();
                Consumer member = client.consumer().start(OffsetReset.EARLIEST).build()) {
            member.subscribe(TOPIC, List.of(TOPIC));
            for (int partition = 0; partition < 3; partition++) {
                topics.append(TOPIC, partition, Topics.bytes("v"));
            }
            member.poll(Duration.ofMinutes(1));
        }
    }
}
