package io.gq.chaos.workload;

import io.gq.chaos.check.ResourceCheck;
import io.gq.chaos.check.ResourceCheck.Resource;
import io.gq.chaos.check.ResourceCheck.Sample;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.load.Pace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples the memory, threads and files of every broker on Linux. It keeps the samples and the class histograms in the folder
 * {@code resources} beside each broker's log, so that growth can be traced to its cause.
 */
public final class ResourceWatch implements Workload {

    private static final int HEAP_MB = 512;
    private static final int SAMPLES = 48;
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(10);

    private final int brokerCount;
    private final long startNs = System.nanoTime();
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();

    /**
     * Selects the launcher's collector and priorities, and makes the entire heap resident, so that the rest of the resident memory is
     * native. The caches are small enough to fill during the warm-up; at their default sizes, they would grow for days under this load.
     */
    public static void configure(FixtureBroker broker) {
        Stream.of(
                        "-Xms" + HEAP_MB + "m",
                        "-Xmx" + HEAP_MB + "m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:-UseSerialGC",
                        "-XX:+UseG1GC",
                        "-XX:ThreadPriorityPolicy=1",
                        "-XX:G1HeapRegionSize=4m")
                .forEach(broker::jvmOption);
        broker.set("storage.table_memory_bytes", "4MB");
        broker.set("storage.write_cache_bytes", "1MB");
        broker.set("tiering.cache_bytes", "32MB");
        broker.set("raft.snapshot_entries", "500");
        broker.set("raft.log_entries_kept", "500");
    }

    public ResourceWatch(ClusterFixture cluster, Duration run) {
        List<FixtureBroker> brokers = cluster.brokers();
        brokerCount = brokers.size();
        long intervalMs = Math.max(INTERVAL_MIN.toMillis(), run.toMillis() / SAMPLES);
        // The brokers take turns, because a full collection stops each for a moment.
        workers.repeat(
                "resources",
                new Pace(false),
                Duration.ofMillis(intervalMs / brokerCount),
                number -> sample(brokers.get((int) (number % brokerCount))));
    }

    private void sample(FixtureBroker broker) {
        int start = broker.starts();
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
        Path folder = broker.outputFile().resolveSibling("resources");
        Path process = Path.of("/proc", Long.toString(broker.pid()));
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            Map<Resource, Long> values = new EnumMap<>(Resource.class);
            String status = Files.readString(process.resolve("status"));
            if (status.contains("(stopped)")) {
                return;
            }
            values.put(
                    Resource.OPEN_FILES,
                    descriptors.filter(ResourceWatch::isNoSegment).count());
            values.put(Resource.THREADS, number(status, "Threads:\\s+(\\d+)"));
            values.put(Resource.NATIVE_MB, (number(status, "RssAnon:\\s+(\\d+)") >> 10) - HEAP_MB);
            values.put(Resource.STORED_FILES, (long)
                    DataFiles.all(broker.dataDir()).size());
            Path file = Files.createDirectories(folder).resolve("histogram-" + second + ".txt");
            values.put(Resource.HEAP_MB, number(histogram(broker, file), "Total\\s+\\d+\\s+(\\d+)") >> 20);
            samples.add(new Sample(broker.node(), start, second, values));
            Files.writeString(
                    folder.resolve("samples.txt"),
                    second + " " + values + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException | UncheckedIOException e) {
            // A fault has interrupted the sample. The check is inconclusive if too few remain.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A segment's files are open for as long as they are stored. The link to a deleted file has a further suffix. */
    private static boolean isNoSegment(Path descriptor) {
        try {
            return !Files.readSymbolicLink(descriptor).toString().matches(".*/partitions/.*\\.(log|index)");
        } catch (IOException e) {
            return false; // it was closed meanwhile
        }
    }

    /** Causes a full collection. */
    private static String histogram(FixtureBroker broker, Path file) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(jcmd, Long.toString(broker.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        try {
            return process.waitFor(30, TimeUnit.SECONDS) ? Files.readString(file) : "";
        } finally {
            process.destroyForcibly();
        }
    }

    private static long number(String text, String pattern) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        if (!matcher.find()) {
            throw new IOException("The sample lacks " + pattern);
        }
        return Long.parseLong(matcher.group(1));
    }

    @Override
    public void stop() {
        workers.close(); // it may be waiting for a long interval
    }

    @Override
    public Report finish() {
        workers.join();
        List<Sample> all = List.copyOf(samples);
        ResourceCheck check = new ResourceCheck(all);
        return new Report(check.run(brokerCount).and(workers.doubts()), check.summary(), all);
    }

    @Override
    public void close() {
        workers.close();
    }
}
