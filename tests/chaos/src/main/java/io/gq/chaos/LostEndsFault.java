package io.gq.chaos;

import io.gq.it.cluster.DataFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * All brokers are killed, and two lose the record of their logs' ends in one Raft server. Their logs are complete, but they cannot know that,
 * so the groups of that server wait for an operator, whose recovery must lose nothing.
 */
final class LostEndsFault implements Fault {

    private final Testbed testbed;
    private final Victims victims;
    private List<Integer> killed = List.of();

    LostEndsFault(Testbed testbed, Victims victims) {
        this.testbed = testbed;
        this.victims = victims;
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        killed = victims.takeAll();
        killed.forEach(node -> testbed.broker(node).kill());
        List<Integer> damaged = new ArrayList<>(killed);
        damaged.remove(random.nextInt(damaged.size()));
        String file = random.nextBoolean() ? "raft/synced-ends" : "controller/raft/synced-ends";
        damaged.forEach(
                node -> DataFiles.deleteTree(testbed.broker(node).dataDir().resolve(file)));
        return "brokers " + killed + "; " + file + " deleted on " + damaged;
    }

    @Override
    public void heal() {
        killed.forEach(node -> testbed.broker(node).start());
        new Operator(testbed).recoverPartitions();
        killed.forEach(victims::release);
    }
}
