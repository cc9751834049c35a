package io.gq.chaos;

import io.gq.chaos.workload.LoadUser;
import io.gq.chaos.workload.ResourceWatch;
import io.gq.it.cluster.BrokerPorts;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SecureCluster;
import io.gq.it.load.Pace;
import io.gq.testing.CpuLimit;
import io.gq.testing.Ports;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The brokers, and what the machine allows to stand between them and the rest of it: a network of their own, a file system each, a
 * library each. Takes everything away again on {@link #close}, which also happens when the virtual machine ends.
 */
final class Testbed implements AutoCloseable {

    /** The standard workloads leave processor time to those of the options. */
    private static final int SIDE_STRETCH_WITH_OPTIONS = 5;

    /** A backlog in a saturated cluster would look like a leak. */
    private static final int STRETCH_IN_SOAK = 5;

    private static final String DATA_KEPT = "gq.it.keep";

    private final Path dir;
    private final ClusterFixture cluster;
    private final int nodes;
    private final @Nullable SecureCluster secure;
    private final @Nullable NamespaceNetwork network;
    private final List<LoopDisk> disks;
    private final List<Shim> shims;
    private final @Nullable Path poweroff;
    private final Map<Need, String> missing;
    private final Pace pace;
    private final Thread lastResort = new Thread(this::takeAway);
    private boolean closed;

    private Testbed(Builder parts, ClusterFixture cluster) {
        this.pace = parts.pace;
        this.dir = parts.dir;
        this.cluster = cluster;
        this.nodes = parts.plan.brokers();
        this.secure = parts.secure;
        this.network = parts.network;
        this.disks = List.copyOf(parts.disks);
        this.shims = List.copyOf(parts.shims);
        this.poweroff = parts.poweroff;
        this.missing = new EnumMap<>(parts.missing);
        Runtime.getRuntime().addShutdownHook(lastResort);
    }

    /** Creates everything in the plan's directory, whose contents it deletes first, and starts no broker. */
    static Testbed make(ChaosPlan plan) {
        Builder parts = new Builder(plan);
        try {
            return parts.build(plan.portOffset(), plan.loopback());
        } catch (RuntimeException | Error e) {
            parts.takeAway();
            throw e;
        }
    }

    /** The parts while they are being made: what cannot be made is noted, and the rest goes on. */
    private static final class Builder {
        private final ChaosPlan plan;
        private final Path dir;
        private final Pace pace;
        private @Nullable SecureCluster secure;
        private @Nullable NamespaceNetwork network;
        private @Nullable Path poweroff;
        private final List<LoopDisk> disks = new ArrayList<>();
        private final List<Shim> shims = new ArrayList<>();
        private final Map<Need, String> missing = new EnumMap<>(Need.class);

        Builder(ChaosPlan plan) {
            this.plan = plan;
            this.dir = plan.dir().toAbsolutePath();
            this.pace = new Pace(
                    plan.sparing(),
                    plan.has(RunOption.RESOURCES) ? STRETCH_IN_SOAK : 1,
                    plan.options().isEmpty() ? 1 : SIDE_STRETCH_WITH_OPTIONS);
        }

        Testbed build(int portOffset, boolean loopback) {
            LoopDisk.removeLeftovers(dir);
            WorkDirectory.empty(dir);
            if (loopback) {
                missing.put(Need.NETWORK, "no network namespaces: this run uses loopback");
            } else {
                attempt(Need.NETWORK, "no network namespaces", () -> network = NamespaceNetwork.make(plan.brokers()));
            }
            attempt(Need.DISK, "no file systems in files", this::makeDisks);
            attempt(Need.SHIM, "no library between broker and system", this::makeShims);
            attempt(Need.CPU, "no control groups", () -> new CpuLimit(0, 1).close());
            attempt(Need.POWER, "no way to stop a file system", () -> poweroff = NativeTools.poweroff(dir));
            if (disks.isEmpty()) {
                missing.put(Need.POWER, String.valueOf(missing.get(Need.DISK)));
            }
            return new Testbed(this, cluster(portOffset));
        }

        private void attempt(Need need, String without, Runnable make) {
            try {
                make.run();
            } catch (HostCommandException | UncheckedIOException e) {
                missing.put(need, without + ": " + e.getMessage());
            }
        }

        private void makeDisks() {
            try {
                for (int node = 1; node <= plan.brokers(); node++) {
                    disks.add(LoopDisk.make(dir.resolve("disk-" + node + ".img"), dir.resolve("disk-" + node)));
                }
            } catch (HostCommandException e) {
                disks.forEach(LoopDisk::close);
                disks.clear();
                throw e;
            }
        }

        private void makeShims() {
            Path library = NativeTools.shim(dir);
            for (int node = 1; node <= plan.brokers(); node++) {
                shims.add(new Shim(library, dir.resolve("control-" + node)));
            }
        }

        private ClusterFixture cluster(int portOffset) {
            NamespaceNetwork own = network;
            ClusterFixture.Builder builder = ClusterFixture.named("chaos")
                    .profile(Profile.SHIPPED)
                    .dir(dir.resolve("cluster"))
                    .nodes(plan.brokers());
            builder.set("balance.delay", "2s")
                    .set("storage.disk_check_interval", "100ms")
                    .set("storage.cleanup_interval", "1s")
                    .set("groups.shards", "4"); // each is one group more to be opened at every start
            if (own == null) {
                builder.ports(node -> ports(portOffset, node));
            } else {
                // nobody from outside reaches these addresses
                builder.hosts(own::address).ports(node -> ports(0, node)).set("insecure", "true");
            }
            if (plan.has(RunOption.CHECKPOINTS)) {
                ControllerCheckpoints.configure(builder);
            }
            if (plan.has(RunOption.FOUR_LOOPS)) {
                builder.set("server.event_loops", "4");
            }
            if (plan.has(RunOption.TIERED)) {
                TieredStore.configure(builder, plan);
            }
            if (plan.has(RunOption.SHORT_LIVED)) {
                builder.set("http.api", "write"); // it is off by default in a network namespace
            }
            secure = plan.has(RunOption.SECURE) ? LoadUser.secure(builder) : null;
            ClusterFixture cluster = secure == null ? builder.build() : secure.cluster();
            for (FixtureBroker broker : cluster.brokers()) {
                int index = broker.node() - 1;
                List<String> launcher = new ArrayList<>();
                if (own != null) {
                    launcher.addAll(own.launcher(broker.node()));
                }
                if (!shims.isEmpty()) {
                    launcher.addAll(shims.get(index).launcher());
                }
                broker.launcher(launcher);
                if (plan.has(RunOption.RESOURCES)) {
                    ResourceWatch.configure(broker);
                }
                broker.listenForKafka(broker.ports().grpc() + 10_000);
                if (plan.has(RunOption.AMQP)) {
                    broker.listenForAmqp(Ports.free());
                }
                if (secure != null) {
                    secure.useTls(broker, "kafka");
                    broker.set("listeners.kafka.tls.client_auth", "none");
                }
                if (!disks.isEmpty()) {
                    broker.set(
                            "data_dir",
                            disks.get(index).mountPoint().resolve("data").toString());
                }
            }
            return cluster;
        }

        private static BrokerPorts ports(int offset, int node) {
            return new BrokerPorts(
                    9091 + node + offset,
                    8000 + node + offset,
                    8200 + node + offset,
                    8100 + node + offset,
                    8080 + node + offset);
        }

        void takeAway() {
            disks.forEach(LoopDisk::close);
            if (network != null) {
                network.close();
            }
        }
    }

    Path dir() {
        return dir;
    }

    ClusterFixture cluster() {
        return cluster;
    }

    /** Counts the original brokers. */
    int nodes() {
        return nodes;
    }

    /** Is present if the cluster enforces security. */
    Optional<SecureCluster> secure() {
        return Optional.ofNullable(secure);
    }

    /** Starts the brokers, and returns when the workloads can connect. */
    void start() {
        cluster.startAll();
        if (secure != null) {
            secure.awaitPropagation();
            LoadUser.create(secure);
        }
    }

    /** Of the load on the cluster. */
    Pace pace() {
        return pace;
    }

    FixtureBroker broker(int node) {
        return cluster.node(node);
    }

    /** Creates a further broker, without a network or disk of its own, and does not start it. */
    FixtureBroker addBroker() {
        FixtureBroker added = cluster.add();
        added.listenForKafka(added.ports().grpc() + 10_000);
        return added;
    }

    /** Why a kind of fault cannot be injected here; empty where it can. */
    Optional<String> unavailable(FaultKind kind) {
        return kind.need().map(missing::get);
    }

    /** Each thing that could not be made, and why. */
    Map<Need, String> missing() {
        return new EnumMap<>(missing);
    }

    /** @throws IllegalStateException where there is none */
    NamespaceNetwork network() {
        if (network == null) {
            throw new IllegalStateException(String.valueOf(missing.get(Need.NETWORK)));
        }
        return network;
    }

    LoopDisk disk(int node) {
        return disks.get(node - 1);
    }

    Shim shim(int node) {
        return shims.get(node - 1);
    }

    /** Of all brokers; none where they could not be made. */
    List<Shim> shims() {
        return shims;
    }

    /** The negative control: what is there is safe, what brokers sync from now on is not. */
    void stopSyncing() {
        disks.forEach(disk -> HostCommand.run("sync", "-f", disk.mountPoint().toString()));
        shims.forEach(shim -> shim.skipSyncs(true));
    }

    boolean canLosePower() {
        return !missing.containsKey(Need.POWER);
    }

    /** The machines of these nodes lose power at one moment. Their disks can be mounted again: {@link #powerOn}. */
    void powerOff(List<Integer> nodes) {
        List<String> command = new ArrayList<>(List.of(String.valueOf(poweroff)));
        nodes.forEach(node -> command.add(disk(node).mountPoint().toString()));
        HostCommand.run(command.toArray(String[]::new));
        List<FixtureBroker> running =
                nodes.stream().map(cluster::node).filter(FixtureBroker::alive).toList();
        running.forEach(FixtureBroker::killNow);
        running.forEach(FixtureBroker::awaitExit);
    }

    /** Mounts the disks and starts the brokers. */
    void powerOn(List<Integer> nodes) {
        nodes.forEach(node -> disk(node).remount());
        nodes.forEach(node -> broker(node).start());
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(lastResort);
        } catch (IllegalStateException e) {
            return; // the virtual machine ends already, and does it
        }
        takeAway();
    }

    /** Keeps the files where {@link #keepData} was called. */
    private synchronized void takeAway() {
        if (closed) {
            return;
        }
        closed = true;
        disks.forEach(disk -> {
            try {
                disk.thaw(); // a process that waits for a frozen disk cannot be ended
            } catch (HostCommandException e) {
                System.err.println(e.getMessage());
            }
        });
        secure().ifPresentOrElse(SecureCluster::close, cluster::close);
        disks.forEach(LoopDisk::close);
        if (network != null) {
            network.close();
        }
        if (!Boolean.getBoolean(DATA_KEPT)) {
            for (int node = 1; node <= nodes; node++) {
                DataFiles.deleteTree(dir.resolve("disk-" + node));
                dir.resolve("disk-" + node + ".img").toFile().delete();
            }
        }
    }

    /** What the brokers stored stays in the directory, to be looked at. */
    static void keepData() {
        System.setProperty(DATA_KEPT, "true");
    }
}
