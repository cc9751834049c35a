package io.gq.broker;

import io.gq.broker.admin.AdminEndpoint;
import io.gq.broker.admin.BrokerActivity;
import io.gq.broker.admin.ClusterConfigService;
import io.gq.broker.admin.ConfigEndpoint;
import io.gq.broker.admin.IssuersEndpoint;
import io.gq.broker.admin.Operators;
import io.gq.broker.admin.PartitionRecovery;
import io.gq.broker.admin.PartitionVerification;
import io.gq.broker.admin.ReplicaAdmin;
import io.gq.broker.admin.SecurityEndpoint;
import io.gq.broker.admin.UpgradeFinalization;
import io.gq.broker.amqp.NodeAmqp;
import io.gq.broker.audit.AuditReader;
import io.gq.broker.backup.NodeBackups;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.groups.DryRunGroups;
import io.gq.broker.groups.ExistingOffsets;
import io.gq.broker.groups.GroupFlows;
import io.gq.broker.groups.GroupMeters;
import io.gq.broker.groups.GroupsEndpoint;
import io.gq.broker.groups.QueueShareGroups;
import io.gq.broker.groups.ShardedClassicGroups;
import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.groups.ShardedKafkaGroups;
import io.gq.broker.half.NodeHalfMessages;
import io.gq.broker.host.ControllerHost;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.loads.NodeTopicLoads;
import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.moves.NodeMoves;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.Mesh;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.queues.NodeQueues;
import io.gq.broker.routes.NodeRoutes;
import io.gq.broker.scaling.BrokerReports;
import io.gq.broker.scaling.NodeScaling;
import io.gq.broker.schedules.CronCalendar;
import io.gq.broker.schedules.NodeSchedules;
import io.gq.broker.security.AuthorizedConfig;
import io.gq.broker.security.AuthorizingServices;
import io.gq.broker.security.ImageNames;
import io.gq.broker.security.Permissions;
import io.gq.broker.security.ResourceNames;
import io.gq.broker.service.ControllerTopicService;
import io.gq.broker.service.Descriptions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.ImageClusterService;
import io.gq.broker.service.MetadataCatchUp;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.PartitionFetchService;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.PartitionStorageService;
import io.gq.broker.service.ProducerIds;
import io.gq.broker.service.ReadSpaces;
import io.gq.broker.service.Router;
import io.gq.broker.tiering.NodeTiering;
import io.gq.broker.tiering.StoreAdopter;
import io.gq.broker.transactions.NodeTransactions;
import io.gq.controller.ControllerProposals;
import io.gq.core.security.Authorizer;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.ActivityService;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ConfigService;
import io.gq.core.service.DryRun;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.FetchService;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.GroupService;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.MoveService;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.QueueService;
import io.gq.core.service.RouteService;
import io.gq.core.service.ScalingService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.Services;
import io.gq.core.service.StorageService;
import io.gq.core.service.TopicService;
import io.gq.core.service.TransactionService;
import io.gq.proto.v1.ChangeTiering;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** What a node does for clients and operators, put together from its storage and from what it knows. Nothing here has to be stopped. */
final class NodeServices {
    private static final int SENT_FILES_MAX = 1024;

    private final BrokerRuntime runtime;
    private final BrokerConfig config;
    private final NodeState state;
    private final NodeStorage storage;
    private final NodeUtilization utilization;
    private final NodeMaintenance maintenance;
    private final ControllerProposals proposals;
    private final KnownRoster roster;

    private final Router router;
    private final DiskRoom room;
    private final BrokerVersions versions;
    private final Descriptions descriptions;
    private final ControllerClient controller;
    private final ReplicaClient replicas;
    private final MetadataChanges changes;
    private final NodeQuotas quotas;
    private final OfferedServices real;
    private final OfferedServices dryRun;
    private final ActivityService activity;
    private final QueuePeer queuePeer;
    private final NodeAmqp amqp;
    private final ReadSpaces readSpaces;
    private final NodeTransactions transactions;
    private final List<BindableService> otherEndpoints = new ArrayList<>();

    NodeServices(
            BrokerRuntime runtime,
            NodeState state,
            NodeStorage storage,
            NodeUtilization utilization,
            PeerClients clients,
            KnownRoster roster,
            ControllerProposals proposals,
            NodeSecurity nodeSecurity,
            NodeTiering tiering) {

        Authorizer authorizer = nodeSecurity.authorizer();
        this.runtime = runtime;
        this.config = runtime.config();
        this.state = state;
        this.storage = storage;
        this.utilization = utilization;
        this.maintenance = new NodeMaintenance(runtime, state, storage, clients);
        this.proposals = proposals;
        this.roster = roster;
        readSpaces = readSpaces(runtime);
        router = new Router(runtime.node(), state.images(), state.hosted(), state.leaders(), state::heardLately);
        room = new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers());
        versions = new BrokerVersions(runtime.node(), Broker.VERSION, state.peers(), state::heardLately);
        descriptions = new Descriptions(
                state.leaders(),
                state.newPartitions()::contains,
                state.peers(),
                state::heardLately,
                utilization::diskFull,
                utilization::corruptReplicas,
                versions,
                proposals::configInForce);
        controller = new ControllerClient(
                runtime.node(),
                state.member()::controllerReplica,
                roster::voters,
                clients,
                runtime.scheduler(),
                runtime.nanoClock());
        replicas = new ReplicaClient(storage::clusterId, clients);
        changes = new MetadataChanges(
                controller,
                state.images(),
                state.member()::latestImage,
                state.leaders(),
                runtime.scheduler(),
                config.cluster().requestTimeout());
        NodeSecurity.Started security = nodeSecurity.start(proposals, changes);
        ResourceNames names = new ImageNames(state.images()::image);
        FeatureContext node = new FeatureContext(
                runtime,
                state,
                router,
                state.hosted(),
                state.member()::controllerReplica,
                storage::clusterId,
                clients,
                proposals,
                changes,
                room,
                budgets(),
                new Permissions(authorizer, names));
        FeatureContext readOnly = node.dryRun();
        quotas = new NodeQuotas(runtime, state.images(), state.tenants(), brokerReports(node));
        ControllerTopicService topics = topics(node);
        ShardedGroupService groups = groups();
        activity = new BrokerActivity(
                runtime.node(),
                authorizer,
                state,
                groups::lags,
                new AuditReader(BrokerRuntime.auditFile(config)),
                runtime.threads().letterScans());
        ProducerIds producerIds = producerIds();
        TopicService authorizedTopics = AuthorizingServices.topics(authorizer, names, topics);
        ControllerTopicService readOnlyTopics = topics(readOnly);
        TopicService dryRunTopics = AuthorizingServices.topics(authorizer, names, readOnlyTopics);
        transactions = new NodeTransactions(node, groups, producerIds);
        groups.start(transactions.cluster(), state.led());
        otherEndpoints.add(NodeBackups.wire(node, groups));
        NodeQueues queues = new NodeQueues(node, topics, authorizedTopics, dryRunTopics);
        queuePeer = queues.peer(groups);
        amqp = new NodeAmqp(node, queues, topics, produce(node), producerIds);

        Features features = new Features(
                new NodeScaling(node, roster, this::brokerReports).wire(controller, replicas, state::stopping),
                queues.wire(),
                NodeSchedules.wire(node),
                NodeHalfMessages.wire(node, state::stopping),
                NodeMoves.wire(node, utilization::diskFull),
                transactions.wire(produce(node), produce(readOnly)),
                NodeRoutes.wire(node, authorizedTopics, dryRunTopics),
                amqp.wire());
        features.all().forEach(feature -> otherEndpoints.addAll(feature.peerEndpoints()));
        real = offer(
                features,
                new Means(
                        node,
                        false,
                        topics,
                        producerIds,
                        groups,
                        groupProtocols(groups, queues.shares()),
                        security.services(),
                        maintenance.config(),
                        tiering::adopter,
                        this::acceptLevel));
        // Allocating a producer id could change the metadata. No partition sees these, but a producer needs another
        // after each rejection.
        AtomicLong dryRunIds = new AtomicLong();
        ShardedGroupService readOnlyGroups = groups.readOnly();
        dryRun = offer(
                features,
                new Means(
                        readOnly,
                        true,
                        readOnlyTopics,
                        caller ->
                                CompletableFuture.completedFuture(new ProducerIdentity(dryRunIds.incrementAndGet(), 0)),
                        new DryRunGroups(readOnlyGroups),
                        groupProtocols(readOnlyGroups, queues.dryRunShares()),
                        security.dryRuns(),
                        maintenance.config().dryRun(),
                        tiering::dryRunAdopter,
                        level -> {
                            throw DryRun.passed();
                        }));
    }

    private record Features(
            Wired<ScalingService> scaling,
            Wired<QueueService> queues,
            Wired<ScheduleService> schedules,
            Wired<HalfMessageService> halfMessages,
            Wired<MoveService> moves,
            Wired<TransactionService> transactions,
            Wired<RouteService> routes,
            Wired<ExchangeService> exchanges) {

        List<Wired<?>> all() {
            return List.of(scaling, queues, schedules, halfMessages, moves, transactions, routes, exchanges);
        }
    }

    /**
     * Everything through which one instance of the services can make a change.
     *
     * @param adopter takes the means to propose
     * @param acceptLevel marks the data directory
     */
    private record Means(
            FeatureContext node,
            boolean dryRun,
            ControllerTopicService topics,
            ProducerIdService producerIds,
            GroupService groups,
            GroupProtocols groupProtocols,
            SecurityServices security,
            ClusterConfigService config,
            Function<Function<ChangeTiering, CompletableFuture<?>>, StoreAdopter> adopter,
            IntConsumer acceptLevel) {

        <S> S service(Wired<S> feature) {
            return dryRun ? feature.dryRun() : feature.service();
        }

        <S> BindableService endpoint(Wired<S> feature) {
            return feature.endpoint().apply(service(feature));
        }
    }

    private OfferedServices offer(Features features, Means means) {
        FeatureContext node = means.node();
        Authorizer authorizer = means.security().authorizer();
        Services services = AuthorizingServices.of(
                authorizer,
                new ImageNames(state.images()::image),
                new Services(
                        produce(node),
                        fetch(node),
                        storageService(node),
                        means.topics(),
                        cluster(node),
                        means.service(features.scaling()),
                        means.producerIds(),
                        means.groups(),
                        means.groupProtocols(),
                        means.service(features.queues()),
                        means.service(features.schedules()),
                        means.service(features.halfMessages()),
                        means.service(features.moves()),
                        means.service(features.transactions()),
                        means.service(features.routes()),
                        node.budgets()));
        Operators operators = operators(means);
        ConfigService settings = new AuthorizedConfig(authorizer, means.config());
        List<BindableService> endpoints = new ArrayList<>(List.of(
                new AdminEndpoint(
                        services, operators, authorizer, runtime.threads().calls()),
                new IssuersEndpoint(means.security().issuers()),
                new SecurityEndpoint(means.security().admin(), quotas.tenants()::usage),
                new GroupsEndpoint(services.groups()),
                new ConfigEndpoint(settings, means.config()),
                NodeTopicLoads.wire(node, means.topics(), utilization::roomBytes)));
        features.all().forEach(feature -> endpoints.add(means.endpoint(feature)));
        return new OfferedServices(
                services,
                means.security(),
                operators,
                settings,
                means.service(features.exchanges()),
                node.hosted(),
                endpoints);
    }

    /** The real services. Each call asks the authorizer. */
    Services services() {
        return real.services();
    }

    OfferedServices real() {
        return real;
    }

    OfferedServices dryRun() {
        return dryRun;
    }

    /** The features' gRPC endpoints that serve no dry runs. */
    List<BindableService> otherEndpoints() {
        return List.copyOf(otherEndpoints);
    }

    ActivityService activity() {
        return activity;
    }

    ControllerProposals proposals() {
        return proposals;
    }

    /** Proposes to the controller's leader. */
    ControllerClient controller() {
        return controller;
    }

    NodeQuotas quotas() {
        return quotas;
    }

    NodeMaintenance maintenance() {
        return maintenance;
    }

    /** Asks replicas on other nodes. */
    ReplicaClient replicas() {
        return replicas;
    }

    NodeTransactions transactions() {
        return transactions;
    }

    NodeAmqp amqp() {
        return amqp;
    }

    QueuePeer queuePeer() {
        return queuePeer;
    }

    private Operators operators(Means means) {
        FeatureContext node = means.node();
        return new Operators(
                new ReplicaAdmin(
                        state.images(),
                        node.router(),
                        state.leaders(),
                        node.replicas(),
                        state::heardLately,
                        utilization::diskFull,
                        runtime.nanoClock()),
                new PartitionRecovery(
                        node.router(),
                        node.changes(),
                        this::controllerGroup,
                        state.leaders(),
                        node.replicas(),
                        state.images()),
                new PartitionVerification(node.router(), node.replicas(), runtime.random()),
                new UpgradeFinalization(
                        runtime.node(),
                        roster::voters,
                        state.images(),
                        node.changes(),
                        proposals,
                        versions,
                        node.replicas(),
                        means.acceptLevel()),
                means.adopter()
                        .apply(change -> node.changes()
                                .propose(proposals.changeTiering(state.images().image(), change))));
    }

    private void acceptLevel(int level) {
        storage.directory().raiseFeatureLevel(level);
        state.images().accepted(level);
    }

    private PartitionRecovery.Replicated controllerGroup() {
        return new PartitionRecovery.Replicated(ControllerHost.groupOf(storage.clusterId()), 0, roster.voters());
    }

    private PartitionProduceService produce(FeatureContext node) {
        return new PartitionProduceService(
                node.router(),
                quotas.tenants(),
                room,
                state::stopping,
                new PartitionProduceService.Delaying(
                        state.images(),
                        state.member()::steadyMs,
                        new CronCalendar().acceptedBy(state.images()),
                        state.pauseGate()),
                runtime.scheduler());
    }

    private FetchService fetch(FeatureContext node) {
        return new PartitionFetchService(
                node.router(),
                state.catchUp(),
                state.followerReads(),
                state.redirects(),
                readSpaces,
                runtime.scheduler(),
                runtime.threads().rounds(),
                runtime.threads().reads(),
                config.cluster().requestTimeout());
    }

    private static ReadSpaces readSpaces(BrokerRuntime runtime) {
        ByteBudget lent = new ByteBudget(
                () -> runtime.live().current().fetch().processBytesMax().bytes());
        runtime.metrics()
                .gauge(
                        "gq_fetch_buffer_bytes",
                        "Pooled direct memory that holds fetched batches until they are sent",
                        Map.of(),
                        lent::used);
        ReadSpaces spaces = new ReadSpaces(
                runtime.network().readBuffers(lent),
                () -> runtime.live().current().fetch().sendfile(),
                Math.min(SENT_FILES_MAX, runtime.disk().openFilesMax() / 4),
                runtime.clock(),
                runtime.threads().reads());
        runtime.metrics()
                .gauge(
                        "gq_fetch_open_files",
                        "Segment files that are open until fetched batches are sent from them",
                        Map.of(),
                        spaces::openFiles);
        return spaces;
    }

    private StorageService storageService(FeatureContext node) {
        return new PartitionStorageService(
                node.router(),
                node.hosted(),
                state.images(),
                config.dataDir(),
                storage.guard()::freeBytes,
                config.cluster().requestTimeout());
    }

    private ControllerTopicService topics(FeatureContext node) {
        return new ControllerTopicService(
                proposals,
                node.changes(),
                state.images(),
                node.router(),
                state.leaders(),
                descriptions,
                utilization::ofAll,
                utilization::capacities);
    }

    private ClusterService cluster(FeatureContext context) {
        return new ImageClusterService(
                this::node,
                roster::voters,
                state.images(),
                new MetadataCatchUp(
                        state.images(), state.member()::latestImage, runtime.scheduler(), runtime.nanoClock()),
                state.leaders(),
                descriptions,
                context.router(),
                state.member()::controllerLeader,
                () -> Optional.ofNullable(state.member().mesh())
                        .map(Mesh::describe)
                        .orElse(List.of()));
    }

    private BrokerReports brokerReports(FeatureContext node) {
        return new BrokerReports(node.replicas(), state::heardLately, utilization::diskFull);
    }

    private ClusterService.Node node() {
        return new ClusterService.Node(
                storage.clusterIdIfAny(),
                runtime.node(),
                state.images().image().featureLevel(),
                Broker.VERSION,
                config.maxMessageSize().toIntExact());
    }

    private ShardedGroupService groups() {
        ShardedGroupService groups = new ShardedGroupService(new ShardedGroupService.Environment(
                router,
                state.images(),
                new ExistingOffsets(state.images(), state.member()::latestImage),
                state.hosted(),
                state.leaders(),
                proposals,
                changes,
                utilization::ofAll,
                runtime.scheduler(),
                runtime.threads().rounds(),
                runtime.threads().reads(),
                state.clock(),
                runtime.nanoClock(),
                runtime.random(),
                new GroupMeters(runtime.metrics()),
                config.groups().shards(),
                config.controllers().size(),
                config.cluster().requestTimeout()));
        GroupMeters.register(runtime.metrics(), groups::lags);
        state.flows().add(() -> GroupFlows.read(groups.lags()));

        return groups;
    }

    private GroupProtocols groupProtocols(ShardedGroupService groups, NodeQueues.Shares shares) {
        return new GroupProtocols(
                new ShardedKafkaGroups(state.images(), groups, shares.queues()),
                new ShardedClassicGroups(groups),
                new QueueShareGroups(groups, shares.queues(), shares.delivery()));
    }

    private ProducerIds producerIds() {
        return new ProducerIds(
                count -> controller.propose(
                        proposals
                                .allocateProducerIds(state.images().image(), runtime.node(), count)
                                .command(),
                        config.cluster().requestTimeout()),
                config.producers().idBlock(),
                runtime.random());
    }

    private ProcessBudgets budgets() {
        LiveConfig live = runtime.live();
        return new ProcessBudgets(
                new ByteBudget(() -> live.current().produce().processBytesMax().bytes()),
                new PartitionBudgets(
                        () -> live.current().produce().partitionBytesMax().bytes()),
                new ByteBudget(() -> live.current().fetch().processBytesMax().bytes()));
    }
}
