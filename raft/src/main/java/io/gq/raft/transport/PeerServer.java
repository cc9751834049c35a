package io.gq.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/** A Raft server whose votes need no thread while they are synced. */
public interface PeerServer extends RaftServer {

    /** Completes once the term and vote in the response are durable. What is chained to it must be short and take no lock. */
    CompletableFuture<RequestVoteReplyProto> requestVoteAsync(RequestVoteRequestProto request) throws IOException;

    /** Whether a request for a vote or an election is likely to block the calling thread. Asked on an event loop. */
    boolean voteMayWait(RaftRpcRequestProto request);
}
