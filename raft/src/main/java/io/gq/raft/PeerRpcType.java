package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.raft.leader.Admission;
import io.gq.raft.leader.GroupAppender;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.transport.PeerTransport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Our transport, with the gate before the server. Public because Ratis makes it by its class name. */
public final class PeerRpcType implements RpcType {

    private static final String WIRING = "gq.raft.wiring";

    record Wiring(GatedServer.Groups groups, LeaderContacts leaderContacts, PeerTransport.Setup setup) {}

    static Parameters parameters(Wiring wiring) {
        Parameters parameters = new Parameters();
        parameters.put(WIRING, wiring, Wiring.class);
        return parameters;
    }

    @Override
    public String name() {
        return "GQ";
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this, parameters.getNonNull(WIRING, Wiring.class));
    }

    private record Factory(RpcType type, Wiring wiring) implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState state, FollowerInfo follower) {
            GroupId group = new GroupId(division.getMemberId().getGroupId().getUuid());
            HostedGroup hosted = wiring.groups()
                    .find(group)
                    .orElseThrow(() -> new IllegalStateException("group " + group + " is not hosted"));
            Admission admission = hosted.admission()
                    .filter(running ->
                            running.peer().toString().equals(follower.getId().toString()))
                    .orElse(null);
            PeerTransport transport = (PeerTransport) division.getRaftServer().getServerRpc();
            IoThreads threads = wiring.setup().threads();
            return new GroupAppender(
                    division,
                    state,
                    follower,
                    hosted.readRounds(),
                    hosted.readers(),
                    admission,
                    transport,
                    threads.catchUp());
        }

        @Override
        public PeerTransport newRaftServerRpc(RaftServer server) {
            return new PeerTransport(
                    wiring.setup(),
                    type,
                    GatedServer.of(server, wiring.groups(), wiring.leaderContacts()),
                    this::mayWait,
                    new FollowerCommits(wiring.groups())::heard,
                    new IdleFollowers(wiring.groups()));
        }

        private boolean mayWait(AppendEntriesRequestProto request) {
            return wiring.groups()
                    .find(GatedServer.groupOf(request.getServerRequest()))
                    .filter(group -> group.appendMayWait(request.getLeaderTerm()))
                    .isPresent();
        }
    }
}
