package io.gq.simulation.machine;

import io.gq.core.GroupId;
import io.gq.core.replication.Leadership;
import io.gq.raft.GroupFailure;
import io.gq.raft.GroupListener;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftNode;
import io.gq.raft.transport.IoThreads;
import io.gq.simulation.world.SimulatedProcess;
import java.io.IOException;
import java.util.Optional;

/** Starts the real Raft servers of one process, and fails the run if a replica stops for a reason that no fault explains. */
public record WatchedRaft(Machines machines, Machine machine, SimulatedProcess process, IoThreads io) {

    /** Without TLS, whose random bytes no seed could repeat. */
    public RaftHost start(RaftNode node, RaftConfig config, RaftEnvironment given) throws IOException {
        RaftNode plaintext = new RaftNode(
                node.kind(),
                node.self(),
                node.directory(),
                node.payloadDirectory(),
                node.storedLevel(),
                node.bindHost(),
                node.bindPort(),
                Optional.empty());
        RaftEnvironment watched = new RaftEnvironment(
                given.files(),
                given.logCache(),
                given.features(),
                given.addresses(),
                given.snapshots(),
                new Failures(given.listener()),
                given.clock(),
                given.nanoClock(),
                given.scheduler(),
                given.events(),
                given.background());
        RaftHost server = RaftHost.start(plaintext, config, watched, io);
        machines.invariants().watch(process, server);
        for (GroupId group : server.distrusted().groups()) {
            server.distrusted()
                    .why(group)
                    .filter(why -> why.reason().contains("damaged"))
                    .ifPresent(why -> machine.disk().damaged("group " + group + ": " + why.reason()));
        }
        return server;
    }

    private final class Failures implements GroupListener {

        private final GroupListener next;

        Failures(GroupListener next) {
            this.next = next;
        }

        @Override
        public void leadershipChanged(GroupId group, Leadership leadership) {
            next.leadershipChanged(group, leadership);
        }

        @Override
        public void damaged(GroupId group, String what) {
            process.checkAlive();
            machine.disk().damaged("group " + group + ": " + what);
            next.damaged(group, what);
        }

        @Override
        public void failed(GroupId group, GroupFailure failure) {
            process.checkAlive();
            process.world().trace().reached("raft: a replica failed with " + failure.kind());
            switch (failure.kind()) {
                case DAMAGED -> machine.disk().damaged("group " + group + ": " + failure.message());
                case DEFECT, UNSUPPORTED, ABANDONED ->
                    process.world()
                            .fail(new AssertionError(
                                    "A replica of group " + group + " failed: " + failure.message(), failure.cause()));
                case STORAGE, DISMISSED -> {}
            }
            next.failed(group, failure);
        }
    }
}
