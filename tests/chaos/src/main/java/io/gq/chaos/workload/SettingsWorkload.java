package io.gq.chaos.workload;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps changing the settings of a topic and the brokers, to values that leave every other check valid. */
public final class SettingsWorkload implements Workload {

    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final GqClient client;
    private final String topic;
    private final Duration retention;
    private final AtomicLong changes = new AtomicLong();
    private final Workers workers = new Workers();

    /** @param retention the least that the topic needs for the run */
    public SettingsWorkload(ClusterFixture cluster, String topic, Duration retention, Pace pace) {
        this.client = cluster.connect();
        this.topic = topic;
        this.retention = retention;
        workers.repeat("settings", pace, INTERVAL, this::change);
    }

    private void change(long number) {
        Admin admin = client.admin().within(TIMEOUT);
        int step = (int) (number % 1_000);
        switch (step % 4) {
            case 0 -> alterTopic(admin, "retention_ms", retention.toMillis() + step);
            case 1 -> alterTopic(admin, "segment_bytes", 65_536 + 64 * step);
            case 2 -> alterTopic(admin, "max_message_size", 1_000_000 + step);
            default -> admin.alterConfig(List.of(), Map.of("scrub.bytes_per_second", (1 + step % 7) + "MB"), List.of());
        }
        changes.incrementAndGet();
    }

    private void alterTopic(Admin admin, String setting, long value) {
        admin.alterTopic(topic, Map.of(setting, Long.toString(value)), List.of());
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        CheckResult.Builder result = new CheckResult.Builder();
        result.expectSome("changes of settings", changes.get());
        return new Report(result.build().and(workers.doubts()), "settings: " + changes + " changes", List.of());
    }

    @Override
    public void close() {
        workers.close();
        client.close();
    }
}
