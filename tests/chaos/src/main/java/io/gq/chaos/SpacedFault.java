package io.gq.chaos;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Lets the cluster recover before a fault. A broker can take longer to start than the schedule allows, and the slower workloads,
 * such as backups, complete nothing in a cluster that is never healthy. Faults that the schedule overlaps still overlap.
 */
record SpacedFault(Fault fault, Recovery recovery) implements Fault {

    private static final Duration RECOVERY = Duration.ofSeconds(60);

    @Override
    public void prepare() {
        var unused = recovery.awaitWhole(RECOVERY); // the end of the run reports a cluster that does not recover
        fault.prepare();
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        return fault.inject(random);
    }

    @Override
    public void heal() {
        fault.heal();
    }
}
