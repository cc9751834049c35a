package io.gq.broker.node;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.host.CatchUp;
import io.gq.broker.host.ClusterClock;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.host.LedPartitions;
import io.gq.broker.host.LocalMember;
import io.gq.broker.metadata.ImageChange;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.NewPartitions;
import io.gq.broker.metadata.PeerSilence;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.metrics.FlowHistory;
import io.gq.broker.peer.Mesh;
import io.gq.broker.service.FollowerReads;
import io.gq.broker.service.ReadRedirects;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.core.activity.ClientConnections;
import io.gq.core.backup.PauseGate;
import io.gq.core.replication.BrokerHealth;
import io.gq.raft.GroupReplica;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** What a node holds in memory of itself and of the others. Empty at first; its parts fill it as they start, and share it. */
public final class NodeState {

    private final BrokerRuntime runtime;
    private final PeerTable peers = new PeerTable();
    private final LeaderTable leaders = new LeaderTable();
    private final HostedPartitions hosted = new HostedPartitions();
    private final LocalMember member = new LocalMember();
    private final PauseGate pauseGate = new PauseGate();
    private final TenantStorage tenants = new TenantStorage();
    private final PeerSilence silence;
    private final ClusterClock clock;
    private final CatchUp catchUp = new CatchUp(this::openReplicas);
    private final ImageHolder images;
    private final NewPartitions newPartitions;
    private final LedPartitions led;
    private final FollowerReads followerReads;
    private final ReadRedirects redirects;
    private final FlowHistory flows;
    private final ClientConnections connections;
    private final AtomicBoolean stopping = new AtomicBoolean();

    public NodeState(BrokerRuntime runtime) {
        this.runtime = runtime;
        this.flows = new FlowHistory(runtime.clock(), runtime.nanoClock());
        this.connections = new ClientConnections(runtime.clock());
        this.clock = new ClusterClock(member, runtime.clock(), runtime.nanoClock());
        this.images = new ImageHolder(ClusterImage.EMPTY, runtime.threads().metadata());
        this.newPartitions = new NewPartitions(images, runtime.nanoClock());
        images.onImage(image -> newPartitions.update());
        AtomicReference<ClusterImage> seen = new AtomicReference<>(ClusterImage.EMPTY);
        images.onImage(image -> leaders.forget(new ImageChange(seen.getAndSet(image), image).gone()));
        this.led = new LedPartitions(
                hosted,
                images,
                runtime.scheduler(),
                runtime.threads().calls(),
                runtime.threads().rounds(),
                runtime.nanoClock());
        BrokerConfig config = runtime.config();
        this.silence = new PeerSilence(peers, config.cluster().heartbeatInterval(), this::health, runtime.nanoClock());
        this.followerReads = new FollowerReads(
                config.rack(), config.fetch(), silence.limit(), hosted, leaders, catchUp, runtime.nanoClock());
        this.redirects = new ReadRedirects(
                config.rack(), config.fetch().followerReads(), silence.limit(), images::image, hosted, this::isRunning);
    }

    /** What the other brokers say of themselves. */
    public PeerTable peers() {
        return peers;
    }

    /** Who leads which group. */
    public LeaderTable leaders() {
        return leaders;
    }

    /** The replicas open here. */
    public HostedPartitions hosted() {
        return hosted;
    }

    public LedPartitions led() {
        return led;
    }

    public FollowerReads followerReads() {
        return followerReads;
    }

    public ReadRedirects redirects() {
        return redirects;
    }

    public FlowHistory flows() {
        return flows;
    }

    public ClientConnections connections() {
        return connections;
    }

    public LocalMember member() {
        return member;
    }

    /** Paused while a backup captures a restore point. */
    public PauseGate pauseGate() {
        return pauseGate;
    }

    public TenantStorage tenants() {
        return tenants;
    }

    /** For times that go into logs. */
    public InstantSource clock() {
        return clock;
    }

    /** Which of the replicas open here know their group's end. */
    public CatchUp catchUp() {
        return catchUp;
    }

    /** The cluster's metadata. */
    public ImageHolder images() {
        return images;
    }

    public NewPartitions newPartitions() {
        return newPartitions;
    }

    /** Whether this node is in a graceful stop. */
    public boolean stopping() {
        return stopping.get();
    }

    /** Returns false if the stop had already begun. */
    public boolean beginStop() {
        return stopping.compareAndSet(false, true);
    }

    public PeerSilence silence() {
        return silence;
    }

    /** Whether another broker counts as running; this node always does. */
    public boolean heardLately(NodeId other) {
        return other.equals(runtime.node()) || silence.isHeard(other);
    }

    private BrokerHealth health(NodeId other) {
        Mesh mesh = member.mesh();
        return mesh == null ? BrokerHealth.UNKNOWN : mesh.health(other);
    }

    /** The mesh notices a failure sooner than missing heartbeats do. */
    private boolean isRunning(NodeId other) {
        Mesh mesh = member.mesh();
        return heardLately(other)
                && peers.state(other).filter(peer -> !peer.stopping()).isPresent()
                && mesh != null
                && mesh.alive().contains(other);
    }

    private List<GroupReplica> openReplicas() {
        return Stream.concat(
                        member.controllerReplica().stream(),
                        hosted.all().stream().map(HostedPartition::group))
                .toList();
    }
}
