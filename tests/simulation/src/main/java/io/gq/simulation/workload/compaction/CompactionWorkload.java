package io.gq.simulation.workload.compaction;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.CompactionHistory;
import io.gq.testing.history.HistoryReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Checks that every replica of a compacted topic keeps each key's latest value, never revives a deleted key, and does get compacted. */
public final class CompactionWorkload implements Workload {

    private static final String NAME = "compaction";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final List<CompactionHistory.Write> writes = new ArrayList<>();
    private final List<CompactionHistory.Scan> scans = new ArrayList<>();
    private Topic topic;

    public CompactionWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
    }

    @Override
    public void prepare() {
        Map<String, String> config = Map.of(
                "cleanup_policy",
                "compact",
                "max_compaction_lag_ms",
                Integer.toString(Draw.between(random, 1_000, 8_000)),
                "delete_retention_ms",
                Integer.toString(Draw.between(random, 0, 8_000)),
                "segment_bytes",
                "65536");
        topic = Topic.create(router, NAME, Draw.oneIn(random, 4) ? 2 : 1, config);
    }

    @Override
    public void start() {
        boolean transactions = random.nextBoolean();
        stage.spawn(NAME + "-writer", () -> {
            try (var writer = new KeyWriter(new Router(stage), NAME + "-writer", topic, writes)) {
                while (stage.running()) {
                    if (transactions && Draw.oneIn(random, 4)) {
                        writer.writeInTransaction();
                    } else {
                        writer.write();
                    }
                    stage.think(Duration.ofMillis(600));
                }
            }
        });
        stage.spawn(NAME + "-scanner", () -> {
            Router own = new Router(stage);
            while (stage.running()) {
                TopicPartition partition = topic.anyPartition(random);
                try {
                    ReplicaScan.of(own, partition, Draw.oneOf(random, own.replicas(partition)))
                            .ifPresent(scans::add);
                } catch (CallFailure e) {
                    e.expect();
                }
                stage.think(Duration.ofSeconds(3));
            }
        });
    }

    @Override
    public void verify() {
        try (var writer = new KeyWriter(router, NAME + "-last", topic, writes)) {
            writer.write().orThrow();
        }
        for (TopicPartition partition : topic.partitions()) {
            long endOffset = writes.stream()
                    .filter(write -> write.partition().equals(partition))
                    .mapToLong(write -> write.offset() + 1)
                    .max()
                    .orElse(0);
            Checks.eventually(stage, () -> "every replica of " + partition + " is compacted up to " + endOffset, () -> {
                stage.pause(Duration.ofSeconds(2));
                router.invalidate(partition);
                return router.retry(() -> router.replicas(partition)).stream()
                        .allMatch(node -> isCompacted(partition, node, endOffset));
            });
        }
        HistoryReport report = Checks.judge(Checks.NO_APPENDS.with(new CompactionHistory(writes, scans)));
        require(report.verdict() != HistoryReport.Verdict.FAILED, "%s: %s", NAME, report.describe());
        // Tombstones expire only on a trusted clock, which a broker lacks for five minutes after a jump.
        stage.reached(report.doubts().isEmpty() ? "compaction: tombstone removed" : "compaction: no tombstone removed");
    }

    private boolean isCompacted(TopicPartition partition, int node, long endOffset) {
        Optional<CompactionHistory.Scan> scanned = ReplicaScan.of(router, partition, node);
        scanned.ifPresent(scans::add);
        return scanned.filter(scan -> scan.endOffset() >= endOffset
                        && scan.rows().stream()
                                        .map(CompactionHistory.Row::key)
                                        .distinct()
                                        .count()
                                == scan.rows().size())
                .isPresent();
    }
}
