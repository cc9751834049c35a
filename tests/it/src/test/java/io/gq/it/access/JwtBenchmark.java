package io.gq.it.access;

import static io.gq.it.access.Vault.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.ClientCredentialsGrant;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.ResourceType;
import io.gq.it.cluster.Profile;
import io.gq.testing.TestProvider;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the throughput of a client that logs in with 30-second JWTs with that of one that has a token of the cluster. */
@Timeout(900)
class JwtBenchmark {

    private static final int PAIRS = Integer.getInteger("pairs", 25);
    private static final int WARM_UP_PAIRS = 10;
    private static final int GROUPS = 20;
    private static final Duration SLICE = Duration.ofMillis(300);
    private static final String TOPIC = "bench";

    @Test
    void compare() throws Exception {
        try (TestProvider provider = new TestProvider(InstantSource.system());
                Vault vault = Vault.start(Profile.PROCESSES)) {
            String token = vault.user("local");
            vault.grant("local", Operation.ALL, ResourceType.TOPIC, TOPIC);
            vault.bind("Role:corp:group-0", Permission.ALLOW, Operation.ALL, ResourceType.TOPIC, TOPIC);
            provider.setGroups(
                    IntStream.range(0, GROUPS).mapToObj(i -> "group-" + i).toArray(String[]::new));
            vault.trust(provider, provider.issuer("corp"));
            String jwt = provider.token("app");
            provider.setLifetime(Duration.ofSeconds(30));
            try (GqClient local = vault.connect(Credentials.token(token));
                    GqClient federated = vault.connect(Credentials.bearer(
                            ClientCredentialsGrant.of(provider.tokenUrl(), "app", TestProvider.SECRET)))) {
                local.admin()
                        .within(PATIENCE)
                        .createTopic(new NewTopic(TOPIC, 1, 1, Map.of("durability", "replicated")));
                report("produce, 1,000 records of 100 bytes at a time", produce(local, 1000), produce(federated, 1000));
                report("produce, one record at a time", produce(local, 1), produce(federated, 1));
                report("gRPC calls, one at a time", call(local), call(federated));
                report("REST requests, one at a time", request(vault, token), request(vault, jwt));
            }
        }
    }

    private static Runnable produce(GqClient client, int records) {
        Producer producer = client.producer().build();
        ProducerRecord record = ProducerRecord.ofText(TOPIC, "x".repeat(100));
        return () -> {
            for (int i = 1; i < records; i++) {
                var unused = producer.send(record);
            }
            producer.sendAndWait(record);
        };
    }

    private static Runnable call(GqClient client) {
        Consumer consumer = client.consumer().build();
        return () -> assertThat(consumer.endOffsets(List.of(new TopicPartition(TOPIC, 0))))
                .hasSize(1);
    }

    private static Runnable request(Vault vault, String token) {
        return () ->
                assertThat(vault.send(1, token, "GET", "/topics/" + TOPIC, "")).startsWith("200");
    }

    private static void report(String workload, Runnable withToken, Runnable withJwt) {
        double[] ratios = IntStream.range(-WARM_UP_PAIRS, PAIRS)
                .mapToDouble(
                        pair -> pair % 2 == 0 ? rate(withJwt) / rate(withToken) : 1 / rate(withToken) * rate(withJwt))
                .toArray();
        double[] measured = Arrays.stream(ratios).skip(WARM_UP_PAIRS).sorted().toArray();
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f (quartiles %.2f to %.2f)%n",
                workload,
                measured[PAIRS / 2],
                measured[PAIRS / 4],
                measured[PAIRS * 3 / 4]);
    }

    private static double rate(Runnable operation) {
        long startNs = System.nanoTime();
        long count = 0;
        long elapsedNs;
        do {
            operation.run();
            count++;
            elapsedNs = System.nanoTime() - startNs;
        } while (elapsedNs < SLICE.toNanos());
        return (double) count / elapsedNs;
    }
}
