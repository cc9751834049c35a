package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.EmbeddedBroker;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.Consumer;
import io.gq.client.queue.QueueDepth;
import io.gq.client.queue.QueueDescription;
import io.gq.core.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A broker in this process, and command lines that its superuser runs. */
final class LocalBroker implements AutoCloseable {

    static final String PASSWORD = "open sesame";

    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final Path folder;
    private final EmbeddedBroker broker;
    private final Path password;
    private final GqClient client;
    private final Consumer reader;

    LocalBroker(Path folder, String... settings) throws IOException, InterruptedException {
        this.folder = folder;
        password = Files.writeString(folder.resolve("admin.password"), PASSWORD + "\n");
        broker = EmbeddedBroker.start(
                folder.resolve("broker"),
                Stream.concat(Stream.of("groups.shards=1", "storage.disk_reserve_bytes=16MB"), Stream.of(settings))
                        .toList());
        Tool.Run created = anonymous("gq-admin create-user admin --superuser --password-file " + password);
        assertThat(created.exit()).as(created.err()).isZero();
        client = GqClient.builder().bootstrap(broker.bootstrap()).build();
        reader = client.consumer().build();
    }

    private long endOffset(TopicPartition partition) {
        return reader.endOffsets(List.of(partition)).get(partition);
    }

    String kafkaBootstrap() {
        return broker.kafkaBootstrap();
    }

    GqClient client() {
        return client;
    }

    List<String> connection() {
        return List.of(
                "--bootstrap",
                broker.bootstrap(),
                "--login-user",
                "admin",
                "--login-password-file",
                password.toString());
    }

    /** Single quotes group words, and the text after {@code <<<} is the input file. */
    Tool.Run run(String line) {
        return run(line, connection(), folder);
    }

    /** Runs a line against any cluster, and keeps its input file in the folder. */
    static Tool.Run run(String line, List<String> connection, Path folder) {
        return tool(line).run(arguments(line, connection, folder));
    }

    Tool.Run anonymous(String line) {
        return run(line, connection().subList(0, 2), folder);
    }

    Tool.Run answering(String typed, String line) {
        return tool(line).answering(typed + "\n", arguments(line, connection(), folder));
    }

    Tool.Run confirmingAfter(Runnable meanwhile, String line) {
        return tool(line).confirmingAfter(meanwhile, arguments(line, connection(), folder));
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
        broker.close();
    }
}
