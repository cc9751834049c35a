package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.config.Listener;
import io.gq.broker.config.LoggingSetup;
import io.gq.console.HttpSettings;
import io.gq.core.BrokerException;
import io.gq.core.Version;
import io.gq.core.io.NativeDirectory;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code gq dev}: one broker, alone, with settings for the machine of a developer. The options stand in the CLI's command of the same name
 * as well, for its help and completion.
 */
@Command(
        name = "dev",
        customSynopsis = "gq dev [--dir=DIR | --ephemeral] [--port-offset=N] [--set=KEY=VALUE]...",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        descriptionHeading = "%n",
        optionListHeading = "%nOptions:%n",
        footerHeading = "%nExamples:%n",
        footer = "  gq dev --ephemeral",
        description = {"Run a single broker for development.", "The broker runs until you press Ctrl-C."})
final class DevCommand implements Callable<Integer> {

    static final int GRPC_PORT = 9092;

    private static final int KAFKA_PORT = 19092;
    private static final int AMQP_PORT = 5672;
    private static final int PORT_MAX = 65_535;
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int OK = 0;
    private static final int ERROR = 1;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for the data and the log file. Default: gq-data.")
    private Path dir = Path.of("gq-data");

    @Option(names = "--ephemeral", description = "Use a temporary directory and delete it on exit.")
    private boolean ephemeral;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            description = "Add N to every port, including 9092 (clients), 19092 (Kafka), 5672 (AMQP) and 8081 (HTTP).")
    private int portOffset;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Override a broker setting; see configs/broker.yaml. May be repeated.")
    private List<String> set = new ArrayList<>();

    private final PrintStream out = System.out;
    private final PrintStream err = System.err;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path home = ephemeral ? Files.createTempDirectory("gq-dev-") : dir;
        NativeDirectory.select(List.of(home));
        new Thread(DevCommand::loadGrpc, "gq-load").start();
        try {
            return run(home);
        } catch (BrokerException e) {
            err.println("gq dev: " + e.getMessage() + "\nhint: " + hint(e));
            if (ephemeral) {
                delete(home);
            }
            return ERROR;
        }
    }

    /** Most of a start is reading classes: those of gRPC are read while the disk and Raft are opened. */
    private static void loadGrpc() {
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ProtoReflectionServiceV1.newInstance())
                .build()
                .shutdownNow();
    }

    private int run(Path home) throws InterruptedException {
        ConfigLoader.Loaded loaded = LoneBroker.load(home, port(GRPC_PORT), settings(), System.getenv());
        BrokerConfig config = loaded.config();
        loaded.warnings().forEach(err::println);
        LoggingSetup.apply(config);
        Broker broker = new Broker(config);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(broker, home), "gq-stop"));
        broker.start();
        while (!broker.awaitReady(PATIENCE)) {
            err.println("gq dev: not ready yet; see " + LoneBroker.log(home));
        }
        greet(broker, config, home);
        broker.awaitEnd();
        return OK;
    }

    private List<String> settings() {
        List<String> settings = new ArrayList<>(List.of(
                "listeners.raft.bind=127.0.0.1:" + port(8001),
                "listeners.raft_replicated.bind=127.0.0.1:" + port(8201),
                "listeners.controller.bind=127.0.0.1:" + port(8101),
                "listeners.http.bind=127.0.0.1:" + port(8081)));
        if (port(KAFKA_PORT) <= PORT_MAX) { // otherwise any free port
            settings.add("listeners.kafka.bind=127.0.0.1:" + port(KAFKA_PORT));
        }
        settings.add("listeners.amqp.api=amqp");
        settings.add("listeners.amqp.bind=127.0.0.1:" + (isFree(port(AMQP_PORT)) ? port(AMQP_PORT) : 0));
        settings.addAll(set);
        return settings;
    }

    /** RabbitMQ often runs on the same machine, which must not keep the broker from starting. */
    private static boolean isFree(int port) {
        try (ServerSocket unused = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private int port(int usual) {
        return usual + portOffset;
    }

    private void greet(Broker broker, BrokerConfig config, Path home) {
        String bootstrap = config.listener(Listener.GRPC).advertised().toString();
        out.println("gq " + Version.NUMBER + " is ready; Ctrl-C stops it"
                + (ephemeral ? " and deletes its data" : " and keeps its data in " + home));
        out.println("  clients  " + bootstrap);
        out.println("  kafka    " + broker.advertised(Listener.KAFKA));
        out.println("  amqp     " + broker.advertised(Listener.AMQP));
        if (config.http().enabled()) {
            Listener http = config.listener(Listener.HTTP);
            String url = (http.tls().isPresent() ? "https://" : "http://") + http.advertised();
            if (NodeApi.access(config) != HttpSettings.Access.OFF) {
                out.println("  console  " + url + "/console/");
            }
            out.println("  metrics  " + url + config.http().metricsPath());
        }
        out.println("  log      " + LoneBroker.log(home));
        if (!bootstrap.equals("127.0.0.1:" + GRPC_PORT)) {
            out.println("export GQ_BOOTSTRAP=" + bootstrap);
        }
    }

    private static String hint(BrokerException e) {
        return switch (e.code()) {
            case ADDRESS_IN_USE -> "stop the process that uses the port, or use --port-offset 1000";
            case DATA_DIR_IN_USE -> "stop the other broker, or use another --dir";
            default -> e.code().hint();
        };
    }

    private void stop(Broker broker, Path home) {
        broker.close();
        if (ephemeral) {
            delete(home);
        }
    }

    /** After a failed start, the shutdown hook calls it a second time. */
    private static void delete(Path home) {
        if (!Files.exists(home)) {
            return;
        }
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
