package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.BrokerHealth;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.StateMachine;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.internals.RatisInternals;
import io.gq.raft.log.RecoveredLog;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.transport.PeerTransport;
import io.gq.raft.wal.LoggedGroup;
import io.gq.raft.wal.WriteAheadLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis server with its groups.
 *
 * <pre>
 *   directory/groups/&lt;group&gt;/    what Ratis keeps: term and vote, configuration, log
 *   directory/wal/               recent entries and votes of all groups, see {@link WriteAheadLog}
 *   directory/synced-ends        how far each of those logs has been stored, see {@link SyncedEnds}
 *   directory/registry/&lt;group&gt;   the group was created here, see {@link GroupRegistry}
 *   directory/damaged/&lt;group&gt;-&lt;time&gt;/   damaged, dismissed and set aside, for a person to look at
 * </pre>
 *
 * <p>Ratis opens every group it finds when it starts, and starts none where one of them fails. So it is started without any, and each is
 * added by {@link #open} after its files were looked through.
 */
public final class RaftHost implements GroupHost {

    private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);

    static {
        // Ratis would end the process when a port is taken and, from then on, whenever any thread dies of an exception.
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        ExitUtils.setTerminateOnUncaughtException(false);
        Thread.setDefaultUncaughtExceptionHandler(before);
    }

    static final String WAL_DIRECTORY = "wal";

    private final RaftNode node;
    private final RaftConfig config;
    private final RaftEnvironment environment;
    private final SyncedEnds ends;
    private final GroupFiles files;
    private final NewGroups newGroups;
    private final DistrustedGroups distrusted;
    private final LeaderContacts leaderContacts;
    private final WriteAheadLog wal;
    private final OpenGroups groups;
    private final GroupHistories histories;
    private volatile boolean closing;

    private RaftHost(RaftNode node, RaftConfig config, RaftEnvironment environment, IoThreads io) throws IOException {
        this.node = node;
        this.config = config;
        this.environment = environment;
        this.leaderContacts = new LeaderContacts(environment.nanoClock());
        checkPresent(environment.files(), node);
        this.ends = SyncedEnds.read(environment.files(), node.directory(), node.storedLevel(), environment.features());
        this.files = new GroupFiles(environment.files(), node.directory(), node.self(), environment.clock(), ends);
        ends.create();
        this.newGroups = new NewGroups(files, node.self(), node.payloadDirectory());
        this.wal = openWal(io);
        Distrust lostLog =
                new Distrust(false, "the broker's write-ahead log or its record of the logs' ends was damaged");
        newGroups.resolveUnregistered(wal.isCorrupt() ? lostLog : null, wal::awaitsRestore);
        files.registerLost(wal.isCorrupt(), wal::awaitsRestore);
        this.distrusted = new DistrustedGroups(
                files.disk(), files.registry(), files::directory, this::hosted, wal, config.storedEntryBytesMax());
        if (wal.isCorrupt()) {
            distrusted.markAll(lostLog);
        }
        wal.start();
        this.groups = new OpenGroups(node, config, environment, io, files, wal, leaderContacts);
        this.histories = new GroupHistories(node, environment, files, groups, distrusted);
    }

    /** Without its registry and its groups, the server would take groups that it has voted in for new ones. */
    private static void checkPresent(StorageFiles disk, RaftNode node) {
        if (node.storedLevel() >= Feature.SYNC_WITNESSES.level()
                && Stream.of(SyncedEnds.NAME, "registry", "groups")
                        .noneMatch(name -> disk.exists(node.directory().resolve(name)))) {
            throw new BrokerException(
                    ErrorCode.STORAGE_ERROR,
                    node.directory()
                            + " is missing or empty, so this broker may have lost votes and records; start it with"
                            + " an empty data_dir, and it copies its replicas from the other brokers");
        }
    }

    /** Selects the write-ahead log of the server in that directory, and the record of its length. */
    public static Predicate<Path> writeAheadFiles(Path directory) {
        Path log = directory.resolve(WAL_DIRECTORY);
        Path ends = directory.resolve(SyncedEnds.NAME);
        return path -> path.startsWith(log) || path.equals(ends);
    }

    /** The controller's only gain is that it need not sync its recorded end. Groups with replicated durability wait for no sync. */
    private Features walFeatures() {
        return switch (node.kind()) {
            case PARTITIONS -> environment.features();
            case CONTROLLER -> () -> ends.isEnabled() ? Feature.SYNC_WITNESSES.level() : Feature.LEVEL_FIRST;
            case REPLICATED -> () -> Feature.LEVEL_FIRST;
        };
    }

    private WriteAheadLog openWal(IoThreads io) throws IOException {
        // On an event loop, the controller's syncs would delay the partitions' writes.
        Executor writer = node.kind() == RaftHostKind.CONTROLLER ? io.groups() : io::afterRound;
        return WriteAheadLog.open(new WriteAheadLog.Setup(
                environment.files(),
                node.directory().resolve(WAL_DIRECTORY),
                this::current,
                newGroups::payloadDirectory,
                newGroups,
                ends,
                walFeatures(),
                config.writeAheadFileBytes(),
                environment.nanoClock(),
                environment.scheduler(),
                writer,
                // Other loops keep adding records, so the loop that synced first would never stop doing it.
                io.lanes() > 1 ? io.groups() : writer,
                io.groups(),
                environment.background()));
    }

    /**
     * Starts a server without groups.
     *
     * @param io the event loops, which outlive the server
     * @throws BrokerException ADDRESS_IN_USE where the port is taken, INVALID_CONFIG where the certificates are of no use
     */
    public static RaftHost start(RaftNode node, RaftConfig config, RaftEnvironment environment, IoThreads io)
            throws IOException {
        checkFree(node, io);
        RaftHost host = new RaftHost(node, config, environment, io);
        try {
            host.server().start();
            if (node.kind() != RaftHostKind.CONTROLLER) { // one monitor is enough to log the JVM's pauses
                RatisInternals.stopPauseMonitor(host.server());
            }
        } catch (ExitUtils.ExitException e) {
            host.close();
            throw inUse(node, e);
        } catch (BindException e) {
            host.close();
            throw inUse(node, e);
        } catch (RuntimeException | IOException e) {
            host.close();
            throw e;
        }
        LOG.info(
                "raft server started kind={} peer={} port={} protocol={}",
                node.kind().label(),
                node.self(),
                host.port(),
                node.tls().isPresent() ? "TLS" : "PLAINTEXT");
        return host;
    }

    private static void checkFree(RaftNode node, IoThreads io) {
        try {
            io.checkFree(node.bindHost(), node.bindPort());
        } catch (IOException e) {
            throw inUse(node, e);
        }
    }

    private static BrokerException inUse(RaftNode node, Exception cause) {
        return new BrokerException(
                ErrorCode.ADDRESS_IN_USE,
                "the " + node.kind().label() + " Raft listener cannot bind to " + node.bindHost() + ":"
                        + node.bindPort() + "; choose a free port on this machine",
                cause);
    }

    @Override
    public int port() {
        return server().getServerRpc().getInetSocketAddress().getPort();
    }

    @Override
    public RaftHostKind kind() {
        return node.kind();
    }

    @Override
    public OptionalLong lastAppendNanos(NodeId from) {
        return leaderContacts.last(from);
    }

    @Override
    public boolean hears(NodeId from) {
        return transport().hears(from);
    }

    @Override
    public long voteRequests() {
        return transport().voteRequests();
    }

    private PeerTransport transport() {
        return (PeerTransport) server().getServerRpc();
    }

    @Override
    public void judgeBrokersBy(Function<NodeId, BrokerHealth> health) {
        // A starting broker votes for the controller before it joins the mesh.
        boolean votesEarly = node.kind() == RaftHostKind.CONTROLLER;
        transport()
                .support()
                .judgeBy(health.andThen(
                        verdict -> votesEarly && verdict == BrokerHealth.DEAD ? BrokerHealth.UNKNOWN : verdict));
    }

    @Override
    public void expectElections() {
        wal.expectVotes();
    }

    @Override
    public void reconnect(NodeId to) {
        transport().reconnect(to);
    }

    @Override
    public boolean isBacklogged(NodeId to) {
        return transport().isBacklogged(to);
    }

    @Override
    public RatisGroup open(GroupId group, Collection<PeerId> founders, StateMachineFactory factory) {
        return open(group, List.copyOf(founders), factory, false, LogPosition.NONE);
    }

    @Override
    public RatisGroup found(GroupId group, List<PeerId> founders, StateMachineFactory factory) {
        if (!wal.awaitsRestore(group)) {
            newGroups.registerIfLost(group);
        }
        if (node.kind() == RaftHostKind.CONTROLLER
                || !environment.features().has(Feature.JOURNALED_CREATION)
                || !founders.contains(node.self())
                || presence(group) != Presence.NONE
                || wal.awaitsRestore(group)) {
            return open(group, founders, factory);
        }
        RaftStorageMetadata vote = GroupFiles.firstVote(founders);
        boolean attemptedBefore = files.registry().isStored(group);
        RatisGroup founded = start(group, factory, () -> {
            if (node.kind() == RaftHostKind.PARTITIONS && !attemptedBefore) {
                newGroups.create(group, founders);
                return RecoveredLog.created(files.disk(), current(group), config.storedEntryBytesMax(), vote);
            }
            files.create(group, founders, vote, LogPosition.NONE);
            return readLog(group);
        });
        if (!attemptedBefore) {
            founded.allowFirstTerm();
        }
        return founded;
    }

    @Override
    public RatisGroup openEmpty(GroupId group, LogPosition dismissal, StateMachineFactory factory) {
        return open(group, List.of(), factory, true, dismissal);
    }

    private RatisGroup open(
            GroupId group,
            List<PeerId> founders,
            StateMachineFactory factory,
            boolean dismissed,
            LogPosition dismissal) {
        Optional<RatisGroup> open = groups.get(group);
        if (open.isPresent()) {
            if (open.get().hosted().ended()) {
                throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is still closing");
            }
            return open.get();
        }
        if (!founders.isEmpty() && !founders.contains(node.self())) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "founders: " + founders + " (expected: " + node.self() + " among them)");
        }
        Optional<RatisGroup> resumed = dismissed ? Optional.empty() : resume(group, factory);
        if (resumed.isPresent()) {
            return resumed.get();
        }
        Preparation preparation = () -> {
            if (dismissed && presence(group) == Presence.DISTRUSTED) {
                wal.discard(group);
            } else {
                wal.restore(group);
            }
            if (files.registry().unstored(group).isPresent()) { // its creation failed, so it has acknowledged nothing
                List<PeerId> first = files.founders(group);
                newGroups.syncDirectories();
                files.create(group, first, GroupFiles.firstVote(first), LogPosition.NONE);
            }
            files.prepare(group, founders, factory, dismissed, dismissal);
            return readLog(group);
        };
        return start(group, factory, dismissed ? () -> histories.rebuild(group, dismissal, preparation) : preparation);
    }

    /** Opens a group with the records that an earlier process has logged. Returns empty if there are none, or they have to be replayed. */
    private Optional<RatisGroup> resume(GroupId group, StateMachineFactory factory) {
        try (LoggedGroup logged = wal.claim(group).orElse(null)) {
            if (logged == null || !newGroups.isCreated(group)) {
                return Optional.empty();
            }
            ByteBuffer registration = files.registry().unstored(group).orElse(null);
            RecoveredLog log = registration == null
                    ? readLog(group)
                    : RecoveredLog.empty(files.disk(), current(group), config.storedEntryBytesMax());
            log.resume(logged, registration);
            return Optional.of(add(recover(group, log, factory)));
        } catch (DamagedReplicaException | IOException | UncheckedIOException e) {
            LOG.debug("replaying the write-ahead log before opening group={}", group, e);
            return Optional.empty();
        }
    }

    private Path current(GroupId group) {
        return files.directory(group).resolve("current");
    }

    private RecoveredLog readLog(GroupId group) throws IOException, DamagedReplicaException {
        return RecoveredLog.read(
                current(group),
                config.storedEntryBytesMax(),
                ends.acknowledgedEnd(group),
                ends.beginOpening(group),
                config.syncedLog(),
                environment.files());
    }

    /** Gets a group's files ready, and returns its log. */
    interface Preparation {
        RecoveredLog run() throws IOException, DamagedReplicaException;
    }

    private RatisGroup start(GroupId group, StateMachineFactory factory, Preparation preparation) {
        try {
            return add(recover(group, preparation.run(), factory));
        } catch (DamagedReplicaException e) {
            distrusted.tryAdd(group, Distrust.damaged(String.valueOf(e.getMessage())));
            GroupFailure failure = new GroupFailure(GroupFailure.Kind.DAMAGED, String.valueOf(e.getMessage()), e);
            RaftEnvironment.run(
                    environment.background(), () -> environment.listener().failed(group, failure));
            throw new BrokerException(ErrorCode.REPLICA_DAMAGED, "group: " + group + ": " + e.getMessage(), e);
        } catch (IOException | UncheckedIOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "group: " + group + ": " + e.getMessage(), e);
        }
    }

    private RatisGroup add(HostedGroup hosted) throws IOException {
        RatisGroup opened = new RatisGroup(hosted, server(), node.kind(), groups.io(), environment.scheduler());
        groups.put(opened);
        try {
            groups.add(hosted);
        } catch (IOException | RuntimeException e) {
            hosted.end("it could not be started");
            groups.remove(hosted);
            throw e;
        }
        LOG.debug(
                "group opened group={} applied={}",
                hosted.id(),
                hosted.machine().applied());
        return opened;
    }

    private HostedGroup recover(GroupId group, RecoveredLog log, StateMachineFactory factory)
            throws IOException, DamagedReplicaException {
        histories.checkOpening(group, log.vote().getTerm());
        LogTail tail = log.tail();
        StateMachine machine = factory.create(group);
        try {
            LogPosition position = machine.open(tail, log.loggedPayloads());
            if (tail.startIndex() > position.index() + 1) {
                throw new DamagedReplicaException(
                        "the checkpoint " + position + " precedes the start of the log at index " + tail.startIndex());
            }
            ends.openLog(group, log.storedEndIndex(), position.index());
            log.continueFrom(position);
            GroupOwner owner = new GroupOwner(groups, distrusted, environment);
            HostedGroup hosted =
                    new HostedGroup(group, server(), files.directory(group), machine, log, config, environment, owner);
            owner.owns(hosted);
            return hosted;
        } catch (DamagedReplicaException | IOException | RuntimeException e) {
            machine.close();
            throw e;
        }
    }

    @Override
    public void close(GroupId group) {
        Optional<HostedGroup> hosted = hosted(group);
        if (hosted.isPresent() && hosted.get().end("closed")) {
            groups.remove(hosted.get());
            LOG.info("group closed group={}", group);
        }
    }

    @Override
    public void damaged(GroupId group, String what) {
        hosted(group).ifPresent(hosted -> hosted.machine().damaged(what));
    }

    @Override
    public void storageFailed(GroupId group, Exception cause) {
        hosted(group)
                .ifPresent(
                        hosted -> hosted.machine().storageFailed("write or sync of the state machine's files", cause));
    }

    @Override
    public void condemn(GroupId group, String what) {
        hosted(group).ifPresent(hosted -> hosted.condemn(what));
    }

    @Override
    public void delete(GroupId group, StateMachineFactory factory) {
        // A replay in the background would race with the deletion.
        try (LoggedGroup unused = wal.claim(group).orElse(null)) {
            files.beginDelete(group);
            hosted(group).ifPresent(hosted -> hosted.machine().markDeleting());
            close(group);
            if (groups.get(group).isPresent()) { // it failed, and another thread may still be writing its state
                throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is still closing");
            }
            files.delete(group, factory);
            wal.discard(group);
            files.forget(group);
            LOG.info("group deleted group={}", group);
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "group: " + group + ": " + e.getMessage(), e);
        }
    }

    @Override
    public DistrustedGroups distrusted() {
        return distrusted;
    }

    @Override
    public void restartAlone(GroupId group, LogPosition expected, long knownTerm, PayloadExamination payloads) {
        histories.restartAlone(group, expected, knownTerm, payloads);
    }

    @Override
    public void leaderSeen(GroupId group, long term) {
        histories.leaderSeen(group, term);
    }

    @Override
    public Presence presence(GroupId group) {
        return files.presence(group);
    }

    @Override
    public Set<GroupId> groups() {
        return groups.ids();
    }

    @Override
    public Map<GroupId, Long> waitingWrites() {
        Map<GroupId, Long> waiting = new HashMap<>();
        groups.all().forEach(group -> group.waitingWrites().ifPresent(got -> waiting.put(group.id(), got)));
        return waiting;
    }

    @Override
    public boolean synced() {
        return node.kind() != RaftHostKind.REPLICATED;
    }

    @Override
    public Set<GroupId> known() {
        return files.known();
    }

    @Override
    public Optional<RatisGroup> group(GroupId group) {
        return groups.get(group);
    }

    @Override
    public boolean closedByItself() {
        return !closing && server().getLifeCycleState().isClosingOrClosed();
    }

    @Override
    public void hurryStop() {
        if (wal.keepAll()) {
            groups.all().forEach(group -> group.machine().leaveJournaled());
        }
    }

    @Override
    public void close() {
        closing = true;
        wal.beginStop(files.registry().unstoredCount());
        groups.close();
        wal.close();
        closeEnds();
        LOG.info("raft server closed kind={} peer={}", node.kind().label(), node.self());
    }

    private void closeEnds() {
        try (ends) {
            ends.sync();
        } catch (IOException e) {
            LOG.warn(
                    "cannot sync the ends of the logs kind={} cause={}",
                    node.kind().label(),
                    e.toString());
        }
    }

    /** Ratis' server, without the gate before it. */
    RaftServer server() {
        return groups.server();
    }

    Optional<HostedGroup> hosted(GroupId group) {
        return groups.find(group);
    }
}
