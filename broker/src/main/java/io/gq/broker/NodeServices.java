package io.gq.broker;

import io.gq.broker.admin.BrokerActivity;
import io.gq.broker.admin.Operators;
import io.gq.broker.admin.PartitionRecovery;
import io.gq.broker.admin.PartitionVerification;
import io.gq.broker.admin.ReplicaAdmin;
import io.gq.broker.admin.UpgradeFinalization;
import io.gq.broker.audit.AuditReader;
import io.gq.broker.backup.NodeBackups;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.groups.DryRunGroups;
import io.gq.broker.groups.ExistingOffsets;
import io.gq.broker.groups.GroupFlows;
import io.gq.broker.groups.GroupMeters;
import io.gq.broker.groups.QueueShareGroups;
import io.gq.broker.groups.ShardedClassicGroups;
import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.groups.ShardedKafkaGroups;
import io.gq.broker.half.NodeHalfMessages;
import io.gq.broker.host.ControllerHost;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.loads.NodeLoads;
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
import io.gq.broker.peer.QueuePeerClient;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.queues.NodeQueues;
import io.gq.broker.queues.ShareQueues;
import io.gq.broker.routes.NodeRoutes;
import io.gq.broker.scaling.BrokerReports;
import io.gq.broker.scaling.NodeScaling;
import io.gq.broker.schedules.CronCalendar;
import io.gq.broker.schedules.NodeSchedules;
import io.gq.broker.security.AuthorizingServices;
import io.gq.broker.security.ImageNames;
import io.gq.broker.security.Permissions;
import io.gq.broker.security.ResourceNames;
import io.gq.broker.service.ControllerTopicService;
import io.gq.broker.service.Descriptions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.DryRunService;
import io.gq.broker.service.ImageClusterService;
import io.gq.broker.service.MetadataCatchUp;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.PartitionFetchService;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.PartitionStorageService;
import io.gq.broker.service.ProducerIds;
import io.gq.broker.service.Router;
import io.gq.broker.service.RunMode;
import io.gq.broker.tiering.NodeTiering;
import io.gq.broker.transactions.NodeTransactions;
import io.gq.controller.ControllerProposals;
import io.gq.core.security.Authorizer;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.ActivityService;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ConfigService;
import io.gq.core.service.FetchService;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.GroupService;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.MoveService;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.core.service.ProducerIdService.ProducerIdentity;
import io.gq.core.service.QueueService;
import io.gq.core.service.RouteService;
import io.gq.core.service.ScalingService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.Services;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.StorageService;
import io.gq.core.service.TopicService;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** What a node does for clients and operators, put together from its storage and from what it knows. Nothing here has to be stopped. */
final class NodeServices {

    private final BrokerRuntime runtime;
    private final BrokerConfig config;
    private final NodeState state;
    private final NodeStorage storage;
    private final NodeLoad load;
    private final NodeMaintenance maintenance;
    private final ControllerProposals proposals;
    private final KnownRoster roster;
    private final NodeTiering tiering;

    private final Router router;
    private final DiskRoom room;
    private final BrokerVersions versions;
    private final Descriptions descriptions;
    private final ControllerClient controller;
    private final ReplicaClient replicas;
    private final MetadataChanges changes;
    private final NodeQuotas quotas;
    private final Services services;
    private final Services dryRunServices;
    private final NodeSecurity.Started security;
    private final ActivityService activity;
    private final QueuePeer queuePeer;
    private final NodeTransactions transactions;
    private final List<BindableService> endpoints = new ArrayList<>();

    NodeServices(
            BrokerRuntime runtime,
            NodeState state,
            NodeStorage storage,
            NodeLoad load,
            PeerClients clients,
            KnownRoster roster,
            ControllerProposals proposals,
            NodeSecurity nodeSecurity,
            NodeTiering tiering) {
        this.tiering = tiering;
        Authorizer authorizer = nodeSecurity.authorizer();
        this.runtime = runtime;
        this.config = runtime.config();
        this.state = state;
        this.storage = storage;
        this.load = load;
        this.maintenance = new NodeMaintenance(runtime, state, storage, clients, authorizer);
        this.proposals = proposals;
        this.roster = roster;
        router = new Router(runtime.node(), state.images(), state.hosted(), state.leaders(), state::heardLately);
        room = new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers());
        versions = new BrokerVersions(runtime.node(), Broker.VERSION, state.peers(), state::heardLately);
        descriptions = new Descriptions(
                state.leaders(),
                state.newPartitions()::contains,
                state.peers(),
                state::heardLately,
                load::diskFull,
                load::corruptReplicas,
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
        security = nodeSecurity.start(proposals, changes);
        quotas = new NodeQuotas(runtime, state.images(), state.tenants(), brokerReports());
        ControllerTopicService topics = topics(changes);
        ShardedGroupService groups = groups();
        activity = new BrokerActivity(
                runtime.node(),
                authorizer,
                state,
                groups::lags,
                new AuditReader(BrokerRuntime.auditFile(config)),
                runtime.threads().letterScans());
        ProducerIds producerIds = producerIds();
        ResourceNames names = new ImageNames(state.images()::image);
        TopicService authorizedTopics = AuthorizingServices.topics(authorizer, names, topics);
        TopicService dryRunTopics = AuthorizingServices.topics(authorizer, names, dryRunTopics());
        FeatureContext node = new FeatureContext(
                runtime,
                state,
                router,
                clients,
                proposals,
                changes,
                room,
                budgets(),
                new Permissions(authorizer, names),
                RunMode.REAL);
        transactions = new NodeTransactions(node, groups, producerIds);
        groups.start(transactions.cluster(), state.led());
        endpoints.add(NodeBackups.wire(node, groups));
        NodeQueues queues = new NodeQueues(
                node,
                new QueuePeerClient(storage::clusterId, clients, node.requestTimeout()),
                topics,
                authorizedTopics);
        queuePeer = queues.peer(groups);
        endpoints.add(NodeLoads.wire(node, topics, load::roomBytes));
        services = AuthorizingServices.of(
                authorizer,
                names,
                new Services(
                        produce(RunMode.REAL),
                        fetch(),
                        storageService(),
                        topics,
                        cluster(),
                        serve(new NodeScaling(node, roster, brokerReports())
                                .wire(controller, replicas, state::stopping)),
                        producerIds,
                        groups,
                        groupProtocols(groups, queues),
                        serve(queues.wire(dryRunTopics)),
                        serve(NodeSchedules.wire(node)),
                        serve(NodeHalfMessages.wire(node, state::stopping)),
                        serve(NodeMoves.wire(node, replicas, load::diskFull)),
                        serve(transactions.wire(produce(RunMode.REAL), produce(RunMode.DRY))),
                        serve(NodeRoutes.wire(node, authorizedTopics, dryRunTopics)),
                        node.budgets()));
        dryRunServices = AuthorizingServices.of(authorizer, names, dryRunServices(groups, node.budgets()));
    }

    /** Built without the real services, so that a dry endpoint cannot reach one. */
    private Services dryRunServices(ShardedGroupService groups, ProcessBudgets budgets) {
        // Allocating a producer id could change the metadata. No partition sees these, but a producer needs another
        // after each rejection.
        AtomicLong dryRunIds = new AtomicLong();
        return new Services(
                produce(RunMode.DRY),
                DryRunService.none(FetchService.class),
                DryRunService.none(StorageService.class),
                dryRunTopics(),
                DryRunService.of(ClusterService.class, cluster(), "node", "onNews"),
                DryRunService.none(ScalingService.class),
                caller -> CompletableFuture.completedFuture(new ProducerIdentity(dryRunIds.incrementAndGet(), 0)),
                DryRunService.of(
                        GroupService.class, new DryRunGroups(groups, state.images()), "commit", "delete", "describe"),
                new GroupProtocols(
                        DryRunService.none(KafkaGroupService.class),
                        DryRunService.none(ClassicGroupService.class),
                        DryRunService.none(ShareGroupService.class)),
                DryRunService.none(QueueService.class),
                DryRunService.none(ScheduleService.class),
                DryRunService.none(HalfMessageService.class),
                DryRunService.none(MoveService.class),
                transactions.dryRun(produce(RunMode.DRY)),
                DryRunService.none(RouteService.class),
                budgets);
    }

    private TopicService dryRunTopics() {
        return DryRunService.of(
                TopicService.class, topics(changes.dryRun()), "create", "preview", "alter", "addPartitions", "delete");
    }

    private <S> S serve(Wired<S> feature) {
        endpoints.addAll(feature.endpoints());
        return feature.service();
    }

    /** The gRPC endpoints of the features. */
    List<BindableService> endpoints() {
        return List.copyOf(endpoints);
    }

    /** What front doors are given: each call asks the authorizer. */
    Services services() {
        return services;
    }

    /** Serves the dry runs of producing and of changing topics or groups, and rejects everything else. */
    Services dryRunServices() {
        return dryRunServices;
    }

    SecurityServices security() {
        return security.services();
    }

    SecurityAdminService dryRunSecurity() {
        return DryRunService.of(
                SecurityAdminService.class,
                security.dryRuns(),
                "setMode",
                "createUser",
                "alterUser",
                "setPassword",
                "deleteUser",
                "createToken",
                "revokeToken",
                "createAcls",
                "deleteAcls",
                "alterQuota",
                "putTenant",
                "deleteTenant");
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

    /** Each call passes the authorizer. */
    ConfigService configService() {
        return maintenance.configService();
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

    QueuePeer queuePeer() {
        return queuePeer;
    }

    Operators operators() {
        return operators(RunMode.REAL);
    }

    /** @param mode of moving leaders */
    Operators operators(RunMode mode) {
        return new Operators(
                new ReplicaAdmin(
                        state.images(),
                        router,
                        state.leaders(),
                        replicas,
                        state::heardLately,
                        load::diskFull,
                        config.shutdown().transferTimeout(),
                        mode,
                        runtime.nanoClock()),
                new PartitionRecovery(
                        router, changes, this::controllerGroup, state.leaders(), replicas, state.images()),
                new PartitionVerification(router, replicas, runtime.random()),
                new UpgradeFinalization(
                        runtime.node(),
                        roster::voters,
                        state.images(),
                        changes,
                        proposals,
                        versions,
                        replicas,
                        level -> {
                            storage.directory().raiseFeatureLevel(level);
                            state.images().accepted(level);
                        }),
                tiering.adopter(change ->
                        changes.propose(proposals.changeTiering(state.images().image(), change))));
    }

    private PartitionRecovery.Replicated controllerGroup() {
        return new PartitionRecovery.Replicated(ControllerHost.groupOf(storage.clusterId()), 0, roster.voters());
    }

    private PartitionProduceService produce(RunMode mode) {
        return new PartitionProduceService(
                router,
                quotas.tenants(),
                room,
                state::stopping,
                new PartitionProduceService.Delaying(
                        state.images(),
                        state.member()::steadyMs,
                        new CronCalendar().acceptedBy(state.images()),
                        state.pauseGate()),
                runtime.scheduler(),
                mode);
    }

    private FetchService fetch() {
        return new PartitionFetchService(
                router,
                state.catchUp(),
                state.followerReads(),
                state.redirects(),
                runtime.scheduler(),
                runtime.threads().rounds(),
                runtime.threads().reads(),
                config.cluster().requestTimeout());
    }

    private StorageService storageService() {
        return new PartitionStorageService(
                router,
                state.hosted(),
                state.images(),
                config.dataDir(),
                storage.guard()::freeBytes,
                config.cluster().requestTimeout());
    }

    private ControllerTopicService topics(MetadataChanges metadata) {
        return new ControllerTopicService(
                proposals,
                metadata,
                state.images(),
                router,
                state.leaders(),
                descriptions,
                load::ofAll,
                load::capacities);
    }

    private ClusterService cluster() {
        return new ImageClusterService(
                this::node,
                roster::voters,
                state.images(),
                new MetadataCatchUp(
                        state.images(), state.member()::latestImage, runtime.scheduler(), runtime.nanoClock()),
                state.leaders(),
                descriptions,
                router,
                state.member()::controllerLeader,
                () -> Optional.ofNullable(state.member().mesh())
                        .map(Mesh::describe)
                        .orElse(List.of()));
    }

    private BrokerReports brokerReports() {
        return new BrokerReports(replicas, state::heardLately, load::diskFull);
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
                load::ofAll,
                runtime.scheduler(),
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

    private GroupProtocols groupProtocols(ShardedGroupService groups, NodeQueues queues) {
        ShareQueues shares = queues.shareQueues();
        return new GroupProtocols(
                new ShardedKafkaGroups(state.images(), groups, shares),
                new ShardedClassicGroups(groups),
                new QueueShareGroups(groups, shares, queues.shareDelivery()));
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
