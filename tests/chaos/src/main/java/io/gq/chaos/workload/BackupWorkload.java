package io.gq.chaos.workload;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.chaos.check.BackupCheck;
import io.gq.chaos.check.BackupCheck.Row;
import io.gq.chaos.check.BackupCheck.Write;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.load.Pace;
import io.gq.it.load.Payload;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.HistoryReport.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adds restore points with {@code gq-admin backup} during the faults. At the end it <b>kills the cluster</b>, restores the last point
 * and a random earlier one into new clusters, and compares them with the original. It must therefore finish after all other workloads.
 */
public final class BackupWorkload implements Workload {

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final int FAILURES_SHOWN = 10;

    private record Point(long number, long startNs) {}

    private final ClusterFixture cluster;
    private final RestoreTarget target;
    private final List<BackedUp> sources;
    private final Path location;
    private final SplittableRandom random;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();
    private final List<Point> points = new CopyOnWriteArrayList<>();

    public BackupWorkload(ClusterFixture cluster, RestoreTarget target, List<BackedUp> sources, Pace pace, long seed) {
        this.cluster = cluster;
        this.target = target;
        this.sources = List.copyOf(sources);
        this.location = target.dir().resolve("backup");
        this.random = new SplittableRandom(seed);
        workers.repeat("backup", pace, INTERVAL, number -> {
            if (number > 0) { // the other workloads have only just started
                backUp();
            }
        });
    }

    private void backUp() {
        long startNs = System.nanoTime();
        Tool.Run run = new AdminTool(cluster).run("backup", "--to", location.toString(), "-o", "json");
        if (run.exit() != 0) {
            failures.add(run.err().strip());
        } else if (workers.running()) { // a point of a cluster at rest proves little
            points.add(new Point(pointNumber(run.out()), startNs));
        }
    }

    private static long pointNumber(String json) {
        try {
            return new ObjectMapper().readTree(json).required("point").asLong();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("The backup command printed no JSON: " + json, e);
        }
    }

    private List<Point> pointsToRestore() {
        int last = points.size() - 1;
        return last < 1 ? points : List.of(points.get(random.nextInt(last)), points.get(last));
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        List<Write> all =
                sources.stream().flatMap(source -> source.writes().stream()).toList();
        List<Row> original;
        try (GqClient client = cluster.connect()) {
            original = read(client, all);
        }
        cluster.killAll(); // a restore must not need it
        CheckResult.Builder taken = new CheckResult.Builder();
        taken.expectSome("restore points that were completed under load", points.size());
        CheckResult result = taken.build().and(workers.doubts());
        List<String> summary =
                new ArrayList<>(List.of("backups: " + points.size() + " taken, " + failures.size() + " failed"));
        failures.stream().distinct().limit(FAILURES_SHOWN).forEach(summary::add);
        for (Point point : pointsToRestore()) {
            result = result.and(target.restore(location, point.number(), client -> {
                List<Row> restored = read(client, all);
                summary.add(
                        "point %d has %d of %d records".formatted(point.number(), restored.size(), original.size()));
                return compare(client, new BackupCheck.History(all, original, restored, point.startNs()));
            }));
        }
        if (result.verdict() == Verdict.PASSED) {
            DataFiles.deleteTree(location);
        }
        return new Report(result, String.join("; ", summary), List.copyOf(failures));
    }

    private CheckResult compare(GqClient restored, BackupCheck.History history) {
        return sources.stream()
                .map(source -> source.checkRestored(restored))
                .reduce(BackupCheck.run(history), CheckResult::and);
    }

    private static List<Row> read(GqClient client, List<Write> writes) {
        return writes.stream()
                .map(Write::topic)
                .distinct()
                .flatMap(topic -> TopicRead.all(client, topic).stream())
                .map(record -> new Row(
                        record.topicPartition(), record.offset(), Payload.name(Objects.requireNonNull(record.value()))))
                .toList();
    }

    @Override
    public void close() {
        workers.close();
    }
}
