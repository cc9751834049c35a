package io.gq.it.kafka;

import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a cluster with one broker for each class that has this extension, and provides its clients. */
final class KafkaTestBroker implements BeforeAllCallback, AfterAllCallback {
    static final String ADMIN_PASSWORD = "the password of admin";

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static volatile @Nullable Running running;

    private record Running(ClusterFixture cluster, Admin admin) {}

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        ClusterFixture cluster = start();
        running = new Running(cluster, Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap())));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Running last = running();
        running = null;
        last.admin().close();
        last.cluster().close();
    }

    private static Running running() {
        return Objects.requireNonNull(running, "the test class needs @ExtendWith(KafkaTestBroker.class)");
    }

    private static ClusterFixture start() throws IOException {
        ClusterFixture cluster = ClusterFixture.named("kafka-embedded")
                .nodes(1)
                .kafka()
                .set("kafka.auto_create_topics", "true")
                .set("groups.shards", "2")
                .build();
        Path password = Files.writeString(cluster.dir().resolve("password"), ADMIN_PASSWORD);
        cluster.node(1).set("security.admin_password_file", password.toString());
        return cluster.started();
    }

    static String address() {
        return running().cluster().kafkaBootstrap();
    }

    static String grpcAddress() {
        return running().cluster().bootstrap();
    }

    static Admin admin() {
        return running().admin();
    }

    static String unusedName() {
        return "name-" + NAMES.incrementAndGet();
    }

    /** Creates a topic and returns its name. */
    static String topic(int partitions) {
        return topic(partitions, Map.of());
    }

    static String topic(int partitions, Map<String, String> settings) {
        String name = unusedName();
        get(admin().createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(settings)))
                .all());
        return name;
    }

    static Uuid topicId(String name) {
        return get(admin().describeTopics(List.of(name)).allTopicNames())
                .get(name)
                .topicId();
    }

    /** Waits for a Kafka client's result, and throws its failure unwrapped. */
    static <T> T get(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
