package io.gq.raft.transport;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.simulation.sockets.Sockets;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads the votes off one connection. A vote binds its replica from the moment at which it is sent. */
public final class VoteTap implements Sockets.Wiretap {

    /** A request for votes is the candidate's vote for itself. */
    public interface Listener {
        void voted(GroupId group, long term, PeerId voter, PeerId candidate);
    }

    private final Listener listener;
    private final Map<Long, RequestVoteRequestProto> asked = new HashMap<>();
    private boolean carriesAppends;

    private final FrameReader requests = new FrameReader() {
        @Override
        void onFrame(byte kind, long call, byte[] body) throws IOException {
            carriesAppends |= kind == Frame.APPEND;
            if (kind == Frame.VOTE) {
                RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(body);
                if (!request.getPreVote()) {
                    asked.put(call, request);
                    report(request, request.getServerRequest().getRequestorId());
                }
            }
        }
    };

    private final FrameReader responses = new FrameReader() {
        @Override
        void onFrame(byte kind, long call, byte[] body) throws IOException {
            RequestVoteRequestProto request = asked.remove(call);
            if (request != null
                    && kind == Frame.ANSWER
                    && RequestVoteReplyProto.parseFrom(body).getServerReply().getSuccess()) {
                report(request, request.getServerRequest().getReplyId());
            }
        }
    };

    public VoteTap(Listener listener) {
        this.listener = listener;
    }

    private void report(RequestVoteRequestProto request, ByteString voter) {
        RaftRpcRequestProto header = request.getServerRequest();
        listener.voted(
                new GroupId(RaftGroupId.valueOf(header.getRaftGroupId().getId()).getUuid()),
                request.getCandidateTerm(),
                PeerId.parse(voter.toStringUtf8()),
                PeerId.parse(header.getRequestorId().toStringUtf8()));
    }

    @Override
    public void fromClient(byte[] bytes) {
        read(requests, bytes);
    }

    @Override
    public void fromServer(byte[] bytes) {
        read(responses, bytes);
    }

    private void read(FrameReader reader, byte[] bytes) {
        try {
            if (!carriesAppends) { // votes have a connection of their own
                reader.channelRead(null, Unpooled.wrappedBuffer(bytes));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
