package io.gq.simulation;

/** A change of one line that breaks Raft, with the invariant that it violates. The Raft test must find it with the seeds' own faults. */
enum PlantedRaftFault {
    HALF_IS_A_MAJORITY(
            "org/apache/ratis/server/impl/PooledLeader",
            "indexes[(indexes.length - 1) / 2]",
            "indexes[indexes.length / 2]",
            "No majority"),
    ENTRY_OF_AN_EARLIER_TERM_IS_COMMITTED_BY_COUNTING(
            "io/gq/raft/log/GroupLog", " || file.term(index) != currentTerm", "", "Early commit"),
    CONFLICTING_ENTRY_IS_KEPT(
            "io/gq/raft/log/GroupLog",
            " && held.getTerm() == entry.getTerm()",
            "",
            "Logs differ|Lost entry|No majority|Early acknowledgement"),
    APPEND_CONTINUES_A_LOG_OF_ANOTHER_TERM(
            "org/apache/ratis/server/impl/DirectAppends",
            "|| request.getPreviousLog().getTerm() != last.getTerm()",
            "",
            "Logs differ"),
    UNKNOWN_CANDIDATE_GETS_A_SECOND_VOTE(
            "org/apache/ratis/server/impl/UnknownCandidates",
            "getCandidateTerm() > server",
            "getCandidateTerm() >= server",
            "Two votes"),
    ANY_FOUNDER_LEADS_THE_FIRST_TERM(
            "org/apache/ratis/server/impl/Candidacy",
            "!server.getId().equals(state.getVotedFor())",
            "false",
            "Two leaders"),
    VOTE_IS_SENT_BEFORE_ITS_SYNC(
            "io/gq/raft/GatedServer",
            "return afterVote(division, reply);",
            "return CompletableFuture.completedFuture(reply);",
            "Lost vote|Two votes"),
    VOTES_ARE_REQUESTED_BEFORE_THE_CANDIDATES_SYNC(
            "org/apache/ratis/server/impl/PooledElection",
            "log.voteStored()",
            "CompletableFuture.completedFuture(null)",
            "Lost vote|Two votes"),
    LOST_END_OF_THE_WRITE_AHEAD_LOG_GOES_UNNOTICED(
            "io/gq/raft/wal/WalEvidence", "content.damage().ifPresent(damage::add);", "", "Lost entry|Lost vote"),
    WRITE_AHEAD_LOG_IS_NOT_SYNCED("io/gq/raft/wal/WalFile", "file.force();", "", "No majority|Early acknowledgement"),
    READ_IS_CONFIRMED_BY_A_MINORITY(
            "io/gq/raft/leader/ReadRounds",
            "present > voters.size() / 2",
            "present > 0",
            "Stale read|Unconfirmed read"),
    READ_IS_CONFIRMED_BY_AN_ANSWER_TO_AN_EARLIER_APPEND(
            "io/gq/raft/leader/ReadRounds",
            ">= round.firstCallIds.get(peer)",
            ">= round.firstCallIds.get(peer) - 1",
            "Unconfirmed read"),
    READ_IS_CONFIRMED_BY_A_LEARNER(
            "io/gq/raft/leader/ReadRounds",
            "majority(configuration.getCurrentPeers(), leader.getId(), round.answered)",
            "round.answered.size() >= configuration.getCurrentPeers().size() / 2",
            "Unconfirmed read"),
    JOINT_ELECTION_IGNORES_THE_OLD_VOTERS(
            "org/apache/ratis/server/impl/Ballot",
            "return members.hasMajority(",
            "return members.getConf().hasMajority(",
            "Too few votes"),
    TRUNCATED_ENTRIES_ARE_REPLAYED(
            "io/gq/raft/wal/GroupLogFiles",
            "finish();\n            wal.release(group);",
            "finish();",
            "corrupt although its disk lost nothing|Lost entry|Logs differ"),
    NAME_OF_A_LOG_FILE_IS_NOT_SYNCED(
            "io/gq/raft/wal/GroupLogFiles",
            "segments.syncNames();\n            segments.write(",
            "segments.write(",
            "corrupt although its disk lost nothing|Lost entry"),
    COMMIT_NOTICE_IS_TAKEN_FOR_ANY_ENTRY_AT_ITS_INDEX(
            "io/gq/raft/FollowerCommits",
            "TermIndex.valueOf(notice.entryTerm(), notice.index()).equals(log.getTermIndex(notice.index()))",
            "log.getTermIndex(notice.index()) != null",
            "Lost entry|States differ"),
    RESENT_APPEND_IS_ACKNOWLEDGED_BEFORE_ITS_FLUSH(
            "io/gq/raft/AppendGate",
            "flushed(reply.getMatchIndex(), request.getLeaderTerm())",
            "flushed(reply.getFollowerCommit(), request.getLeaderTerm())",
            "Early acknowledgement"),
    REPLAY_DROPS_A_VOTE_IN_THE_STORED_TERM(
            "io/gq/raft/wal/WalReplay",
            "&& stored.getVotedFor().toString().isEmpty());",
            "&& logged.getVotedFor().toString().isEmpty());",
            "Lost vote"),
    DIVERGENT_ENTRY_MAKES_A_SNAPSHOT_NEEDLESS(
            "io/gq/raft/SnapshotNotice",
            "first.equals(log.getTermIndex(first.getIndex()))",
            "log.getTermIndex(first.getIndex()) != null",
            "declined a snapshot"),
    LEAVING_VOTER_CLOSES_AT_ITS_TIMEOUT(
            "org/apache/ratis/server/impl/Ballot",
            "members.containsInConf(self) || isLeaving()",
            "members.containsInConf(self)",
            "has no leader"),
    LEAVING_VOTER_GETS_AHEAD(
            "io/gq/raft/leader/JointLimit",
            "if (remaining.contains(follower))",
            "if (follower != null)",
            "has no leader"),
    LEAVING_VOTER_GETS_AHEAD_OF_A_NEW_LEADER(
            "io/gq/raft/leader/JointLimit",
            "&& members.getPeer(follower) == null",
            "&& follower == null",
            "has no leader"),
    SNAPSHOT_IS_LOADED_BEFORE_ITS_MEMBERS(
            "io/gq/raft/SnapshotNotice", "synchronized (group.division())", "synchronized (this)", "Outdated members"),
    LOG_IS_EMPTIED_BEFORE_THE_SNAPSHOT_COUNTS(
            "io/gq/raft/RatisStateMachine", "raiseCheckpoint(machine.checkpointed());", "", "Shortened log");

    private final String className;
    private final String right;
    private final String wrong;
    final String symptom;

    PlantedRaftFault(String className, String right, String wrong, String symptom) {
        this.className = className;
        this.right = right;
        this.wrong = wrong;
        this.symptom = symptom;
    }

    Mutation mutation() {
        return Mutation.of("raft", className, right, wrong);
    }
}
