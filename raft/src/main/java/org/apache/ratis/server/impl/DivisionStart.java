package org.apache.ratis.server.impl;

import io.gq.raft.internals.RatisInternals;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.GroupStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.MemoizedCheckedSupplier;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Starts a group on the calling thread. Ratis would start all groups on one thread, search the directories of all groups for each, sync a
 * lock file and register an MBean. The broker locks its data directory as a whole.
 */
public final class DivisionStart {
    private static final int WEAK_THREAD_GROUPS_JDK = 19;

    private DivisionStart() {}

    /** Must be called once, before the server's first group starts. */
    public static void prepare(RaftServer server) {
        try {
            RatisInternals.set(
                    server, "implExecutor", MemoizedSupplier.valueOf(MoreExecutors::newDirectExecutorService));
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    /** The group must not be in the server. If this throws, it is not. */
    public static void start(RaftServer server, RaftGroup group, GroupStorage storage) throws IOException {
        try {
            RaftServerProxy.ImplMap divisions = (RaftServerProxy.ImplMap) RatisInternals.value(server, "impls");
            boolean started = false;
            try {
                started = start(divisions.addNew(group, StartupOption.RECOVER).join(), storage);
            } finally {
                if (!started) {
                    CompletableFuture<?> unused = divisions.remove(group.getGroupId());
                }
            }
            if (!started) {
                throw new IOException("the group was closed while it was starting");
            }
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException(
                cause instanceof IllegalAccessException
                        ? "This JVM forbids changing final fields. Start it with --enable-final-field-mutation=ALL-UNNAMED."
                        : "unsupported Ratis version; gq requires 3.3.0",
                cause);
    }

    private static boolean start(RaftServerImpl division, GroupStorage storage)
            throws IOException, ReflectiveOperationException {
        dropThreadGroup(division);
        RatisInternals.set(division.getState(), "raftStorage", MemoizedCheckedSupplier.valueOf(() -> storage));
        RatisInternals.set(division, "jmxAdapter", new RaftServerJmxAdapter(division) {
            @Override
            boolean registerMBean() {
                return true;
            }
        });
        if (!division.start()) {
            return false;
        }
        VotingRights.startIfMember(division);
        return true;
    }

    /** Ratis creates one for each division. JDK 17 keeps it forever, and newer ones search all that are in use whenever one is added. */
    @SuppressWarnings("removal")
    private static void dropThreadGroup(RaftServerImpl division) throws ReflectiveOperationException {
        ThreadGroup own = division.getThreadGroup();
        RatisInternals.set(division, "threadGroup", own.getParent());
        if (Runtime.version().feature() < WEAK_THREAD_GROUPS_JDK) {
            own.destroy();
        }
    }
}
