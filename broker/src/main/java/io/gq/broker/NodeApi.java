package io.gq.broker;

import io.gq.broker.admin.BrokerMaintenance;
import io.gq.broker.admin.BrokerOperations;
import io.gq.broker.admin.RateHistory;
import io.gq.broker.admin.TopicFlows;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.ListenerTls;
import io.gq.broker.config.SignInConfig;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.Connector;
import io.gq.broker.peer.ForwardingClient;
import io.gq.broker.peer.ForwardingEndpoint;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.schedules.CronCalendar;
import io.gq.broker.tls.Certificates;
import io.gq.console.HttpEnvironment;
import io.gq.console.HttpListener;
import io.gq.console.HttpSettings;
import io.gq.console.api.RestApi;
import io.gq.core.service.Address;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Backend;
import io.gq.partition.state.delay.TimedBatch;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Wires the REST API. Every broker serves forwarded calls, even if its own HTTP listener is off. Thread-safe. */
final class NodeApi implements AutoCloseable {

    private final HttpEnvironment env;
    private final ForwardingClient peers;
    private final ForwardingEndpoint endpoint;
    private final Backend backend;
    private final Backend dryRunBackend;
    private @Nullable RestApi api;

    NodeApi(BrokerRuntime runtime, NodeState state, DiskGuard disk, NodeServices node) {
        Executor workers = runtime.threads().api();
        env = new HttpEnvironment(
                runtime.node(),
                () -> state.images().image().clusterId(),
                node.real().security(),
                state.connections(),
                node.quotas().rates(),
                runtime.nanoClock(),
                runtime.random(),
                workers,
                runtime.threads().loops(),
                node.services().budgets().fetch());
        Connector connector = runtime.network().peers(workers);
        BrokerMetrics metrics = runtime.metrics();
        RateHistory history = new RateHistory(
                runtime.clock(),
                runtime.nanoClock(),
                () -> new RateHistory.Totals(
                        metrics.total("gq_produce_bytes"),
                        metrics.total("gq_produce_batches"),
                        metrics.total("gq_fetch_bytes"),
                        metrics.total("gq_queue_deliveries"),
                        metrics.total("gq_refused"),
                        state.hosted().storedBytesLately()));
        runtime.scheduler().every(RateHistory.TICK, history::tick);
        state.flows().add(() -> TopicFlows.read(state.images().image(), state.hosted()));
        // Reading thousands of partitions must not delay the scheduler's timers.
        runtime.scheduler().every(RateHistory.TICK, () -> {
            if (state.flows().due()) {
                workers.execute(state.flows()::tick);
            }
        });
        peers = new ForwardingClient(
                runtime.node(),
                state.images(),
                state::heardLately,
                () -> new PeerClients(state.peers(), runtime.nanoClock(), connector),
                runtime.config().server().callsPerConnectionMax());
        Function<OfferedServices, Backend> backends = offered -> new Backend(
                offered.services(),
                offered.security(),
                new BrokerOperations(
                        offered.security().authorizer(),
                        state.images(),
                        offered.hosted(),
                        offered.operators().replicas(),
                        history,
                        state.tenants(),
                        runtime.config().clusterName(),
                        runtime.clock().millis(),
                        disk::freeBytes,
                        () -> (long) (1000 * metrics.total("gq_scrub_last_round_timestamp_seconds"))),
                node.activity(),
                new BrokerMaintenance(
                        offered.security().authorizer(),
                        node.maintenance().inspection(),
                        offered.operators(),
                        runtime.threads().calls()),
                offered.config(),
                offered.exchanges(),
                metrics.frontDoor()::produceReceived,
                metrics.fetchBytes(),
                batch -> {
                    var unused =
                            TimedBatch.of(batch, OptionalLong.of(runtime.clock().millis()), new CronCalendar());
                },
                peers,
                workers,
                runtime.threads().rounds(),
                runtime.scheduler(),
                runtime.clock(),
                runtime.nanoClock(),
                runtime.random());
        backend = backends.apply(node.real());
        dryRunBackend = backends.apply(node.dryRun());
        endpoint = new ForwardingEndpoint(state.images(), caller -> api().cluster(caller), workers);
    }

    static HttpSettings.Access access(BrokerConfig config) {
        Listener listener = config.listener(Listener.HTTP);
        return switch (config.http().api()) {
            case AUTO -> {
                if (listener.bind().loopback() && !bypassesCertificates(config, listener)) {
                    yield HttpSettings.Access.WRITE;
                }
                yield listener.bind().loopback() || listener.tls().isPresent()
                        ? HttpSettings.Access.WRITE_IF_ENFORCED
                        : HttpSettings.Access.OFF;
            }
            case OFF -> HttpSettings.Access.OFF;
            case READ -> HttpSettings.Access.READ;
            case WRITE -> HttpSettings.Access.WRITE;
        };
    }

    static HttpSettings settings(BrokerConfig config, Certificates certificates) {
        Listener listener = config.listener(Listener.HTTP);
        List<String> hosts = new ArrayList<>(config.http().allowedHosts());
        hosts.add(listener.bind().host());
        hosts.add(listener.advertised().host());
        SignInConfig signIn = config.security().oidc().console();
        if (signIn.enabled()) {
            hosts.add(URI.create(signIn.redirectUrl()).getHost());
        }
        HttpSettings.Tls tls = certificates
                .of(listener)
                .map(files -> new HttpSettings.Tls(
                        files,
                        listener.tls().orElseThrow().clientAuth() != ListenerTls.ClientAuth.NONE,
                        requiresCertificate(listener)))
                .orElse(null);
        return new HttpSettings(
                new Address(listener.bind().host(), listener.bind().port()),
                tls,
                access(config),
                hosts,
                config.server().connectionsMax(),
                config.maxMessageSize().toIntExact());
    }

    /** Whether the HTTP listener accepts anonymous callers although no gRPC listener does. */
    private static boolean bypassesCertificates(BrokerConfig config, Listener http) {
        return !requiresCertificate(http) && config.grpcListeners().stream().allMatch(NodeApi::requiresCertificate);
    }

    private static boolean requiresCertificate(Listener listener) {
        return listener.tls()
                .filter(tls -> tls.clientAuth() == ListenerTls.ClientAuth.REQUIRED)
                .isPresent();
    }

    /** Created on first use, to keep it out of the startup time. */
    private synchronized RestApi api() {
        if (api == null) {
            api = RestApi.create(Gateway.of(backend), Gateway.forDryRuns(dryRunBackend));
        }
        return api;
    }

    ForwardingEndpoint endpoint() {
        return endpoint;
    }

    void serveOn(HttpListener listener) {
        listener.serve(() -> api().routes(), env);
    }

    @Override
    public void close() {
        peers.close();
    }
}
