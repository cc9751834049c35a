package io.gq.it.kafka;

import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/** Clients of the cluster with one broker that the Kafka tests share. It starts on first use and runs until the JVM exits. */
final class KafkaTestBroker {
    static final String ADMIN_PASSWORD = "the password of admin";

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final ClusterFixture CLUSTER = start();
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", address()));

    private KafkaTestBroker() {}

    private static ClusterFixture start() {
        ClusterFixture cluster = ClusterFixture.named("kafka-embedded")
                .nodes(1)
                .kafka()
                .set("kafka.auto_create_topics", "true")
                .set("groups.shards", "2")
                .build();
        try {
            Path password = Files.writeString(cluster.dir().resolve("password"), ADMIN_PASSWORD);
            cluster.node(1).set("security.admin_password_file", password.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cluster.started();
    }

    static String address() {
        return CLUSTER.kafkaBootstrap();
    }

    static String grpcAddress() {
        return CLUSTER.bootstrap();
    }

    static Admin admin() {
        return ADMIN;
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
        get(ADMIN.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(settings)))
                .all());
        return name;
    }

    static Uuid topicId(String name) {
        return get(ADMIN.describeTopics(List.of(name)).allTopicNames())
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
