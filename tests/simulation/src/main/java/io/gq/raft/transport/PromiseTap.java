package io.gq.raft.transport;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.simulation.sockets.Sockets;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads the votes and the acknowledgements off one connection. Each binds its replica from the moment at which it is sent. */
public final class PromiseTap implements Sockets.Wiretap {

    /** Hears of each promise as it is sent. */
    public interface Listener {

        /** A request for votes is the candidate's vote for itself. */
        void voted(GroupId group, long term, PeerId voter, PeerId candidate);

        void denied(GroupId group, long term, PeerId voter, PeerId candidate);

        /** @param last entry of the append, or {@link LogPosition#NONE} for a heartbeat */
        void acknowledged(GroupId group, long term, PeerId follower, LogPosition last);

        /** The follower claims to hold the first entry of the leader's log, or a snapshot that covers it. */
        void agreed(GroupId group, PeerId follower, LogPosition first);
    }

    private record Append(long term, LogPosition last) {}

    private final Listener listener;
    private final Map<Long, RequestVoteRequestProto> votes = new HashMap<>();
    private final Map<Long, Append> appends = new HashMap<>();

    /** The first entry of the leader's log, for each snapshot notice. */
    private final Map<Long, TermIndexProto> notices = new HashMap<>();

    private final FrameReader requests = new FrameReader() {
        @Override
        void onFrame(byte kind, long call, byte[] body) throws IOException {
            if (kind == Frame.APPEND) {
                AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(body);
                appends.put(call, new Append(request.getLeaderTerm(), lastEntry(request)));
            } else if (kind == Frame.INSTALL_SNAPSHOT) {
                notices.put(
                        call,
                        InstallSnapshotRequestProto.parseFrom(body)
                                .getNotification()
                                .getFirstAvailableTermIndex());
            } else if (kind == Frame.VOTE) {
                RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(body);
                if (!request.getPreVote()) {
                    votes.put(call, request);
                    reportVote(request, request.getServerRequest().getRequestorId());
                }
            }
        }
    };

    private final FrameReader responses = new FrameReader() {
        @Override
        void onFrame(byte kind, long call, byte[] body) throws IOException {
            RequestVoteRequestProto vote = votes.remove(call);
            Append append = appends.remove(call);
            TermIndexProto first = notices.remove(call);
            if (kind != Frame.ANSWER) {
                return;
            }
            if (append != null) {
                RaftRpcReplyProto reply =
                        AppendEntriesReplyProto.parseFrom(body).getServerReply();
                if (reply.getSuccess()) {
                    listener.acknowledged(
                            group(reply.getRaftGroupId()), append.term(), peer(reply.getReplyId()), append.last());
                }
            } else if (first != null) {
                reportAgreement(first, InstallSnapshotReplyProto.parseFrom(body));
            } else if (vote != null) {
                reportResponse(vote, RequestVoteReplyProto.parseFrom(body));
            }
        }
    };

    public PromiseTap(Listener listener) {
        this.listener = listener;
    }

    private static LogPosition lastEntry(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            return LogPosition.NONE;
        }
        LogEntryProto last = request.getEntries(request.getEntriesCount() - 1);
        return new LogPosition(last.getTerm(), last.getIndex());
    }

    /** The leader counts a follower that needs no snapshot as if it had acknowledged the index in its response. */
    private void reportAgreement(TermIndexProto first, InstallSnapshotReplyProto reply) {
        if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED
                && reply.getSnapshotIndex() == first.getIndex()) {
            RaftRpcReplyProto header = reply.getServerReply();
            listener.agreed(
                    group(header.getRaftGroupId()),
                    peer(header.getReplyId()),
                    new LogPosition(first.getTerm(), first.getIndex()));
        }
    }

    private void reportResponse(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        RaftRpcRequestProto header = request.getServerRequest();
        if (reply.getServerReply().getSuccess()) {
            reportVote(request, header.getReplyId());
        } else {
            listener.denied(
                    group(header.getRaftGroupId()),
                    request.getCandidateTerm(),
                    peer(header.getReplyId()),
                    peer(header.getRequestorId()));
        }
    }

    private void reportVote(RequestVoteRequestProto request, ByteString voter) {
        RaftRpcRequestProto header = request.getServerRequest();
        listener.voted(
                group(header.getRaftGroupId()), request.getCandidateTerm(), peer(voter), peer(header.getRequestorId()));
    }

    private static GroupId group(RaftGroupIdProto id) {
        return new GroupId(RaftGroupId.valueOf(id.getId()).getUuid());
    }

    private static PeerId peer(ByteString id) {
        return PeerId.parse(id.toStringUtf8());
    }

    @Override
    public void fromClient(byte[] bytes) {
        read(requests, bytes);
    }

    @Override
    public void fromServer(byte[] bytes) {
        read(responses, bytes);
    }

    private static void read(FrameReader reader, byte[] bytes) {
        try {
            reader.channelRead(null, Unpooled.wrappedBuffer(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
