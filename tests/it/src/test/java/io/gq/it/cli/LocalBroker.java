package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.Consumer;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Runs command lines as the superuser of a cluster with one broker, which it starts and closes. */
final class LocalBroker implements AutoCloseable {

    static final String PASSWORD = "open sesame";

    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final Path folder;
    private final ClusterFixture cluster;
    private final String bootstrap;
    private final Path password;
    private final QuickLogin login;
    private final GqClient client;
    private final Consumer reader;

    LocalBroker(Path folder) throws IOException {
        this(newCluster(), folder);
    }

    private LocalBroker(ClusterFixture cluster, Path folder) throws IOException {
        this(cluster, cluster.bootstrap(), folder);
    }

    /** @param bootstrap the address that the broker advertises */
    LocalBroker(ClusterFixture cluster, String bootstrap, Path folder) throws IOException {
        this.cluster = cluster;
        this.bootstrap = bootstrap;
        this.folder = folder;
        password = Files.writeString(folder.resolve("admin.password"), PASSWORD + "\n");
        login = new QuickLogin(List.of("--bootstrap", bootstrap), "admin", password, folder.resolve("admin.token"));
        try {
            cluster.startAll();
            Tool.Run created = anonymous("gq-admin create-user admin --superuser --password-file " + password);
            assertThat(created.exit()).as(created.err()).isZero();
            ok(login.createToken());
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        client = GqClient.connect(bootstrap);
        reader = client.consumer().build();
    }

    /** Returns a cluster that has not started. */
    static ClusterFixture newCluster() {
        return ClusterFixture.named("cli")
                .nodes(1)
                .kafka()
                .set("groups.shards", "1")
                .build();
    }

    private long endOffset(TopicPartition partition) {
        return reader.endOffsets(List.of(partition)).get(partition);
    }

    FixtureBroker node() {
        return cluster.node(1);
    }

    GqClient client() {
        return client;
    }

    List<String> connection() {
        return List.of("--bootstrap", bootstrap, "--login-user", "admin", "--login-password-file", password.toString());
    }

    /** Single quotes group words, and the text after {@code <<<} is the input file. */
    Tool.Run run(String line) {
        return run(line, login.optionsFor(line), folder);
    }

    /** Runs a line against any cluster, and keeps its input file in the folder. */
    static Tool.Run run(String line, List<String> connection, Path folder) {
        return tool(line).run(arguments(line, connection, folder));
    }

    Tool.Run anonymous(String line) {
        return run(line, login.connection(), folder);
    }

    Tool.Run answering(String typed, String line) {
        return tool(line).answering(typed + "\n", arguments(line, login.optionsFor(line), folder));
    }

    Tool.Run confirmingAfter(Runnable meanwhile, String line) {
        return tool(line).confirmingAfter(meanwhile, arguments(line, login.optionsFor(line), folder));
    }

    /** Returns the output of the last line. */
    String ok(String... lines) {
        String out = "";
        for (String line : lines) {
            Tool.Run run = run(line);
            assertThat(run.exit()).as("%s%n%s", line, run.err()).isZero();
            out = run.out();
        }
        return out;
    }

    /** The metadata version, which every change to a topic, queue, route or user raises, and the state that is stored elsewhere. */
    String state() {
        Admin admin = client.admin();
        List<Object> state = new ArrayList<>(
                List.of(admin.describeCluster().imageVersion(), client.groups().list()));
        for (TopicDescription topic : admin.listTopics()) {
            // A topic's description can lag behind an acknowledged record.
            for (int partition = 0; partition < topic.partitions().size(); partition++) {
                state.add(endOffset(new TopicPartition(topic.name(), partition)));
            }
            client.schedules()
                    .next(topic.name(), 10)
                    .next()
                    .forEach(record -> state.add(List.of(record.due(), record.paused(), record.lastFired())));
        }
        for (QueueDescription queue : client.queues().list()) {
            QueueDepth depth = client.queues().depth(queue.name());
            state.add(List.of(depth.cancelled(), depth.acknowledged(), depth.deadLetters()));
        }
        return state.toString();
    }

    private static Tool tool(String line) {
        return line.startsWith("gq ") ? Tool.GQ : Tool.GQ_ADMIN;
    }

    private static String[] arguments(String line, List<String> connection, Path folder) {
        String[] parts = line.split(" <<< ", 2);
        List<String> words = new ArrayList<>();
        WORD.matcher(parts[0]).results().skip(1).forEach(word -> words.add(word.group(word.group(1) == null ? 2 : 1)));
        if (parts.length == 2) {
            try {
                words.addAll(List.of(
                        "--file",
                        Files.writeString(Files.createTempFile(folder, "input", ""), parts[1] + "\n")
                                .toString()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        words.addAll(connection);
        return words.toArray(String[]::new);
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
