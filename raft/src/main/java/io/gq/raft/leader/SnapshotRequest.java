package io.gq.raft.leader;

import io.gq.raft.transport.PeerLink;
import io.gq.raft.transport.PeerTransport;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a follower to install a snapshot when the leader's log no longer reaches back to what it needs. Only ever a notice: the replica copies
 * the files itself. For one thread at a time.
 */
final class SnapshotRequest {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRequest.class);
    private static final long RETRY_MS = 20;

    /** @param reply null where none came */
    record Answer(@Nullable InstallSnapshotReplyProto reply) {}

    private final LogAppender appender;
    private final PeerTransport transport;
    private final long term;
    private final Consumer<Answer> answers;
    private final Runnable backOff;
    private final LongConsumer pauseMs;
    private boolean asked;

    /**
     * @param term in which the leader leads whose appender this is
     * @param answers gets what is then to be given to {@link #onAnswer}; called by the event loop of another connection
     * @param backOff nothing is sent for a while, longer each time
     * @param pauseMs nothing is sent for so long
     */
    SnapshotRequest(
            LogAppender appender,
            PeerTransport transport,
            long term,
            Consumer<Answer> answers,
            Runnable backOff,
            LongConsumer pauseMs) {
        this.appender = appender;
        this.transport = transport;
        this.term = term;
        this.answers = answers;
        this.backOff = backOff;
        this.pauseMs = pauseMs;
    }

    /** Whether the follower was asked and has not answered. */
    boolean isOpen() {
        return asked;
    }

    /** Ratis promotes a new member only after it has answered a notice, even if it lacks no entry. */
    boolean isOwed() {
        FollowerInfo follower = appender.getFollower();
        return !follower.hasAttemptedToInstallSnapshot()
                && appender.getLeaderState().isFollowerBootstrapping(follower);
    }

    /** Asks where the follower needs it and was not asked yet. */
    void ask() {
        if (asked) {
            return;
        }
        TermIndex first = appender.shouldNotifyToInstallSnapshot();
        if (first == null) {
            return;
        }
        InstallSnapshotRequestProto notice = appender.newInstallSnapshotNotificationRequest(first);
        if (notice.getLeaderTerm() != term) {
            // Ratis writes the present term over what was read in an earlier one, and the follower believes it: see
            // DivergentTail.
            return;
        }
        asked = true;
        appender.getFollower().updateLastRpcSendTime(false);
        transport.installSnapshot(appender.getFollowerId(), notice, new PeerLink.Reply() {
            @Override
            public void answered(byte[] body) {
                try {
                    answers.accept(new Answer(InstallSnapshotReplyProto.parseFrom(body)));
                } catch (IOException e) {
                    answers.accept(new Answer(null));
                }
            }

            @Override
            public void failed(IOException cause) {
                answers.accept(new Answer(null));
            }
        });
    }

    void onAnswer(Answer answer) {
        asked = false;
        InstallSnapshotReplyProto reply = answer.reply();
        if (reply == null) {
            backOff.run();
            return;
        }
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case SUCCESS -> follower.setAttemptedToInstallSnapshot();
            case IN_PROGRESS -> pauseMs.accept(RETRY_MS);
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                long index = reply.getSnapshotIndex();
                LOG.info("follower has the snapshot follower={} index={}", follower.getName(), index);
                if (follower.getNextIndex() == index + 1) {
                    backOff.run(); // no news: whatever is in the way is not to be asked about without a pause
                }
                follower.setSnapshotIndex(index);
                follower.setAttemptedToInstallSnapshot();
                appender.getLeaderState().onFollowerCommitIndex(follower, index);
                follower.updateNextIndex(index + 1);
            }
            case NOT_LEADER -> {
                if (!appender.onFollowerTerm(reply.getTerm())) {
                    backOff.run();
                }
            }
            case SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
            default -> {
                LOG.warn("snapshot notice rejected follower={} result={}", follower.getName(), reply.getResult());
                backOff.run();
            }
        }
    }
}
