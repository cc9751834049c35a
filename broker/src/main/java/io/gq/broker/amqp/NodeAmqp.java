package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.AmqpService;
import io.gq.amqp.service.Strand;
import io.gq.amqp.service.VirtualHost;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.queues.NodeQueues;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.service.DryRun;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.TopicService;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.AmqpPeerGrpc;
import io.gq.proto.v1.AmqpRequest;
import io.gq.proto.v1.AmqpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a broker's part in AMQP. Every broker hosts queues, even without a listener. It starts no timer until the cluster uses AMQP.
 * Thread-safe.
 */
public final class NodeAmqp implements AmqpService {

    public static final String LINK = AmqpPeerGrpc.getLinkMethod().getFullMethodName();

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SLOW_TICK = Duration.ofSeconds(1);

    private final FeatureContext node;
    private final AmqpContext context;
    private final ClientSession.Shared shared;
    private final Map<Long, ClientSession> sessions = new ConcurrentHashMap<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private @Nullable PeerClients clients; // guarded by this

    /** The services must check no permissions. */
    public NodeAmqp(
            FeatureContext node,
            NodeQueues queues,
            TopicService topics,
            ProduceService produce,
            ProducerIdService producerIds) {
        this.node = node;
        BrokerRuntime runtime = node.runtime();
        NodeState state = node.state();
        context = new AmqpContext(
                runtime.node(),
                state.images(),
                state.leaders(),
                state::heardLately,
                state::stopping,
                queues.unchecked(),
                topics,
                produce,
                producerIds,
                runtime.scheduler(),
                runtime.threads().rounds(),
                runtime.threads().api(),
                state.clock(),
                runtime.nanoClock(),
                runtime.random(),
                runtime.config().maxMessageSize().toIntExact());
        QueueClient client = new QueueClient(context, this::transport);
        Publisher publisher = new Publisher(context, client);
        DeadLetterExchange deadLetters = new DeadLetterExchange(context, publisher);
        TopologyChanges changes = new TopologyChanges(context, client, node.proposals(), node.changes());
        shared = new ClientSession.Shared(
                context,
                client,
                publisher,
                changes,
                new QueueHost(context, deadLetters, changes::deleteQueue, this::start),
                new ControllerContact(
                        context, node.changes(), runtime.config().cluster().brokerSessionTimeout()),
                node.permissions().authorizer(),
                runtime.audit());
        queues.discardTo(deadLetters);
        state.images().onEveryImage(this::onImage);
    }

    public Wired<ExchangeService> wire() {
        return Wired.of(
                admin(
                        node,
                        shared.changes()::awaitEverywhere,
                        queue -> shared.client()
                                .attempt(queue, QueueClient.request(queue).setCount(false))),
                admin(node.dryRun(), () -> failedFuture(DryRun.passed()), queue -> failedFuture(DryRun.passed())),
                ExchangesEndpoint::new,
                new AmqpPeerEndpoint(context.images(), shared.host()));
    }

    private static ExchangeService admin(
            FeatureContext node,
            Supplier<CompletableFuture<Void>> everywhere,
            Function<QueueRef, CompletableFuture<AmqpResponse>> counts) {
        return new ExchangeAdmin(
                node.permissions().authorizer(),
                node.runtime().audit(),
                node.state().images(),
                node.proposals(),
                node.changes(),
                everywhere,
                counts);
    }

    /** The bytes that this broker's exclusive and auto-delete queues hold. */
    public long memoryBytes() {
        return shared.host().memoryBytes();
    }

    /** Ends the streams of the other brokers. */
    public void drain() {
        shared.host().drain();
    }

    @Override
    public CompletableFuture<VirtualHost> open(
            String name, Supplier<Principal> caller, Strand strand, VirtualHost.Listener listener) {
        if (!context.images().has(Feature.AMQP)) {
            throw ReplyCode.NOT_ALLOWED.because(
                    "AMQP requires feature level " + Feature.AMQP.level() + ". Run gq-admin finalize-upgrade.");
        }
        start();
        return (shared.contact().isFresh()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : shared.client()
                                .retrying(shared.contact()::confirm, failure -> true)) // it may be electing a leader
                .handle((confirmed, failure) -> {
                    shared.contact().require();
                    long id = context.newId();
                    ClientSession session =
                            new ClientSession(shared, id, name, caller, strand, listener, () -> sessions.remove(id));
                    sessions.put(id, session);
                    return session;
                });
    }

    private Link.Transport transport(NodeId to, Link link) {
        start();
        if (!to.equals(context.self())) {
            return new PeerTransport(
                    link,
                    clients(),
                    to,
                    AmqpRequest.Hello.newBuilder()
                            .setClusterId(node.clusterId().get())
                            .setNodeId(context.self().value())
                            .build());
        }
        HostLink local = shared.host().accept(to, link::receive, link::fail);
        return new Link.Transport() {
            @Override
            public void send(AmqpRequest request) {
                shared.host().handle(local, request);
            }

            @Override
            public void close() {
                shared.host().close(local, null);
            }
        };
    }

    /** Messages have connections of their own, so that they do not delay heartbeats. */
    private synchronized PeerClients clients() {
        if (clients == null) {
            clients = node.clients().separate(node.runtime().network().peers(context.rounds()));
        }
        return clients;
    }

    private void onImage() {
        if (started.get()) {
            shared.host().review();
        } else if (context.images().has(Feature.AMQP) && !unattended().isEmpty()) {
            start();
        }
    }

    private void start() {
        if (!started.get() && started.compareAndSet(false, true)) {
            context.scheduler().every(TICK, () -> {
                shared.client().failSilentLinks();
                shared.host().tick();
            });
            context.scheduler().every(SLOW_TICK, () -> context.workers().execute(this::maintain));
            context.leaders().onChange(() -> context.workers().execute(shared.host()::review));
        }
    }

    private void maintain() {
        if (!sessions.isEmpty()) {
            var unused = shared.contact().confirm();
            sessions.values().forEach(ClientSession::tick);
        }
        shared.publisher().forgetIdleWriters();
        shared.host().review();
        unattended().stream()
                .filter(queue -> context.queues().serves(queue.placed().queue()))
                .forEach(shared.host()::host);
        for (AmqpMemoryQueue queue : context.topology().queues()) {
            if (queue.getNodeId() == context.self().value()) {
                HostedQueue hosted = shared.host().host(new QueueRef.InMemory(queue));
                // A declaration whose outcome was unknown can take effect after its connection has closed.
                if (queue.getConnection() != 0 && !sessions.containsKey(queue.getConnection())) {
                    var unused = hosted.delete();
                }
            }
        }
    }

    /** The replicated queues whose rules apply even if no client uses them. */
    private List<QueueRef.Replicated> unattended() {
        return context.queues().byName().values().stream()
                .map(QueueRef.Replicated::new)
                .filter(queue -> queue.rules().expiresMs().isPresent()
                        || queue.rules().lengthMax().isPresent())
                .toList();
    }
}
