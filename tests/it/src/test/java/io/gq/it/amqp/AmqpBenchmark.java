package io.gq.it.amqp;

import com.rabbitmq.client.Channel;
import io.gq.it.Benchmarks;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Measures what temporary queues cost a publisher, on three brokers with 1,000 other partitions. */
@Timeout(1_800)
class AmqpBenchmark {

    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("warmUp", 60));
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final Duration PUBLISH_PAUSE = Duration.ofMillis(5);
    private static final int DECLARERS = 10;
    private static final Duration DECLARATION_INTERVAL = Duration.ofMillis(100);

    /** The fixture shortens these, which makes idle partitions busy. */
    private static final List<String> SHIPPED_INTERVALS = List.of(
            "storage.cleanup_interval=1m",
            "storage.disk_check_interval=1s",
            "raft.snapshot_entries=2000",
            "raft.log_entries_kept=20000");

    private record Round(double publishMs, double declarationsPerSecond) {}

    @Test
    void declarations() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.named("amqp-benchmark")
                        .profile(Profile.SHIPPED)
                        .set(SHIPPED_INTERVALS)
                        .amqp()
                        .build();
                AmqpClients clients = new AmqpClients(cluster)) {
            Benchmarks.start(cluster);
            for (int topic = 0; topic < 10; topic++) {
                new Topics(cluster).create("idle-" + topic, 100, 3);
            }
            Channel publisher = clients.channel(1);
            publisher.queueDeclare("measured", true, false, false, null);
            publisher.confirmSelect();
            List<Channel> declarers = new ArrayList<>();
            for (int i = 0; i < DECLARERS; i++) {
                declarers.add(clients.channel(i % 3 + 1));
            }

            List<List<Round>> pairs = Benchmarks.pairs(
                    WARM_UP,
                    () -> unchecked(() -> round(publisher, List.of())),
                    () -> unchecked(() -> round(publisher, declarers)));

            Benchmarks.report("publish latency without and with declarations, p50 in ms", pairs, Round::publishMs);
            System.out.println("declarations per second: "
                    + pairs.stream()
                            .map(pair -> Math.round(pair.get(1).declarationsPerSecond()))
                            .toList());
        }
    }

    /** Each queue is deleted again, so a declaration stands for two changes of the metadata. */
    private static Round round(Channel publisher, List<Channel> declarers) throws Exception {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(DECLARERS);
        AtomicInteger declared = new AtomicInteger();
        long intervalMs = DECLARATION_INTERVAL.toMillis();
        for (int i = 0; i < declarers.size(); i++) {
            Channel channel = declarers.get(i);
            Runnable declare = () -> unchecked(() -> {
                channel.queueDelete(channel.queueDeclare().getQueue());
                return declared.incrementAndGet();
            });
            var unused =
                    threads.scheduleAtFixedRate(declare, i * intervalMs / DECLARERS, intervalMs, TimeUnit.MILLISECONDS);
        }
        List<Long> latenciesNs = new ArrayList<>();
        for (long endNs = System.nanoTime() + ROUND.toNanos(); System.nanoTime() - endNs < 0; ) {
            long startNs = System.nanoTime();
            publisher.basicPublish("", "measured", null, new byte[1_000]);
            publisher.waitForConfirmsOrDie();
            latenciesNs.add(System.nanoTime() - startNs);
            LockSupport.parkNanos(PUBLISH_PAUSE.toNanos());
        }
        double perSecond = (double) declared.get() / ROUND.toSeconds();
        threads.shutdown();
        var unused = threads.awaitTermination(1, TimeUnit.MINUTES);
        return new Round(latenciesNs.stream().sorted().toList().get(latenciesNs.size() / 2) / 1e6, perSecond);
    }

    private static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
