package io.gq.chaos;

import java.util.List;
import java.util.random.RandomGenerator;

/** SIGSTOP of one broker or all: they answer nothing, and their connections stay open. */
final class PauseFault implements Fault {

    private final Testbed testbed;
    private final Victims victims;
    private final boolean all;
    private List<Integer> paused = List.of();

    PauseFault(Testbed testbed, Victims victims, boolean all) {
        this.testbed = testbed;
        this.victims = victims;
        this.all = all;
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        paused = all ? victims.takeAll() : List.of(victims.take(random));
        paused.forEach(node -> testbed.broker(node).pause());
        return all ? "all brokers" : "broker " + paused.get(0);
    }

    @Override
    public void heal() {
        paused.forEach(node -> testbed.broker(node).resume());
        paused.forEach(victims::release);
    }
}
