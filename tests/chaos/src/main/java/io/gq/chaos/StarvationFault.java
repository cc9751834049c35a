package io.gq.chaos;

import io.gq.testing.CpuLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** One broker, or each of them, gets far less CPU than the load needs. */
final class StarvationFault implements Fault {

    private final Testbed testbed;
    private final Victims victims;
    private final List<CpuLimit> limits = new ArrayList<>();
    private List<Integer> starved = List.of();

    StarvationFault(Testbed testbed, Victims victims) {
        this.testbed = testbed;
        this.victims = victims;
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        double cores = random.nextDouble(0.1, 0.2);
        starved = random.nextBoolean() ? victims.takeAll() : List.of(victims.take(random));
        for (int node : starved) {
            CpuLimit limit = new CpuLimit(node, cores);
            limits.add(limit);
            limit.add(testbed.broker(node).pid());
        }
        return String.format(Locale.ROOT, "brokers %s at %.2f cores", starved, cores);
    }

    @Override
    public void heal() {
        starved.forEach(victims::release);
        limits.forEach(CpuLimit::close);
    }
}
