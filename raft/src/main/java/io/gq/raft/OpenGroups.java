package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.StateMachine;
import io.gq.core.time.Batches;
import io.gq.raft.log.RecoveredLog;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.transport.PeerTls;
import io.gq.raft.transport.PeerTransport;
import io.gq.raft.wal.WriteAheadLog;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.DivisionStart;
import org.apache.ratis.server.impl.ElectionWindow;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.storage.GroupStorage;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' server with the groups that are open in it. Safe for use by many threads; one and the same group is added, renewed and removed by
 * one thread at a time.
 */
final class OpenGroups {

    private static final Logger LOG = LoggerFactory.getLogger(OpenGroups.class);

    /** Ratis would open every group that it finds in its storage directory. */
    private static final File NO_GROUPS = new File("/dev/null");

    private final RaftNode node;
    private final RaftConfig config;
    private final RaftEnvironment environment;
    private final IoThreads io;
    private final GroupFiles files;
    private final WriteAheadLog wal;
    private final RaftServer server;
    private final Map<GroupId, RatisGroup> groups = new ConcurrentHashMap<>();
    private final ElectionWindow elections = new ElectionWindow();
    private final Batches<GroupOwner> leadershipChanges;

    /** Closing the server waits for the groups that are starting. */
    private final ReadWriteLock starting = new ReentrantReadWriteLock();

    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    /** Makes a server that is not started yet. */
    OpenGroups(
            RaftNode node,
            RaftConfig config,
            RaftEnvironment environment,
            IoThreads io,
            GroupFiles files,
            WriteAheadLog wal,
            LeaderContacts leaderContacts)
            throws IOException {
        this.node = node;
        this.config = config;
        this.environment = environment;
        this.io = io;
        this.files = files;
        this.wal = wal;
        this.leadershipChanges = new Batches<>(
                task -> RaftEnvironment.run(io::afterRound, () -> RaftEnvironment.run(environment.events(), task)),
                owners -> owners.forEach(GroupOwner::tellLeadership));
        RaftProperties properties = config.properties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, PeerRpcType.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(NO_GROUPS));
        this.server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(node.self().toString()))
                .setStateMachineRegistry(this::machine)
                .setProperties(properties)
                .setParameters(
                        PeerRpcType.parameters(new PeerRpcType.Wiring(this::find, leaderContacts, transport(node))))
                .build();
        DivisionStart.prepare(server);
    }

    private PeerTransport.Setup transport(RaftNode of) {
        return new PeerTransport.Setup(
                of.kind().label(),
                of.bindHost(),
                of.bindPort(),
                environment.addresses().of(of.kind()),
                peer -> PeerId.parse(peer).node(),
                of.tls().map(RaftTls::contexts).orElse(PeerTls.NONE),
                io,
                config.requestTimeout(),
                PeerTransport.SILENCE_MAX,
                config.electionTimeoutMin());
    }

    /** Without the gate before it. */
    RaftServer server() {
        return server;
    }

    IoThreads io() {
        return io;
    }

    WriteAheadLog wal() {
        return wal;
    }

    ElectionWindow elections() {
        return elections;
    }

    /** The groups whose change of leadership the listener has yet to hear of. */
    Batches<GroupOwner> leadershipChanges() {
        return leadershipChanges;
    }

    Optional<RatisGroup> get(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    Optional<HostedGroup> find(GroupId group) {
        return get(group).map(RatisGroup::hosted);
    }

    VotingRights.Origin origin(GroupId group) {
        return files.registry()
                .find(group)
                .map(entry -> new VotingRights.Origin(!entry.founders().isEmpty(), entry.dismissal()))
                .orElse(new VotingRights.Origin(false, LogPosition.NONE));
    }

    Optional<ByteBuffer> unstoredRegistration(GroupId group) {
        return files.registry().unstored(group);
    }

    int count() {
        return groups.size();
    }

    Set<GroupId> ids() {
        return Set.copyOf(groups.keySet());
    }

    List<HostedGroup> all() {
        return groups.values().stream().map(RatisGroup::hosted).toList();
    }

    /** To be called before the group is added: Ratis asks for its machine. */
    void put(RatisGroup group) {
        groups.put(group.id(), group);
    }

    private void forget(HostedGroup hosted) {
        groups.computeIfPresent(hosted.id(), (id, present) -> present.hosted().equals(hosted) ? null : present);
    }

    /** Puts a group into the server and opens its gate. */
    void add(HostedGroup hosted) throws IOException {
        List<RaftPeer> firstVoters =
                files.founders(hosted.id()).stream().map(node.kind()::raftPeer).toList();
        starting.readLock().lock();
        try {
            DivisionStart.start(
                    server,
                    RaftGroup.valueOf(hosted.raftId(), firstVoters),
                    new GroupStorage(files.disk(), hosted.directory()));
            hosted.gate().open();
            ((PeerTransport) server.getServerRpc()).opened(hosted.raftId());
        } catch (RuntimeException e) {
            throw new IOException(
                    "group cannot be started: " + Replies.unwrap(e).getMessage(), e);
        } finally {
            starting.readLock().unlock();
        }
    }

    private org.apache.ratis.statemachine.StateMachine machine(RaftGroupId group) {
        return find(new GroupId(group.getUuid()))
                .orElseThrow(() -> new IllegalStateException("group " + group + " was not opened by its host"))
                .machine();
    }

    /**
     * Takes the group out of the server and puts it back with the same machine, under another adapter, so that Ratis begins at its
     * checkpoint. Where it throws, the group is out of the server and its machine open.
     */
    void renew(HostedGroup hosted, MachineOwner owner) throws IOException, DamagedReplicaException {
        StateMachine machine = hosted.machine().machine();
        boolean started = hosted.division().getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
        takeOut(hosted);
        wal.restore(hosted.id());
        RecoveredLog log = RecoveredLog.read(
                hosted.currentDirectory(),
                config.storedEntryBytesMax(),
                wal.ends().acknowledgedEnd(hosted.id()),
                wal.ends().beginOpening(hosted.id()),
                config.syncedLog(),
                environment.files());
        wal.ends()
                .openLog(
                        hosted.id(),
                        log.tail().endIndex(),
                        machine.checkpointed().index());
        log.continueFrom(machine.checkpointed());
        hosted.renew(
                new RatisStateMachine(hosted.id(), machine, log, hosted.proposals(), config, environment, owner),
                environment.scheduler());
        add(hosted);
        if (started) { // a replica that was removed meanwhile reports that only at its election timeout
            VotingRights.start(hosted.division(), "renewed");
        }
    }

    private void takeOut(HostedGroup hosted) {
        server.groupManagementAsync(GroupManagementRequest.newRemove(
                        clientId, server.getId(), callIds.incrementAndGet(), hosted.raftId(), false, false))
                .join();
    }

    /** Takes a fenced group out of the server and lets its machine go. */
    void remove(HostedGroup hosted) {
        hosted.machine().stopping();
        try {
            takeOut(hosted);
        } catch (CompletionException e) {
            LOG.debug("group was not in the server group={}", hosted.id(), e);
        }
        release(hosted);
    }

    /** Closes all groups and the server. */
    void close() {
        for (HostedGroup hosted : all()) {
            hosted.end("the server is shutting down");
            hosted.machine().stopping();
        }
        starting.writeLock().lock();
        try {
            server.getServerRpc().close(); // first, or the leaders would keep probing each group that has closed
            server.close();
        } catch (IOException e) {
            LOG.warn("raft server did not close kind={}", node.kind().label(), e);
        } finally {
            starting.writeLock().unlock();
        }
        all().forEach(this::release);
    }

    private void release(HostedGroup hosted) {
        hosted.awaitNotice();
        hosted.proposals().abandon("was closed");
        hosted.transfers().close();
        try {
            hosted.machine().close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot close state machine group={}", hosted.id(), e);
        }
        hosted.machine().closeLogFiles();
        forget(hosted);
        hosted.markClosed();
    }
}
