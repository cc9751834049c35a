package io.gq.bench.compare;

import com.rabbitmq.client.Address;
import io.gq.bench.load.Driver;
import io.gq.bench.load.GqDriver;
import io.gq.cli.drill.DrillTarget;
import io.gq.cli.drill.GqTarget;
import io.gq.client.GqClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** gq, by its own scripts. */
final class GqCluster implements Cluster, QueueServers {

    private static final int NODES = COUNT;
    private static final int GRPC_BASE = 9091;
    private static final int KAFKA_BASE = 19091;
    private static final int AMQP_BASE = 5671;
    private static final int HTTP_BASE = 8080;

    private final Path home;
    private final Path directory;
    private final int portOffset;
    private final String heap;

    /** @param home of the project */
    GqCluster(Path home, Path directory, int portOffset, String heap) {
        this.home = home;
        this.directory = directory;
        this.portOffset = portOffset;
        this.heap = heap;
    }

    @Override
    public String name() {
        return "gq";
    }

    @Override
    public String durability() {
        return "fsynced by a majority before every acknowledgement (rows named replicated: page cache of a majority)";
    }

    @Override
    public void start() {
        run(Map.of(), "start-cluster.sh", startOptions("--clean"));
    }

    /** Starts broker n in the n-th rack. Leaders redirect consumers to a follower as soon as it is in sync. */
    void startInRacks(List<String> racks) {
        run(
                Map.of("GQ_FETCH_FOLLOWER_WARMUP", "0s"),
                "start-cluster.sh",
                startOptions("--clean", "--racks", String.join(",", racks)));
    }

    /** The peers run in this process's session. In sessions of their own, gq's brokers would be scheduled differently. */
    private List<String> startOptions(String... others) {
        List<String> options = new ArrayList<>(List.of(
                "--nodes", String.valueOf(NODES), "--port-offset", String.valueOf(portOffset), "--same-session"));
        options.addAll(List.of(others));
        return options;
    }

    /** The cluster that runs, for a drill. */
    DrillTarget target() {
        // as the scripts get it from run()
        List<String> start = new ArrayList<>(List.of(
                "env", "GQ_HEAP=" + heap, "JAVA_HOME=" + System.getProperty("java.home"), script("start-cluster.sh")));
        start.addAll(startOptions("--dir", directory.toString()));
        return new GqTarget(() -> GqClient.builder().bootstrap(bootstrap()).build(), directory, start);
    }

    @Override
    public List<Long> pids() {
        List<Long> pids = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            Path file = directory.resolve("run/broker" + node + ".pid");
            try {
                pids.add(Long.valueOf(Files.readString(file).split(" ", 2)[0]));
            } catch (IOException e) {
                throw new CompareFailure(file + ": " + e.getMessage() + " (expected: written by start-cluster.sh)", e);
            }
        }
        return pids;
    }

    @Override
    public Driver connect() {
        return new GqDriver(bootstrap());
    }

    @Override
    public Driver connectKafka() {
        return new KafkaDriver(kafkaBootstrap());
    }

    @Override
    public String confirmed() {
        return "synced by a majority";
    }

    @Override
    public QueueClient connectQueues() {
        return new GqQueues(bootstrap());
    }

    String bootstrap() {
        return addresses(GRPC_BASE);
    }

    URI metrics(int node) {
        return http(node, "/metrics");
    }

    URI http(int node, String path) {
        return URI.create("http://127.0.0.1:" + (HTTP_BASE + node + portOffset) + path);
    }

    String kafkaBootstrap() {
        return addresses(KAFKA_BASE);
    }

    /** In the order of the brokers' numbers. */
    List<Address> amqpAddresses() {
        return List.of(Address.parseAddresses(addresses(AMQP_BASE)));
    }

    private String addresses(int portBase) {
        return IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> "127.0.0.1:" + (portBase + node + portOffset))
                .collect(Collectors.joining(","));
    }

    @Override
    public void stop() {
        run(Map.of(), "stop-cluster.sh", List.of());
        for (int node = 1; node <= NODES; node++) {
            Commands.deleteTree(directory.resolve("broker" + node));
        }
    }

    private void run(Map<String, String> environment, String script, List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(script(script));
        command.addAll(List.of("--dir", directory.toString()));
        command.addAll(options);
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().putAll(environment);
        process.environment().put("GQ_HEAP", heap);
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Commands.run(process, directory.resolve("logs").resolve(script + ".log"));
    }

    private String script(String name) {
        return home.resolve("scripts").resolve(name).toString();
    }
}
