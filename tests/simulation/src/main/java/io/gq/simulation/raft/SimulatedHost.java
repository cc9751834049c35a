package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.StateMachine;
import io.gq.raft.Distrust;
import io.gq.raft.GroupFailure;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.GroupTrust;
import io.gq.raft.PayloadExamination;
import io.gq.raft.Presence;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHostKind;
import io.gq.raft.RaftNode;
import io.gq.raft.StateMachineFactory;
import io.gq.simulation.network.Link;
import io.gq.testing.SimulatedJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** A Raft server: it opens, closes and deletes replicas, and carries their messages. */
final class SimulatedHost implements GroupHost {

    final RaftWorld raft;
    final RaftWorld.Site site;
    final RaftNode node;
    final RaftConfig config;
    final RaftEnvironment environment;

    private final Map<GroupId, StoredGroup> stored;
    private final SimulatedTrust trust;
    private final Map<GroupId, SimulatedReplica> open = new LinkedHashMap<>();
    private final Map<NodeId, Long> appendedNanos = new HashMap<>();

    SimulatedHost(
            RaftWorld raft,
            RaftWorld.Site site,
            RaftNode node,
            RaftConfig config,
            RaftEnvironment environment,
            Map<GroupId, StoredGroup> stored) {
        this.raft = raft;
        this.site = site;
        this.node = node;
        this.config = config;
        this.environment = environment;
        this.stored = stored;
        this.trust = new SimulatedTrust(stored);
    }

    /** The message is lost if the link is down, or the peer's replica is not open when it arrives. */
    void send(PeerId to, GroupId group, Consumer<Replica> message) {
        SimulatedHost target = raft.server(node.kind(), to.node()).orElse(null);
        if (target == null || !target.node.self().equals(to) || !site.process().alive()) {
            return;
        }
        Link link = site.host().linkTo(target.site.host());
        if (link.open()) {
            link.send(() ->
                    target.site.process().dispatch(() -> target.replica(group).ifPresent(message)));
        }
    }

    void appendReceived(PeerId leader) {
        appendedNanos.put(leader.node(), environment.nanoClock().getAsLong());
    }

    /** Closes a replica that has stopped by itself, and reports it. */
    void bury(Replica replica, GroupFailure failure) {
        if (failure.kind() == GroupFailure.Kind.DAMAGED) {
            trust.add(replica.id, Distrust.damaged(failure.message()));
        } else if (failure.kind() == GroupFailure.Kind.DISMISSED && replica.isMember()) {
            trust.add(replica.id, new Distrust(true, "the leader reports that this replica was removed"));
        }
        replica.release();
        open.remove(replica.id);
        environment.listener().failed(replica.id, failure);
    }

    @Override
    public GroupReplica open(GroupId group, Collection<PeerId> founders, StateMachineFactory factory) {
        if (!stored.containsKey(group)) {
            create(group, List.copyOf(founders), LogPosition.NONE);
        }
        return start(group, factory, false);
    }

    @Override
    public GroupReplica found(GroupId group, List<PeerId> founders, StateMachineFactory factory) {
        if (node.kind() == RaftHostKind.CONTROLLER
                || !environment.features().has(Feature.JOURNALED_CREATION)
                || stored.containsKey(group)) {
            return open(group, founders, factory);
        }
        StoredGroup created = create(group, founders, LogPosition.NONE);
        created.term = 1;
        created.votedFor = founders.get(0);
        return start(group, factory, true);
    }

    @Override
    public GroupReplica openEmpty(GroupId group, LogPosition dismissal, StateMachineFactory factory) {
        if (!open.containsKey(group) && presence(group) != Presence.PRESENT) {
            if (stored.containsKey(group)) {
                store(() -> factory.delete(group));
            }
            StoredGroup created = create(group, List.of(), dismissal);
            created.term = Math.max(0, dismissal.term());
            created.votedFor = node.self();
        }
        return start(group, factory, false);
    }

    private StoredGroup create(GroupId group, List<PeerId> founders, LogPosition dismissal) {
        store(site.disk()::write);
        Path payloads = node.payloadDirectory().resolve(group.toString());
        StoredGroup created = new StoredGroup(
                founders, dismissal, node.kind() == RaftHostKind.PARTITIONS ? new SimulatedJournal(payloads) : null);
        stored.put(group, created);
        return created;
    }

    private GroupReplica start(GroupId group, StateMachineFactory factory, boolean voted) {
        StoredGroup files = Objects.requireNonNull(stored.get(group));
        if (open.containsKey(group) && replica(group).isEmpty()) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is still closing");
        } else if (files.deleting) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "group " + group + " is being deleted");
        } else if (!open.containsKey(group)) {
            store(() -> open.put(group, new SimulatedReplica(recover(group, files, factory), voted)));
        }
        return Objects.requireNonNull(open.get(group));
    }

    private Replica recover(GroupId group, StoredGroup files, StateMachineFactory factory) throws IOException {
        if (files.distrust != null) {
            throw new BrokerException(ErrorCode.REPLICA_DAMAGED, "group " + group + ": " + files.distrust.reason());
        }
        StateMachine machine = factory.create(group);
        try {
            return new Replica(this, group, files, machine, files.recover(machine, environment.files()));
        } catch (DamagedReplicaException e) {
            machine.close();
            String what = String.valueOf(e.getMessage());
            site.disk().damaged(group + ": " + what);
            trust.add(group, Distrust.damaged(what));
            site.process()
                    .execute(() ->
                            environment.listener().failed(group, new GroupFailure(GroupFailure.Kind.DAMAGED, what, e)));
            throw new BrokerException(ErrorCode.REPLICA_DAMAGED, "group: " + group + ": " + what, e);
        } catch (IOException | RuntimeException e) {
            machine.close();
            throw e;
        }
    }

    @Override
    public void close(GroupId group) {
        replica(group).ifPresent(replica -> {
            replica.fence();
            replica.release();
            open.remove(group);
        });
    }

    @Override
    public void delete(GroupId group, StateMachineFactory factory) {
        StoredGroup files = stored.get(group);
        if (files == null) {
            return;
        }
        store(site.disk()::write);
        files.deleting = true;
        files.distrust = null;
        close(group);
        if (open.containsKey(group)) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is still closing");
        }
        store(() -> factory.delete(group));
        stored.remove(group);
    }

    private interface Change {
        void run() throws IOException;
    }

    private static void store(Change change) {
        try {
            change.run();
        } catch (IOException | UncheckedIOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, String.valueOf(e.getMessage()), e);
        }
    }

    private Optional<Replica> replica(GroupId group) {
        return Optional.ofNullable(open.get(group))
                .map(SimulatedReplica::replica)
                .filter(replica -> !replica.fenced());
    }

    @Override
    public void damaged(GroupId group, String what) {
        replica(group).ifPresent(replica -> replica.fail(GroupFailure.Kind.DAMAGED, what, null));
    }

    @Override
    public void storageFailed(GroupId group, Exception cause) {
        replica(group)
                .ifPresent(replica -> replica.fail(GroupFailure.Kind.STORAGE, "write of the state machine", cause));
    }

    @Override
    public void condemn(GroupId group, String what) {
        replica(group).ifPresent(replica -> {
            site.disk().damaged(group + ": " + what);
            replica.condemned = what;
        });
    }

    @Override
    public GroupTrust distrusted() {
        return trust;
    }

    @Override
    public void restartAlone(GroupId group, LogPosition expected, long knownTerm, PayloadExamination payloads) {
        throw SimulatedTrust.recoveryLosesData();
    }

    @Override
    public void leaderSeen(GroupId group, long term) {
        throw SimulatedTrust.recoveryLosesData();
    }

    @Override
    public Presence presence(GroupId group) {
        if (!stored.containsKey(group)) {
            return Presence.NONE;
        }
        return trust.why(group).isPresent() ? Presence.DISTRUSTED : Presence.PRESENT;
    }

    @Override
    public Set<GroupId> groups() {
        return new LinkedHashSet<>(open.keySet());
    }

    @Override
    public Set<GroupId> known() {
        return new LinkedHashSet<>(stored.keySet());
    }

    @Override
    public Optional<SimulatedReplica> group(GroupId group) {
        return Optional.ofNullable(open.get(group));
    }

    @Override
    public Map<GroupId, Long> waitingWrites() {
        Map<GroupId, Long> waiting = new HashMap<>();
        open.forEach((group, opened) -> {
            RaftLog log = opened.replica().log;
            if (log.last().index() > log.flushedIndex() && !opened.replica().fenced()) {
                waiting.put(group, log.flushedIndex());
            }
        });
        return waiting;
    }

    @Override
    public boolean synced() {
        return config.syncedLog();
    }

    @Override
    public int port() {
        return node.bindPort();
    }

    @Override
    public RaftHostKind kind() {
        return node.kind();
    }

    @Override
    public OptionalLong lastAppendNanos(NodeId from) {
        Long nanos = appendedNanos.get(from);
        return nanos == null ? OptionalLong.empty() : OptionalLong.of(nanos);
    }

    @Override
    public boolean hears(NodeId from) {
        return raft.server(node.kind(), from)
                .filter(server -> server.site.process().alive())
                .isPresent();
    }

    /** Messages need no connection here. */
    @Override
    public void reconnect(NodeId to) {}

    @Override
    public boolean closedByItself() {
        return false;
    }

    @Override
    public void close() {
        groups().forEach(this::close);
    }
}
