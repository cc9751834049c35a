package io.gq.broker;

import io.gq.broker.admin.Operators;
import io.gq.broker.admin.PartitionRecovery;
import io.gq.broker.admin.PartitionVerification;
import io.gq.broker.admin.ReplicaAdmin;
import io.gq.broker.admin.UpgradeFinalization;
import io.gq.broker.backup.BackupsEndpoint;
import io.gq.broker.backup.HostedBackupSource;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.groups.ExistingOffsets;
import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.half.AuthorizedHalfMessages;
import io.gq.broker.half.PartitionHalfMessageService;
import io.gq.broker.host.ControllerHost;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.loads.AuthorizedLoads;
import io.gq.broker.loads.PartitionLoadService;
import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metrics.GroupMeters;
import io.gq.broker.metrics.HalfMessageMeters;
import io.gq.broker.metrics.MoveMeters;
import io.gq.broker.metrics.PartitionMeters;
import io.gq.broker.metrics.TransactionMeters;
import io.gq.broker.moves.AuthorizedMoves;
import io.gq.broker.moves.ControllerMoveService;
import io.gq.broker.peer.ControllerClient;
import io.gq.broker.peer.Mesh;
import io.gq.broker.peer.PeerClients;
import io.gq.broker.peer.QueuePeer;
import io.gq.broker.peer.QueuePeerClient;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.queues.AuthorizedQueues;
import io.gq.broker.queues.LeaderQueueService;
import io.gq.broker.scaling.AuthorizedScaling;
import io.gq.broker.scaling.BrokerReports;
import io.gq.broker.schedules.AuthorizedSchedules;
import io.gq.broker.schedules.CronCalendar;
import io.gq.broker.schedules.PartitionScheduleService;
import io.gq.broker.security.AuthorizingServices;
import io.gq.broker.security.ImageNames;
import io.gq.broker.security.Permissions;
import io.gq.broker.security.ResourceNames;
import io.gq.broker.service.ControllerTopicService;
import io.gq.broker.service.Descriptions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.ImageClusterService;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.PartitionFetchService;
import io.gq.broker.service.PartitionProduceService;
import io.gq.broker.service.PartitionStorageService;
import io.gq.broker.service.ProducerIds;
import io.gq.broker.service.Router;
import io.gq.broker.transactions.AuthorizedTransactions;
import io.gq.controller.ControllerProposals;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.Feature;
import io.gq.core.security.Authorizer;
import io.gq.core.security.SecurityServices;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ConfigService;
import io.gq.core.service.FetchService;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.LoadService;
import io.gq.core.service.MoveService;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.Principal;
import io.gq.core.service.ProcessBudgets;
import io.gq.core.service.ScalingService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.Services;
import io.gq.core.service.StorageService;
import io.gq.core.service.TopicService;
import io.gq.core.service.TransactionService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What a node does for clients and operators, put together from its storage and from what it knows. Nothing here has to be stopped. */
final class NodeServices {

    private final BrokerRuntime runtime;
    private final BrokerConfig config;
    private final NodeState state;
    private final NodeStorage storage;
    private final NodeLoad load;
    private final NodeMaintenance maintenance;
    private final ControllerProposals proposals;
    private final BooleanSupplier stopping;
    private final KnownRoster roster;

    private final Router router;
    private final BrokerVersions versions;
    private final Descriptions descriptions;
    private final ControllerClient controller;
    private final ReplicaClient replicas;
    private final MetadataChanges changes;
    private final NodeQuotas quotas;
    private final Services services;
    private final SecurityServices security;
    private final QueuePeer queuePeer;
    private final LoadService loads;
    private final NodeTransactions transactions;
    private final NodeRoutes routes;
    private final BackupsEndpoint backups;

    /** @param stopping whether this node is in a graceful stop */
    NodeServices(
            BrokerRuntime runtime,
            NodeState state,
            NodeStorage storage,
            NodeLoad load,
            PeerClients clients,
            KnownRoster roster,
            ControllerProposals proposals,
            NodeSecurity nodeSecurity,
            BooleanSupplier stopping) {
        Authorizer authorizer = nodeSecurity.authorizer();
        this.runtime = runtime;
        this.config = runtime.config();
        this.state = state;
        this.storage = storage;
        this.load = load;
        this.maintenance = new NodeMaintenance(runtime, state, storage, clients, authorizer);
        this.proposals = proposals;
        this.stopping = stopping;
        this.roster = roster;
        router = new Router(runtime.node(), state.images(), state.hosted(), state.leaders(), state::heardLately);
        versions = new BrokerVersions(runtime.node(), Broker.VERSION, state.peers(), state::heardLately);
        descriptions = new Descriptions(
                state.leaders(),
                state.newPartitions()::contains,
                state.peers(),
                state::heardLately,
                load::diskFull,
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
                state.leaders(),
                runtime.scheduler(),
                config.cluster().requestTimeout());
        security = nodeSecurity.start(proposals, changes);
        quotas = new NodeQuotas(runtime, state.images(), state.tenants(), brokerReports());
        ControllerTopicService topics = topics();
        ShardedGroupService groups = groups();
        ProducerIds producerIds = producerIds();
        transactions = new NodeTransactions(runtime, state, router, groups, clients, producerIds);
        groups.start(transactions.cluster(), state.led());
        backups = NodeBackups.start(
                runtime,
                state,
                new HostedBackupSource(
                        state.images(),
                        state.hosted(),
                        groups,
                        proposals,
                        changes,
                        config.cluster().requestTimeout()),
                authorizer);
        ProcessBudgets budgets = budgets();
        NodeQueues queues = queues(clients, topics, budgets);
        queuePeer = queues.peer(groups);
        ResourceNames names = new ImageNames(state.images()::image);
        Permissions permissions = new Permissions(authorizer, names);
        LeaderQueueService queueService = queues.service(AuthorizingServices.topics(authorizer, names, topics));
        loads = new AuthorizedLoads(permissions, loads(topics));
        TransactionService transactionService = transactions.service(produce(), proposals);
        TransactionMeters.register(
                runtime.metrics(), runtime.clock(), () -> transactionService.list(Principal.ANONYMOUS));
        routes = new NodeRoutes(
                runtime,
                state,
                router,
                clients,
                proposals,
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                quotas.tenants());
        services = AuthorizingServices.of(
                authorizer,
                names,
                new Services(
                        produce(),
                        fetch(),
                        storageService(),
                        topics,
                        cluster(),
                        new AuthorizedScaling(authorizer, scaling()),
                        producerIds,
                        groups,
                        queues.groupProtocols(groups, queueService),
                        new AuthorizedQueues(permissions, queueService),
                        new AuthorizedSchedules(permissions, schedules()),
                        new AuthorizedHalfMessages(permissions, halfMessages(budgets)),
                        new AuthorizedMoves(authorizer, moves()),
                        new AuthorizedTransactions(permissions, transactionService),
                        routes.service(authorizer, changes, AuthorizingServices.topics(authorizer, names, topics)),
                        budgets));
    }

    /** What front doors are given: each call asks the authorizer. */
    Services services() {
        return services;
    }

    SecurityServices security() {
        return security;
    }

    /** Proposes to the controller's leader. */
    ControllerClient controller() {
        return controller;
    }

    /** Each call passes the authorizer. */
    ConfigService configService() {
        return maintenance.configService();
    }

    /** Each call passes the authorizer. */
    LoadService loads() {
        return loads;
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

    BackupsEndpoint backups() {
        return backups;
    }

    NodeRoutes routes() {
        return routes;
    }

    QueuePeer queuePeer() {
        return queuePeer;
    }

    Operators operators() {
        return new Operators(
                new ReplicaAdmin(
                        state.images(),
                        router,
                        state.leaders(),
                        replicas,
                        state::heardLately,
                        config.shutdown().transferTimeout()),
                new PartitionRecovery(router, changes, this::controllerGroup, state.leaders(), replicas),
                new PartitionVerification(router, replicas, runtime.random()),
                new UpgradeFinalization(
                        runtime.node(),
                        roster::voters,
                        state.images(),
                        changes,
                        proposals,
                        versions,
                        replicas,
                        storage.directory()::raiseFeatureLevel));
    }

    private PartitionRecovery.Replicated controllerGroup() {
        return new PartitionRecovery.Replicated(ControllerHost.groupOf(storage.clusterId()), 0, roster.voters());
    }

    private PartitionProduceService produce() {
        return new PartitionProduceService(
                router,
                quotas.tenants(),
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                stopping,
                new PartitionProduceService.Delaying(
                        () -> state.images().has(Feature.DELAYS),
                        state.member()::steadyMs,
                        new CronCalendar().acceptedBy(state.images())),
                runtime.scheduler());
    }

    private FetchService fetch() {
        return new PartitionFetchService(
                router,
                state.catchUp(),
                runtime.scheduler(),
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

    private LoadService loads(ControllerTopicService topics) {
        return new PartitionLoadService(new PartitionLoadService.Environment(
                router,
                state.images(),
                proposals,
                changes,
                topics,
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                quotas.tenants(),
                load::roomBytes,
                config.cluster().requestTimeout()));
    }

    private ControllerTopicService topics() {
        return new ControllerTopicService(
                proposals,
                changes,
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

    private ScalingService scaling() {
        return new NodeScaling(runtime, state, roster, brokerReports())
                .start(proposals, controller, replicas, changes, stopping);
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

        return groups;
    }

    private NodeQueues queues(PeerClients clients, TopicService topics, ProcessBudgets budgets) {
        Duration timeout = config.cluster().requestTimeout();
        QueuePeerClient peers = new QueuePeerClient(storage::clusterId, clients, timeout);
        return new NodeQueues(
                runtime,
                state,
                new ClusterLetterTopic.Cluster(
                        state.images(), state.leaders(), peers, proposals, changes, topics, timeout),
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                budgets.fetch());
    }

    private ScheduleService schedules() {
        runtime.metrics()
                .gauges(
                        "gq_delayed_records",
                        "Delayed records that are not yet delivered, in partitions led by this broker",
                        () -> PartitionMeters.delayed(state.hosted()));
        return new PartitionScheduleService(
                router,
                state.hosted(),
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                quotas.tenants(),
                runtime.threads().reads());
    }

    private HalfMessageService halfMessages(ProcessBudgets budgets) {
        HalfMessageMeters.register(runtime.metrics(), state.hosted(), state.clock());
        return new PartitionHalfMessageService(new PartitionHalfMessageService.Environment(
                router,
                state.hosted(),
                state.images(),
                proposals::configInForce,
                new DiskRoom(runtime.node(), storage.guard()::refusal, state.peers()),
                quotas.tenants(),
                budgets.produce(),
                stopping,
                runtime.scheduler(),
                runtime.threads().reads()));
    }

    private MoveService moves() {
        MoveScheduler order = new MoveScheduler(
                state::heardLately,
                load::diskFull,
                group -> state.leaders().leaderOf(group).map(LeaderTable.Leader::node));
        MoveMeters.register(runtime.metrics(), state.images(), order, state.member());
        return new ControllerMoveService(
                proposals,
                controller,
                state.images(),
                state.member()::controllerReplica,
                order,
                replicas,
                runtime.threads().calls());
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
