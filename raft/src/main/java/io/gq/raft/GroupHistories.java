package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.log.RecoveredLog;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts a group from its replica on this server, and keeps the replicas that such a recovery has abandoned from running. See {@link
 * History} and docs/internals/design/damaged-copies.md. Thread-safe.
 */
final class GroupHistories {

    private static final Logger LOG = LoggerFactory.getLogger(GroupHistories.class);
    private static final Distrust RESTARTING = new Distrust(true, "its recovery was started and has not finished");

    private final RaftNode node;
    private final RaftEnvironment environment;
    private final GroupFiles files;
    private final OpenGroups groups;
    private final DistrustedGroups distrusted;
    private final Map<GroupId, Long> leaderTerms = new ConcurrentHashMap<>();

    /** A restart and a rebuild of the same replica must not overlap. */
    private final Set<GroupId> changing = ConcurrentHashMap.newKeySet();

    GroupHistories(
            RaftNode node,
            RaftEnvironment environment,
            GroupFiles files,
            OpenGroups groups,
            DistrustedGroups distrusted) {
        this.node = node;
        this.environment = environment;
        this.files = files;
        this.groups = groups;
        this.distrusted = distrusted;
    }

    /** See {@link GroupHost#restartAlone}. The replica is distrusted until all of its files are written. */
    void restartAlone(GroupId group, LogPosition expected, long knownTerm, PayloadExamination payloads) {
        if (environment.features().acceptedLevel() < Feature.SURVIVOR_RECOVERY.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Recovery from a single replica needs feature level " + Feature.SURVIVOR_RECOVERY.level() + ".");
        }
        claim(group);
        try {
            long term = History.startAfter(
                    Math.max(Math.max(knownTerm, leaderTerms.getOrDefault(group, 0L)), ownTerm(group)),
                    node.self().node());
            groups.get(group).ifPresent(open -> stop(open, expected));
            distrusted.trust(
                    group,
                    expected,
                    payloads,
                    salvage -> salvage.restart(expected, term, node.kind().raftPeer(node.self())));
            LOG.warn("group restarted with this replica as its only member group={} term={}", group, term);
        } finally {
            changing.remove(group);
        }
    }

    private long ownTerm(GroupId group) {
        return groups.get(group)
                .map(open -> open.leadership().term())
                .or(() -> storedTerm(group))
                .orElse(0L);
    }

    private void stop(RatisGroup open, LogPosition expected) {
        GroupId group = open.id();
        DistrustedGroups.checkApproved(group, open.lastEntry(), expected);
        HostedGroup hosted = open.hosted();
        String reason = "an operator is recovering the group";
        if (!hosted.end(reason)) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is still closing");
        }
        try {
            distrusted.add(group, RESTARTING);
        } finally {
            groups.remove(hosted);
            environment.listener().failed(group, new GroupFailure(GroupFailure.Kind.DISMISSED, reason, null));
        }
    }

    /** See {@link GroupHost#leaderSeen}. */
    void leaderSeen(GroupId group, long term) {
        leaderTerms.merge(group, term, Math::max);
        groups.find(group).ifPresent(hosted -> hosted.machine().endIfAbandoned(term));
    }

    /**
     * Keeps a replica from opening if a leader of a later history is known.
     *
     * @throws BrokerException REPLICA_DAMAGED, after distrusting the replica
     */
    void checkOpening(GroupId group, long storedTerm) {
        if (History.isLater(leaderTerms.getOrDefault(group, 0L), storedTerm)) {
            distrusted.add(group, Distrust.ABANDONED);
            throw new BrokerException(ErrorCode.REPLICA_DAMAGED, "group " + group + ": " + Distrust.ABANDONED.reason());
        }
    }

    /**
     * Prepares a replica that was dismissed, and has its files quarantined if they belong to an earlier history.
     *
     * @throws BrokerException NO_QUORUM if the leader that dismissed the replica belongs to an abandoned history
     */
    RecoveredLog rebuild(GroupId group, LogPosition dismissal, RaftHost.Preparation preparation)
            throws IOException, DamagedReplicaException {
        claim(group);
        try {
            long stored = storedTerm(group).orElse(dismissal.term());
            if (History.isLater(stored, dismissal.term())) {
                throw new BrokerException(
                        ErrorCode.NO_QUORUM,
                        "The leader of group " + group + " was abandoned in a recovery, so this replica does not copy"
                                + " from it. Run gq-admin recover-partitions with the topic and partition.");
            }
            if (History.isLater(dismissal.term(), stored)) {
                distrusted.add(group, Distrust.ABANDONED);
            }
            return preparation.run();
        } finally {
            changing.remove(group);
        }
    }

    private Optional<Long> storedTerm(GroupId group) {
        try {
            groups.wal().replayIfWaiting(group);
            return Optional.of(
                    RaftLogFiles.readVote(files.disk(), files.directory(group).resolve("current"))
                            .getTerm());
        } catch (IOException | DamagedReplicaException e) {
            LOG.debug("no stored term group={}", group, e);
            return Optional.empty();
        }
    }

    private void claim(GroupId group) {
        if (!changing.add(group)) {
            throw new BrokerException(ErrorCode.NOT_READY, "group " + group + " is being recovered or rebuilt");
        }
    }
}
