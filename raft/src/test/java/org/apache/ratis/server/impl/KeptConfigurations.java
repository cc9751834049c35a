package org.apache.ratis.server.impl;

import io.gq.raft.internals.RatisInternals;
import org.apache.ratis.server.RaftServer;

/** Counts the configurations that a replica holds in memory. */
public final class KeptConfigurations {

    private KeptConfigurations() {}

    /** Leaves out the initial configuration. */
    public static int of(RaftServer.Division division) throws ReflectiveOperationException {
        ServerState state = ((RaftServerImpl) division).getState();
        return ((ConfigurationManager) RatisInternals.value(state, "configurationManager")).numOfConf() - 1;
    }
}
