package io.gq.broker.groups;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.host.LedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.placement.BrokerLoad;
import io.gq.coordinator.GroupCoordinator;
import io.gq.coordinator.GroupMetrics;
import io.gq.coordinator.TopicCatalog;
import io.gq.coordinator.TransactionCluster;
import io.gq.coordinator.TransactionCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.DryRun;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupService.Offset;
import io.gq.core.service.GroupView;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService.Listed;
import io.gq.core.service.TransactionService.Description;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.StagedOffsets;
import io.gq.proto.v1.TransactionRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Consumer groups, spread over shards. Hosts a shard for each partition of the coordinator's topic that is open here, and hands each call to
 * the one of its group. Safe for use by many threads.
 */
public final class ShardedGroupService implements GroupService {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final Environment env;
    private final CoordinatorTopicMaker topic;
    private final Map<GroupId, Shard> shards;
    private final boolean readOnly;
    private final ShardListings listings;
    private volatile ImageCatalog catalog;
    private volatile @Nullable TransactionCluster transactionCluster;

    /**
     * @param loads how much each broker has to do
     * @param rounds runs short steps
     * @param reads reads logs; may wait for disks
     * @param shards of a topic that is yet to be made
     * @param controllers the number of configured controllers
     * @param barrierTimeout bounds each round in which a leader makes sure that it leads
     */
    public record Environment(
            Router router,
            ImageHolder images,
            ExistingOffsets existingOffsets,
            HostedPartitions hosted,
            LeaderTable leaders,
            ControllerProposals proposals,
            MetadataChanges changes,
            Supplier<Map<NodeId, BrokerLoad>> loads,
            Scheduler scheduler,
            Executor rounds,
            Executor reads,
            InstantSource clock,
            LongSupplier nanoClock,
            RandomGenerator random,
            GroupMetrics metrics,
            int shards,
            int controllers,
            Duration barrierTimeout) {}

    public ShardedGroupService(Environment env) {
        this(env, new ConcurrentHashMap<>(), false);
    }

    private ShardedGroupService(Environment env, Map<GroupId, Shard> shards, boolean readOnly) {
        this.env = env;
        this.shards = shards;
        this.readOnly = readOnly;
        this.topic = new CoordinatorTopicMaker(
                env.images(), env.proposals(), env.changes()::propose, env.loads(), env.shards(), env.controllers());
        this.listings = new ShardListings(env, shards.values());
        this.catalog = new ImageCatalog(env.images().image());
    }

    /** Returns a view that describes groups and transactions. Instead of handing out a coordinator or creating their topic, it throws DRY_RUN_PASSED. */
    public ShardedGroupService readOnly() {
        return new ShardedGroupService(env, shards, true);
    }

    private void requireWritable() {
        if (readOnly) {
            throw DryRun.passed();
        }
    }

    /** Starts to host shards. Must be called before the first replica opens. */
    public void start(TransactionCluster cluster, LedPartitions led) {
        requireWritable();
        transactionCluster = cluster;
        // Followers read the log too, so that they can take over quickly.
        env.hosted().onAdded(replica -> {
            if (storesShard(replica)) {
                env.scheduler().after(Duration.ZERO, () -> host(replica.id()));
            }
        });
        env.scheduler().every(CHECK_INTERVAL, () -> shards.keySet().forEach(this::host));
        led.add(
                "groups",
                (replica, term) -> storesShard(replica)
                        ? new ShardDuty(() -> hostedShard(replica), term, listings::keepListing)
                        : null);
    }

    private static boolean storesShard(HostedPartition replica) {
        return replica.name().topic().equals(CoordinatorTopic.NAME);
    }

    private synchronized @Nullable Shard hostedShard(HostedPartition replica) {
        host(replica.id());
        Shard shard = shards.get(replica.id());
        return shard != null && shard.replica().equals(new HostedShardReplica(replica)) ? shard : null;
    }

    /** Opens the shard of a replica that serves, and stops one whose replica is gone or that has missed records. */
    private synchronized void host(GroupId group) {
        ShardReplica replica = env.hosted()
                .find(group)
                .filter(HostedPartition::serving)
                .map(HostedShardReplica::new)
                .orElse(null);
        Shard shard = shards.get(group);
        if (shard != null && (shard.over() || !shard.replica().equals(replica))) {
            shards.remove(group).stop();
        }
        if (replica != null) {
            shards.computeIfAbsent(group, id -> open(replica));
        }
    }

    private Shard open(ShardReplica replica) {
        PartitionLog log = new PartitionLog(replica, env.rounds(), env.reads(), env.clock(), env.barrierTimeout());
        Shard shard = new Shard(
                replica,
                log,
                new GroupCoordinator(
                        log,
                        this::catalog,
                        Objects.requireNonNull(transactionCluster),
                        env.scheduler(),
                        env.nanoClock(),
                        env.random(),
                        env.metrics()));
        shard.start();
        return shard;
    }

    /** Made when a group needs it: metadata change often. */
    private TopicCatalog catalog() {
        ClusterImage image = env.images().image();
        ImageCatalog known = catalog;
        if (known.version() != image.version()) {
            known = new ImageCatalog(image);
            catalog = known;
        }
        return known;
    }

    /** Runs a request at the group's coordinator, and reports every rejection through the result. */
    public <T> CompletableFuture<T> at(String group, Function<GroupCoordinator, CompletableFuture<T>> call) {
        try {
            return led(group).call(call);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #at}, for a request that logs nothing in the shard, and whose success depends on what the shard lacks. */
    <T> CompletableFuture<T> confirmedAt(String group, Function<GroupCoordinator, CompletableFuture<T>> call) {
        Shard shard = led(group);
        return shard.confirm().thenComposeAsync(leads -> call.apply(shard.coordinator()), env.reads());
    }

    public ShardListings listings() {
        requireWritable();
        return listings;
    }

    private TopicImage coordinatorTopic() {
        return env.images()
                .ready()
                .topic(CoordinatorTopic.NAME)
                .orElseThrow(() -> readOnly ? DryRun.passed() : topic.make());
    }

    private static PartitionImage shardOf(TopicImage topic, String group) {
        return topic.partitions()
                .get(CoordinatorTopic.shardOf(group, topic.partitions().size()));
    }

    /** @throws BrokerException with a retriable code if the shard of the group or transactional id has no leader */
    public NodeId leaderOf(String group) {
        TopicImage made = coordinatorTopic();
        PartitionImage partition = shardOf(made, group);
        return env.leaders()
                .leaderOf(partition.group())
                .orElseThrow(() -> env.router().elsewhere(made, partition))
                .node();
    }

    /** See {@link ExistingOffsets#of}. */
    public CompletableFuture<List<Offset>> ofExistingTopics(List<Offset> committed) {
        return env.existingOffsets().of(committed);
    }

    /** Returns the groups of every type that this broker coordinates. */
    List<GroupView> views() {
        return views(shards.values().stream()
                .filter(shard -> shard.replica().leadsReady())
                .map(ShardListings.Listed::new)
                .toList());
    }

    List<GroupView> views(List<ShardListings.Listed> listed) {
        return listed.stream()
                .flatMap(one ->
                        one
                                .coordinator()
                                .views(group ->
                                        shardOf(coordinatorTopic(), group).partition() == one.shard())
                                .stream())
                .toList();
    }

    /** Returns the shards that this broker leads. One that is still loading rejects calls with a retriable code. */
    public List<GroupCoordinator> leading() {
        requireWritable();
        return shards.values().stream()
                .filter(shard -> shard.replica().leadsReady())
                .map(Shard::coordinator)
                .toList();
    }

    /** A shard whose coordinator has taken over in this term. */
    public record Coordinated(GroupId group, long term, GroupCoordinator coordinator) {}

    /** Unlike {@link #leading}, leaves out the shards that are still loading. */
    public List<Coordinated> coordinated() {
        requireWritable();
        List<Coordinated> found = new ArrayList<>();
        shards.forEach((id, shard) ->
                shard.coordinatedTerm().ifPresent(term -> found.add(new Coordinated(id, term, shard.coordinator()))));
        return found;
    }

    /** Returns what transactions have staged in the groups that this broker coordinates. */
    public List<StagedOffsets> stagedOffsets() {
        return leading().stream()
                .flatMap(shard -> shard.stagedOffsets().stream())
                .toList();
    }

    /** @throws BrokerException with a retriable code unless this broker leads the shard of the group or transactional id */
    public GroupCoordinator coordinator(String group) {
        return led(group).coordinator();
    }

    /** Completes with what {@link TransactionCoordinator#describe} returns. */
    public CompletableFuture<TransactionRecord> describeTransaction(String id) {
        if (lacksCoordinators()) {
            throw new BrokerException(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, "Transactional id '" + id + "' is unknown.");
        }
        return find(id).coordinator().transactions().describe(id);
    }

    /** A view cannot create their topic, so it knows no group and no transaction without one. */
    private boolean lacksCoordinators() {
        return readOnly && env.images().current().topic(CoordinatorTopic.NAME).isEmpty();
    }

    private Shard led(String group) {
        Shard shard = find(group);
        requireWritable();
        return shard;
    }

    private Shard find(String group) {
        TopicImage made = coordinatorTopic();
        PartitionImage partition = shardOf(made, group);
        Shard shard = shards.get(partition.group());
        if (shard == null || !shard.replica().leadsReady()) {
            throw env.router().elsewhere(made, partition);
        }
        return shard;
    }

    @Override
    public CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat) {
        return at(heartbeat.group(), coordinator -> coordinator.heartbeat(heartbeat));
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member) {
        return at(group, coordinator -> coordinator.leave(group, member));
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets) {
        return at(group, coordinator -> coordinator.commit(group, member, epoch, offsets));
    }

    @Override
    public CompletableFuture<List<Offset>> committed(Principal principal, String group) {
        return at(group, coordinator -> coordinator.stableOffsets(group));
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String group) {
        if (lacksCoordinators()) {
            throw new BrokerException(ErrorCode.UNKNOWN_GROUP, "Group '" + group + "' does not exist.");
        }
        try {
            return find(group).call(coordinator -> coordinator.describe(group));
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<List<Listed>> list(Principal principal, List<Integer> wanted) {
        return (wanted.isEmpty() ? listings.ledIfAllHaveLeaders() : listings.led(wanted))
                .thenApply(listed -> listed.stream()
                        .flatMap(one -> one.coordinator().list().stream())
                        .toList());
    }

    /** How far the groups coordinated here are behind, by what the partitions' leaders said last. Does not wait. */
    public List<GroupLag> lags() {
        ClusterImage image = env.images().image();
        List<GroupLag> lags = new ArrayList<>();
        for (Shard shard : shards.values()) {
            if (shard.replica().leadsReady()) {
                shard.coordinator()
                        .offsets()
                        .forEach((group, offsets) -> offsets.forEach(offset -> image.topic(offset.topic())
                                .filter(known -> !offset.isSentinel()
                                        && offset.partition()
                                                < known.partitions().size())
                                .map(known -> known.partitions().get(offset.partition()))
                                .ifPresent(partition -> env.leaders()
                                        .endOf(partition.group())
                                        .ifPresent(end -> lags.add(new GroupLag(
                                                group,
                                                offset.name(),
                                                offset.partition(),
                                                offset.offset(),
                                                Math.max(0, end - offset.offset())))))));
            }
        }
        return lags;
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        return at(
                group,
                coordinator -> coordinator.delete(
                        group, principal.expectedId(Identity.Kind.GROUP, group).orElse("")));
    }
}
