package io.gq.features;

import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.Security;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.SecurityMode;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints the cost of enforcing 10,000 ACLs. It runs only when named with {@code -Dtest=AclBenchmark}. */
@Timeout(600)
class AclBenchmark {

    private static final int ROUNDS = Integer.getInteger("gq.rounds", 7);
    private static final Duration ROUND = Duration.ofSeconds(Integer.getInteger("gq.seconds", 5));
    private static final String VALUE = "x".repeat(1024);

    /** One cluster, client and TLS setup serve both modes, which alternate so that drift affects them alike. */
    @Test
    void produce() throws Exception {
        try (SecureCluster secure = SecureCluster.start(ClusterFixture.named("acl-benchmark"))) {
            Security security = secure.admin().security();
            secure.admin().admin().createTopic(new NewTopic("bench", 3, 3, Map.of("retention_bytes", "64MB")));
            for (int from = 0; from < 10_000; from += 1_000) {
                security.createAcls(IntStream.range(from, from + 1_000)
                        .mapToObj(AclBenchmark::acl)
                        .toList());
            }
            secure.createUser("bench", Acl.allow("bench", Operation.WRITE, Resource.topic("bench")));
            Map<SecurityMode, List<Double>> rates = new EnumMap<>(SecurityMode.class);
            try (GqClient client = secure.connect("bench");
                    Producer producer = client.producer().build()) {
                measure(producer); // warms up
                for (int round = 0; round < 2 * ROUNDS; round++) {
                    SecurityMode mode = round % 4 == 0 || round % 4 == 3 ? SecurityMode.OPEN : SecurityMode.ENFORCED;
                    security.setMode(mode);
                    secure.awaitPropagation();
                    rates.computeIfAbsent(mode, key -> new ArrayList<>()).add(measure(producer));
                }
            }
            rates.forEach((mode, all) ->
                    System.out.printf("%s: median %.0f records/s of %s%n", mode.label(), median(all), all));
            System.out.printf(
                    "enforced / open: %.3f%n",
                    median(rates.get(SecurityMode.ENFORCED)) / median(rates.get(SecurityMode.OPEN)));
        }
    }

    /** All of them name the producing user, which is the worst case for the index. */
    private static Acl acl(int i) {
        PatternType pattern = i % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED;
        return new Acl(ResourceType.TOPIC, "b" + i, pattern, "User:bench", "*", Operation.WRITE, Permission.ALLOW);
    }

    private static double measure(Producer producer) {
        AtomicLong acknowledged = new AtomicLong();
        long sent = 0;
        long start = System.nanoTime();
        for (; System.nanoTime() - start < ROUND.toNanos(); sent++) {
            var unused = producer.send(ProducerRecord.ofText("bench", VALUE)).thenRun(acknowledged::incrementAndGet);
        }
        producer.flush();
        double seconds = (System.nanoTime() - start) / 1e9;
        long expected = sent;
        await().until(() -> acknowledged.get() == expected);
        return Math.rint(sent / seconds);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
