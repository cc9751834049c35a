package io.gq.broker.grpc;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.config.TestFlags;
import io.gq.broker.node.RuntimeThreads;
import io.gq.broker.security.AuthorizingServices;
import io.gq.broker.security.CertificateNames;
import io.gq.broker.security.FakeTopics;
import io.gq.broker.security.Logins;
import io.gq.broker.security.PasswordHasher;
import io.gq.broker.security.SecurityState;
import io.gq.broker.security.oidc.IssuerKeys;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.broker.tls.Certificates;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.SecurityImage;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.core.service.Services;
import io.gq.raft.transport.SystemIoThreads;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A front door on a port of loopback, with services answered by hand. */
public final class FrontDoorFixture implements AutoCloseable {

    final FakeServices services = new FakeServices();
    final TestScheduler scheduler = new TestScheduler();
    final AtomicLong nanos = new AtomicLong();
    public final Quotas quotas = Quotas.unmetered(nanos::get);
    final BrokerConfig config;
    final LiveConfig live;
    final BrokerEndpoint endpoint;
    final GrpcFrontDoor door;

    private final ExecutorService executor = Executors.newFixedThreadPool(4);
    private final SystemIoThreads io = new SystemIoThreads(2, RuntimeThreads::named, RuntimeThreads::named);
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** @param settings "key=value" each */
    private FrontDoorFixture(Authorizer authorizer, List<BindableService> others, String... settings) {
        List<String> flags = new ArrayList<>(List.of("--set", "listeners.grpc.bind=127.0.0.1:0"));
        for (String setting : settings) {
            flags.add("--set");
            flags.add(setting);
        }
        config = ConfigLoader.load(TestFlags.of(flags.toArray(String[]::new)), Map.of())
                .config();
        live = new LiveConfig(config);
        endpoint = new BrokerEndpoint(
                nanos::get,
                scheduler,
                config.produce(),
                config::fetch,
                AuthorizingServices.of(
                        authorizer,
                        id -> Optional.empty(),
                        new Services(
                                services,
                                services,
                                null, // gRPC has no storage calls
                                new FakeTopics(),
                                services,
                                null, // this fixture has no scaling endpoint
                                services,
                                null, // the other services have their own endpoints
                                new GroupProtocols(null, null, null),
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                new ProcessBudgets(
                                        new ByteBudget(config.produce()
                                                .processBytesMax()
                                                .bytes()),
                                        new PartitionBudgets(config.produce()
                                                .partitionBytesMax()
                                                .bytes()),
                                        new ByteBudget(
                                                config.fetch().processBytesMax().bytes())))),
                FrontDoorMetrics.NONE);
        door = new GrpcFrontDoor(
                System::nanoTime,
                live,
                new NettyServers(config.server(), new Certificates(live, InstantSource.system()), io)::builder,
                executor,
                new Logins(
                        new Logins.Environment(
                                InstantSource.system(),
                                new Random(1),
                                new TestScheduler(),
                                new PasswordHasher(executor, new Random(1)),
                                AuditSink.NONE),
                        new SecurityState(() -> ClusterImage.EMPTY, () -> true, SecurityMode.OPEN, false),
                        new CertificateNames(config::peerIdentities, Set.of("grpc"), Set.of("grpc")),
                        new TokenVerifier(
                                () -> SecurityImage.EMPTY,
                                new IssuerKeys(
                                        new IssuerKeys.Environment(
                                                InstantSource.system(),
                                                System::nanoTime,
                                                scheduler,
                                                issuer -> new CompletableFuture<>(),
                                                executor,
                                                text -> {},
                                                () -> {}),
                                        ""),
                                InstantSource.system())),
                new ClientConnections(InstantSource.system()),
                authorizer,
                new QuotaInterceptor(quotas, scheduler, FrontDoorMetrics.NONE),
                FrontDoorMetrics.NONE,
                endpoint,
                others,
                Map.of());
        door.start();
        door.serving(true);
    }

    FrontDoorFixture(Authorizer authorizer, String... settings) {
        this(authorizer, List.of(), settings);
    }

    /** Also serves the endpoint of a feature. */
    public FrontDoorFixture(BindableService other) {
        this((principal, operation, resource) -> true, List.of(other));
    }

    FrontDoorFixture(String... settings) {
        this((principal, operation, resource) -> true, settings);
    }

    Address address() {
        return door.advertised().get("grpc");
    }

    public ManagedChannel channel() {
        return channel("grpc");
    }

    ManagedChannel channel(String listener) {
        Address address = door.advertised().get(listener);
        ManagedChannel channel = NettyChannelBuilder.forAddress(address.host(), address.port())
                .usePlaintext()
                .maxInboundMessageSize(64 << 20)
                .build();
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() throws InterruptedException {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        }
        door.stop(Duration.ofSeconds(1));
        executor.shutdownNow();
        io.close();
    }
}
