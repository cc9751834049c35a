package io.gq.it.cluster;

import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.gq.broker.Broker;
import io.gq.broker.MovableBroker;
import io.gq.client.ClientTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One broker of a {@link ClusterFixture}, with its own directory: {@code data/} and the output of every run in {@code out.log}. The methods
 * that send signals or configure its JVM need a {@link Profile} with processes. Used by one thread.
 */
public final class FixtureBroker implements AutoCloseable {

    static final Duration POLL = Duration.ofMillis(25);

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(45);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    private final int node;
    private final boolean embedded;
    private final String host;
    private final Path home;
    private final BrokerPorts ports;
    private final Map<String, String> settings;

    private final Map<String, String> properties = new TreeMap<>();
    private final List<String> options = new ArrayList<>();
    private List<String> launcher = List.of();
    private Duration clockOffset = Duration.ZERO;
    private volatile long testOutputBytes = Long.MAX_VALUE;

    private final AtomicInteger starts = new AtomicInteger();
    private @Nullable ClientTls peerTls;
    private boolean retired;
    private volatile @Nullable BrokerRun run;

    /** @param host a loopback name or address, IPv6 in brackets */
    FixtureBroker(int node, Profile profile, String host, Path home, BrokerPorts ports, Map<String, String> settings) {
        this.node = node;
        this.embedded = profile == Profile.EMBEDDED;
        this.host = host;
        this.home = home;
        this.ports = ports;
        this.settings = new TreeMap<>(settings);
    }

    public int node() {
        return node;
    }

    public BrokerPorts ports() {
        return ports;
    }

    public String address() {
        return host + ":" + ports.grpc();
    }

    /** Opens a connection with a broker's rights. Any thread may call it. */
    public RawClient connect() {
        return peerTls == null ? new RawClient(address()) : new RawClient(address(), peerTls);
    }

    void connectWith(ClientTls tls) {
        peerTls = tls;
    }

    /** Counts the starts so far. If it is the same before and after some calls, one process has responded to all. Any thread may call it. */
    public int starts() {
        return starts.get();
    }

    /** Adds a Kafka listener, from the next start on. */
    public void listenForKafka(int port) {
        set("listeners.kafka.api", "kafka");
        set("listeners.kafka.bind", host + ":" + port);
    }

    public void listenForAmqp(int port) {
        set("listeners.amqp.api", "amqp");
        set("listeners.amqp.bind", host + ":" + port);
    }

    public int amqpPort() {
        String address = Objects.requireNonNull(settings.get("listeners.amqp.bind"), "the broker has no AMQP listener");
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    public String kafkaAddress() {
        return Objects.requireNonNull(settings.get("listeners.kafka.bind"), "the broker has no Kafka listener");
    }

    public Path dataDir() {
        return Path.of(settings.getOrDefault("data_dir", home.resolve("data").toString()));
    }

    public Path outputFile() {
        return home.resolve("out.log");
    }

    /** Holds for the next start. */
    public void set(String key, String value) {
        settings.put(key, value);
    }

    /** A system property of the process, for the next start. */
    public void property(String key, String value) {
        properties.put(key, value);
    }

    /** An option of the JVM itself, from the next start on. */
    public void jvmOption(String option) {
        options.add(option);
    }

    /** Words before {@code java} that change what the process sees (its network, its libraries) and then become it, for the next start. */
    public void launcher(List<String> words) {
        launcher = List.copyOf(words);
    }

    /** The next start takes place on a machine that was booted under this id: another one than before means that it went down. */
    public void bootAs(String id) {
        Path file = home.resolve("boot_id");
        try {
            Files.createDirectories(home);
            Files.writeString(file, id + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        property("gq.boot_id_file", file.toString());
    }

    /** From the next start on, the broker's clock runs as if it were this time now. It needs {@link Profile#EMBEDDED}. */
    public void setClock(Instant now) {
        if (!embedded) {
            throw needsThisJvm();
        }
        clockOffset = Duration.between(Instant.now(), now);
    }

    /** Starts the broker and returns at once. */
    public synchronized void start() {
        if (retired) {
            throw new IllegalStateException("Broker " + node + " cannot start, because this JVM is exiting.");
        }
        if (alive()) {
            throw new IllegalStateException("broker " + node + " runs already");
        }
        try {
            Files.createDirectories(home);
            starts.incrementAndGet();
            run = embedded ? startEmbedded() : new ProcessRun(launcher, jvmOptions(), allSettings(), outputFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerRun startEmbedded() {
        if (!launcher.isEmpty() || !jvmOptions().isEmpty()) {
            throw needsProcess();
        }
        return new EmbeddedRun(allSettings(), clockOffset, outputFile());
    }

    private List<String> jvmOptions() {
        List<String> all = new ArrayList<>(options);
        properties.forEach((key, value) -> all.add("-D" + key + "=" + value));
        return all;
    }

    private List<String> allSettings() {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("node_id", Integer.toString(node));
        all.putIfAbsent("data_dir", dataDir().toString());
        all.put("listeners.grpc.bind", host + ":" + ports.grpc());
        all.put("listeners.raft.bind", host + ":" + ports.raft());
        all.put("listeners.raft_replicated.bind", host + ":" + ports.replicated());
        all.put("listeners.controller.bind", host + ":" + ports.controller());
        all.put("listeners.http.bind", host + ":" + ports.http());
        return all.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    public boolean alive() {
        BrokerRun last = run;
        return last != null && last.alive();
    }

    public long pid() {
        return process().pid();
    }

    /** The number of live objects of each class in a broker's process. */
    public Map<String, Long> liveObjects() {
        return histogram(1);
    }

    /** The size of a broker's heap after a full collection. */
    public long liveBytes() {
        return histogram(2).values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<String, Long> histogram(int column) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (BufferedReader histogram = new ProcessBuilder(jcmd, Long.toString(pid()), "GC.class_histogram")
                .start()
                .inputReader(StandardCharsets.UTF_8)) {
            Map<String, Long> counts = histogram
                    .lines()
                    .map(line -> line.strip().split(" +"))
                    .filter(fields -> fields.length > 3 && fields[0].endsWith(":"))
                    .collect(
                            Collectors.toMap(fields -> fields[3], fields -> Long.parseLong(fields[column]), Long::sum));
            if (counts.isEmpty()) {
                throw new IllegalStateException("jcmd printed no histogram of broker " + node());
            }
            return counts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** SIGKILL; returns when the process is gone. */
    public void kill() {
        killNow();
        awaitExit();
    }

    /** SIGKILL, without waiting: for several processes at one moment. */
    public void killNow() {
        process().destroy();
    }

    /** SIGTERM; returns the exit code when the process has ended. */
    public int terminate() {
        process().requestStop();
        return awaitExit();
    }

    /** SIGSTOP: the process stands still, its connections stay open. */
    public void pause() {
        process().signal("STOP");
    }

    /** SIGCONT. */
    public void resume() {
        process().signal("CONT");
    }

    /** Moves this broker's clock in one leap, which a restart keeps. Several brokers need {@link ClusterFixture#advance} to stay in contact. */
    public void advance(Duration by) {
        advance(List.of(this), by);
    }

    static void advance(List<FixtureBroker> brokers, Duration by) {
        MovableBroker.advance(brokers.stream().map(FixtureBroker::movable).toList(), by);
        brokers.forEach(broker -> broker.clockOffset = broker.clockOffset.plus(by));
    }

    /** Returns the running broker itself, for tests of what no listener offers. It needs {@link Profile#EMBEDDED}. */
    public Broker internals() {
        return movable().broker();
    }

    /** Waits for a broker that ends by itself, and returns its exit code. */
    public int awaitExit() {
        BrokerRun last = started();
        return last.awaitExit(EXIT_TIMEOUT).orElseGet(() -> {
            last.destroy();
            return fail("broker %d did not end within %s:%n%s", node, EXIT_TIMEOUT, outputTail(80));
        });
    }

    /** Waits until {@code /health/ready} says yes. */
    public void awaitReady() {
        try {
            await("broker " + node + " ready")
                    .atMost(READY_TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL)
                    .until(() -> {
                        if (!alive()) {
                            fail("broker %d ended with %d:%n%s", node, awaitExit(), outputTail(80));
                        }
                        return ready();
                    });
        } catch (ConditionTimeoutException e) {
            String says = get("/health/ready").map(HttpResponse::body).orElse("nothing");
            throw new AssertionError(
                    "broker %d not ready within %s, it says: %s%n%s"
                            .formatted(node, READY_TIMEOUT, says, outputTail(40)),
                    e);
        }
    }

    /** Whether the broker is ready and all of its partitions have a leader. */
    public boolean ready() {
        return get("/health/ready")
                .filter(answer -> answer.statusCode() == 200 && !answer.body().contains("\"degraded\""))
                .isPresent();
    }

    /** Waits until {@code /health/live} answers, whatever it says. */
    public void awaitListening() {
        await("broker " + node + " listens")
                .atMost(READY_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .until(() -> {
                    if (!alive()) {
                        fail("broker %d ended with %d:%n%s", node, awaitExit(), outputTail(80));
                    }
                    return get("/health/live").isPresent();
                });
    }

    public URI uri(String path) {
        return URI.create("http://" + host + ":" + ports.http() + path);
    }

    /** Empty where nobody answers. */
    public Optional<HttpResponse<String>> get(String path) {
        try {
            HttpRequest request = HttpRequest.newBuilder(uri(path))
                    .timeout(Duration.ofSeconds(5))
                    .build();
            return Optional.of(HTTP.send(request, HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The page of metrics of a running broker. A busy machine can delay an answer beyond the limit of {@link #get}. */
    public String metrics() {
        return await("the metrics of broker " + node)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/metrics"), Optional::isPresent)
                .orElseThrow()
                .body();
    }

    /** The value of the first sample whose line begins with {@code sample}; empty where there is none. */
    public Optional<Double> metric(String sample) {
        return get("/metrics")
                .flatMap(answer -> answer.body()
                        .lines()
                        .filter(line -> line.startsWith(sample))
                        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                        .findFirst());
    }

    /** Everything written by all runs so far. */
    public String output() {
        try {
            return Files.exists(outputFile()) ? Files.readString(outputFile(), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the broker logs from now on is caused by the fixture's own cleanup. */
    void markEndOfTest() {
        testOutputBytes = Math.min(testOutputBytes, outputFile().toFile().length());
    }

    String outputOfTest() throws IOException {
        byte[] all = Files.readAllBytes(outputFile());
        return new String(all, 0, (int) Math.min(all.length, testOutputBytes), StandardCharsets.UTF_8);
    }

    public String outputTail(int lines) {
        List<String> all = output().lines().toList();
        return "--- broker " + node + " (" + outputFile() + ")\n"
                + String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    /** Deletes the data directory of a stopped broker. */
    public void wipe() {
        if (alive()) {
            throw new IllegalStateException("broker " + node + " runs (expected: stopped)");
        }
        DataFiles.deleteTree(dataDir());
    }

    private BrokerRun started() {
        BrokerRun last = run;
        if (last == null) {
            throw new IllegalStateException("broker " + node + " was never started");
        }
        return last;
    }

    private ProcessRun process() {
        if (!(started() instanceof ProcessRun process)) {
            throw needsProcess();
        }
        return process;
    }

    private MovableBroker movable() {
        if (!(started() instanceof EmbeddedRun inThisJvm)) {
            throw needsThisJvm();
        }
        return inThisJvm.broker();
    }

    private IllegalStateException needsThisJvm() {
        return new IllegalStateException("Broker " + node + " is a process. Use Profile.EMBEDDED.");
    }

    private IllegalStateException needsProcess() {
        return new IllegalStateException(
                "Broker " + node + " runs in the test's JVM. Use Profile.PROCESSES or Profile.SHIPPED.");
    }

    /** Ends the broker for good. Other threads keep running during a shutdown hook, and a broker that they started would be orphaned. */
    synchronized void retire() {
        retired = true;
        close();
    }

    /** Starts what {@link #close} waits for. */
    void destroy() {
        if (alive()) {
            started().destroy();
        }
    }

    /** Kills a process, or stops a broker in this JVM gracefully. It can be started again. */
    @Override
    public void close() {
        if (alive()) {
            destroy();
            awaitExit();
        }
    }
}
