package org.apache.ratis.server.impl;

import io.gq.raft.log.GroupLog;
import io.gq.raft.transport.PeerTransport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.impl.LeaderElection.ConfAndTerm;
import org.apache.ratis.server.impl.LeaderElection.Phase;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate's rounds of voting. Ratis' own election blocks one thread and starts another for each voter, which delays a failover of many
 * groups. Here no thread waits: the response that decides a round starts the next step, on its event loop if the write-ahead log takes
 * the votes. A round has no timer, because each of its requests ends by itself.
 *
 * <p>The role is checked and changed under one hold of the server's monitor. Otherwise a replica that has learned of a later term and
 * campaigns again could lead a term in which it was not elected.
 */
final class PooledElection {
    private static final Logger LOG = LoggerFactory.getLogger(PooledElection.class);

    private interface Step {
        void run() throws IOException;
    }

    private final RaftServerImpl server;
    private final GroupRuntime runtime;
    private final ElectionWindow window;
    private final GroupLog log;
    private final @Nullable ConfAndTerm forcedRound;
    private volatile boolean over;

    /** @param force whether to skip the pre-vote, in which case the new term has begun on return */
    PooledElection(RaftServerImpl server, GroupRuntime runtime, ElectionWindow window, boolean force) {
        this.server = server;
        this.runtime = runtime;
        this.window = window;
        this.log = (GroupLog) server.getRaftLog();
        try {
            this.forcedRound = force ? server.getState().initElection(Phase.ELECTION) : null;
        } catch (IOException e) {
            throw new IllegalStateException(server.getMemberId() + " cannot store its vote", e);
        }
    }

    /** Called under the server's monitor. */
    void start() {
        window.enter(this);
        if (!server.getInfo().isAlive()) { // closing takes no monitor, so it may have stopped this election already
            stop();
        } else if (forcedRound == null) {
            next(() -> startRound(Phase.PRE_VOTE));
        } else {
            ask(Phase.ELECTION, forcedRound);
        }
    }

    /** The server takes another role, or closes. */
    void stop() {
        over = true;
        window.leave(this);
    }

    private boolean isRunning() {
        return !over && server.getInfo().isCandidate() && server.getInfo().isAlive();
    }

    private void startRound(Phase phase) throws IOException {
        synchronized (server) {
            if (isRunning()) {
                ask(phase, server.getState().initElection(phase));
            }
        }
    }

    /** Neither a request nor a victory may precede the sync of the term and the candidate's own vote. */
    private void ask(Phase phase, ConfAndTerm round) {
        Ballot ballot = new Ballot(
                server.getId(), round.getConf(), phase, round.getTerm(), VotingRights.countsEmptyLogs(server));
        TermIndex last = server.getState().getLastEntry();
        CompletableFuture<?> unused =
                log.voteStored().thenRunAsync(() -> run(() -> send(phase, round, ballot, last)), runtime.rounds());
    }

    private void send(Phase phase, ConfAndTerm round, Ballot ballot, @Nullable TermIndex last) {
        Ballot.Result immediate = ballot.open();
        if (immediate != null || over) {
            report(phase, round, immediate);
            return;
        }
        for (RaftPeer voter : round.getConf().getOtherPeers(server.getId())) {
            RequestVoteRequestProto request = ServerProtoUtils.toRequestVoteRequestProto(
                    server.getMemberId(), voter.getId(), round.getTerm(), last, phase == Phase.PRE_VOTE);
            CompletableFuture<?> unused = ((PeerTransport) server.getServerRpc())
                    .requestVoteAsync(request)
                    .whenComplete((reply, failure) -> {
                        if (failure != null) {
                            report(phase, round, ballot.failed());
                        } else if (VotingRights.endIfAbandoned(server, reply.getTerm())) {
                            stop(); // also after the round is decided
                        } else {
                            report(phase, round, ballot.count(voter.getId(), reply));
                        }
                    });
        }
    }

    private void report(Phase phase, ConfAndTerm round, Ballot.@Nullable Result result) {
        if (result != null && !over) {
            next(() -> conclude(phase, round.getTerm(), result));
        }
    }

    private void conclude(Phase phase, long term, Ballot.Result result) throws IOException {
        synchronized (server) {
            if (!isRunning() || server.getState().getCurrentTerm() != term) {
                return;
            }
            switch (result.verdict()) {
                case WON -> {
                    if (phase == Phase.PRE_VOTE) {
                        startRound(Phase.ELECTION);
                    } else {
                        server.changeToLeader();
                    }
                }
                case LOST -> {
                    CompletableFuture<?> unused =
                            server.changeToFollowerAndPersistMetadata(result.term(), false, result);
                }
                case DISMISSED ->
                    runtime.execute(() -> run(this::leaveGroup)); // closing waits for steps that need the monitor
            }
        }
    }

    private void leaveGroup() {
        server.close();
        server.getStateMachine().event().notifyServerShutdown(server.getRoleInfoProto(), false);
    }

    private void next(Step step) {
        (log.votesWait() ? runtime : runtime.rounds()).execute(() -> run(step));
    }

    private void run(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            window.leave(this);
            if (server.getInfo().isAlive()) {
                LOG.error("election failed group={}", server.getMemberId(), e);
            }
        }
    }
}
