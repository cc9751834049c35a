package io.gq.simulation.cluster;

import io.gq.core.objects.ObjectStore;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.World;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryObjectStore.Operation;
import java.io.IOException;
import java.util.Set;

/** The object store of a run. While it is faulty, calls are slow, fail or lose their responses, and it is sometimes down altogether. */
public final class SimulatedBucket implements MemoryObjectStore.Interceptor {

    private final World world;
    private final MemoryObjectStore store = new MemoryObjectStore();
    private boolean faulty;
    private long downUntilNanos;

    SimulatedBucket(World world) {
        this.world = world;
        store.intercept(this);
    }

    public void faulty(boolean enabled) {
        faulty = enabled;
    }

    ObjectStore store() {
        return store;
    }

    Set<String> names() {
        return store.names();
    }

    @Override
    public void before(Operation operation, String name) throws IOException {
        if (faulty && Draw.oneIn(world.random(), 300)) {
            downUntilNanos = world.nowNanos()
                    + Draw.millis(world.random(), 1_000, 15_000).toNanos();
            world.trace().reached("tiering: the store was down");
        }
        travel(operation + " " + name + " failed");
    }

    @Override
    public void after(Operation operation, String name) throws IOException {
        if (operation == Operation.GET && !name.contains("marker")) {
            world.trace().reached("tiering: evicted records were read");
        }
        travel(operation + " " + name + " lost its response");
    }

    private void travel(String failure) throws IOException {
        boolean slow = faulty && Draw.oneIn(world.random(), 40);
        world.current().orElseThrow().pause(Draw.millis(world.random(), 1, slow ? 4_000 : 20));
        if (faulty && (world.nowNanos() < downUntilNanos || Draw.oneIn(world.random(), 40))) {
            world.trace().print("store", () -> failure);
            throw new IOException(failure);
        }
    }
}
