package io.gq.simulation.jvm;

import io.gq.simulation.world.World;

/** What {@code synchronized} calls in a rewritten class. Outside a run it does nothing: no two threads use those classes at once there. */
public final class Monitors {

    private Monitors() {}

    public static void enter(Object monitor) {
        World world = World.ofThread();
        if (world != null) {
            world.locks().enter(monitor, false);
        }
    }

    public static void enterPreemptibly(Object monitor) {
        World world = World.ofThread();
        if (world != null) {
            world.locks().enter(monitor, true);
        }
    }

    public static void exit(Object monitor) {
        World world = World.ofThread();
        if (world != null) {
            world.locks().exit(monitor);
        }
    }
}
