package org.apache.ratis.server.impl;

import io.gq.core.time.Scheduler;
import io.gq.raft.transport.PeerTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
 * groups. Here no thread waits: the response that decides a round starts the next step in the pool.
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
    private final @Nullable ConfAndTerm forcedRound;
    private volatile boolean over;
    private volatile Scheduler.Cancellable timeout = () -> {};

    /** @param force whether to skip the pre-vote, in which case the new term is durable on return */
    PooledElection(RaftServerImpl server, GroupRuntime runtime, boolean force) {
        this.server = server;
        this.runtime = runtime;
        try {
            this.forcedRound = force ? server.getState().initElection(Phase.ELECTION) : null;
        } catch (IOException e) {
            throw new IllegalStateException(server.getMemberId() + " cannot store its vote", e);
        }
    }

    /** Called under the server's monitor. */
    void start() {
        if (forcedRound == null) {
            inPool(() -> startRound(Phase.PRE_VOTE));
        } else {
            ask(Phase.ELECTION, forcedRound);
        }
    }

    /** The server takes another role, or closes. */
    void stop() {
        over = true;
        timeout.cancel();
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

    private void ask(Phase phase, ConfAndTerm round) {
        Ballot ballot = new Ballot(
                server.getId(), round.getConf(), phase, round.getTerm(), VotingRights.countsEmptyLogs(server));
        Ballot.Result immediate = ballot.open();
        if (immediate != null) {
            report(phase, round, immediate);
            return;
        }
        Duration patience = Duration.ofMillis(server.getRandomElectionTimeout().toLong(TimeUnit.MILLISECONDS));
        timeout = runtime.scheduler().after(patience, () -> report(phase, round, ballot.expire()));
        TermIndex last = server.getState().getLastEntry();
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
            inPool(() -> conclude(phase, round.getTerm(), result));
        }
    }

    private void conclude(Phase phase, long term, Ballot.Result result) throws IOException {
        synchronized (server) {
            if (!isRunning() || server.getState().getCurrentTerm() != term) {
                return;
            }
            timeout.cancel();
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
                case UNDECIDED -> startRound(forcedRound == null ? Phase.PRE_VOTE : Phase.ELECTION);
                case DISMISSED -> inPool(this::leaveGroup); // closing waits for steps that need the monitor
            }
        }
    }

    private void leaveGroup() {
        server.close();
        server.getStateMachine().event().notifyServerShutdown(server.getRoleInfoProto(), false);
    }

    private void inPool(Step step) {
        runtime.execute(() -> {
            try {
                step.run();
            } catch (IOException | RuntimeException e) {
                if (server.getInfo().isAlive()) {
                    LOG.error("election failed group={}", server.getMemberId(), e);
                }
            }
        });
    }
}
