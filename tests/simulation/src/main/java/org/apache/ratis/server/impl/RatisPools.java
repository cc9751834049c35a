package org.apache.ratis.server.impl;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/** Lends {@link GroupTasks} to the simulation, for the pools that Ratis shuts down and waits for. */
public final class RatisPools {

    private RatisPools() {}

    public static ExecutorService on(Executor executor) {
        return new GroupTasks(executor);
    }
}
