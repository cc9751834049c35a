package io.gq.chaos;

import io.gq.it.cluster.FixtureBroker;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The power of all machines fails right after the brokers came back from something that had kept them from syncing what they wrote. It
 * is still in the page cache when they read their logs again, and is lost now unless they took care of it before they acknowledged.
 */
final class UnsyncedFault implements Fault {

    /** Several entries are written meanwhile, small enough to lie in the Raft log alone, over more than a block together. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(150);

    private static final Duration DELAYED = Duration.ofMillis(800);
    private static final Duration FAILING = Duration.ofSeconds(1);
    private static final Duration ACKNOWLEDGED = Duration.ofSeconds(45);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final int RECORDS = 20;

    /** What keeps brokers from syncing. */
    private interface Trouble {
        void strike(Testbed testbed);
    }

    private final Testbed testbed;
    private final Victims victims;
    private final LongSupplier acknowledged;
    private final Trouble trouble;
    private List<Integer> taken = List.of();
    private boolean off;

    private UnsyncedFault(Testbed testbed, Victims victims, LongSupplier acknowledged, Trouble trouble) {
        this.testbed = testbed;
        this.victims = victims;
        this.acknowledged = acknowledged;
        this.trouble = trouble;
    }

    /** All are killed while they wait for their disks. */
    static Fault killed(Testbed testbed, Victims victims, LongSupplier acknowledged) {
        return new UnsyncedFault(testbed, victims, acknowledged, bed -> {
            bed.cluster().killAll();
            bed.shims().forEach(Shim::heal);
            bed.cluster().brokers().forEach(FixtureBroker::start);
        });
    }

    /** Syncs fail on all of them for a moment, as with storage that they share. */
    static Fault failed(Testbed testbed, Victims victims, LongSupplier acknowledged) {
        return new UnsyncedFault(testbed, victims, acknowledged, bed -> {
            bed.shims().forEach(shim -> shim.syncError(Shim.EIO));
            Pause.of(FAILING);
            bed.shims().forEach(Shim::heal);
        });
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        taken = victims.takeAll();
        testbed.shims().forEach(shim -> shim.syncDelay(SYNC_DELAY));
        Pause.of(DELAYED.plusMillis(random.nextInt((int) SYNC_DELAY.toMillis())));
        trouble.strike(testbed);
        awaitAcknowledgements();
        testbed.powerOff(taken);
        off = true;
        return "brokers " + taken + " lost power " + RECORDS + " acknowledgements later";
    }

    private void awaitAcknowledgements() throws NotInjectedException {
        long goal = acknowledged.getAsLong() + RECORDS;
        long end = System.nanoTime() + ACKNOWLEDGED.toNanos();
        while (acknowledged.getAsLong() < goal) {
            if (System.nanoTime() > end) {
                throw new NotInjectedException("nothing acknowledged within " + ACKNOWLEDGED.toSeconds() + " s");
            }
            Pause.of(POLL);
        }
    }

    @Override
    public void heal() {
        testbed.shims().forEach(Shim::heal);
        if (off) {
            testbed.powerOn(taken);
        }
        taken.forEach(victims::release);
        new Comeback(testbed).awaitWhole();
    }
}
