package io.gq.chaos;

import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The disk of one broker is damaged or lost while a second broker lags. The third broker, which then has the only intact copy of the
 * latest records, is paused for long enough that the other two could elect a leader without it. The fault starts and ends with a healthy
 * cluster, because only one damaged disk at a time has to be survived.
 */
final class DamageFault implements Fault {

    private static final Duration WHOLE_BEFORE = Duration.ofSeconds(20);
    private static final Duration WHOLE_AFTER = Duration.ofSeconds(60);
    private static final Duration LAG = Duration.ofSeconds(3);

    /** For the damaged broker to open its replicas, and for Raft's election timeout. */
    private static final Duration ELECTIONS = Duration.ofSeconds(10);

    private static final byte WAL_FILLER = (byte) 0xa5;
    private static final int BLOCK = 4096;
    private static final String SET_ASIDE = "/damaged/"; // replicas given up earlier, of no use to anybody

    static final Predicate<String> SEGMENT = name -> name.matches("\\d{20}\\.\\d+\\.log");
    static final Predicate<String> RAFT_LOG = name -> name.matches("log_(inprogress_)?\\d+(-\\d+)?");
    static final Predicate<String> WAL = name -> name.endsWith(".wal");
    static final Predicate<String> RAFT_META = name -> name.matches("raft-meta(\\.conf)?");

    /** What is done to a data directory; returns what it was. */
    interface Damage {
        String to(Path dataDir, RandomGenerator random) throws IOException, NotInjectedException;
    }

    /** What is done to one file with something in it. */
    private interface FileDamage {
        String to(Path file, long written, RandomGenerator random) throws IOException;
    }

    private final Testbed testbed;
    private final Victims victims;
    private final Damage damage;
    private final boolean mayNeedNewDisk;
    private List<Integer> taken = List.of();
    private final List<FixtureBroker> paused = new ArrayList<>();
    private boolean begun;

    /** @param mayNeedNewDisk whether the broker is allowed to depend on an operator who empties its data directory */
    DamageFault(Testbed testbed, Victims victims, Damage damage, boolean mayNeedNewDisk) {
        this.mayNeedNewDisk = mayNeedNewDisk;
        this.testbed = testbed;
        this.victims = victims;
        this.damage = damage;
    }

    /** The data directory is gone. */
    static Damage wipe() {
        return (dir, random) -> {
            DataFiles.deleteTree(dir);
            return "data directory deleted";
        };
    }

    /** Two bits of one file, near each other or not. */
    static Damage flip(Predicate<String> files) {
        return inOne(files, (file, written, random) -> {
            long first = (long) (random.nextDouble() * written);
            long second = (long) (random.nextDouble() * written);
            flipBit(file, first, random.nextInt(8));
            flipBit(file, second, random.nextInt(8));
            return "bits flipped at " + first + " and " + second;
        });
    }

    /** One bit near the end of one file, where damage resembles a torn write. */
    static Damage flipEnd(Predicate<String> files) {
        return inOne(files, (file, written, random) -> {
            long at = written - 1 - random.nextLong(Math.min(written, 32));
            flipBit(file, at, random.nextInt(8));
            return "bit flipped at " + at + " of " + written;
        });
    }

    /** A tail of one file, short more often than long. */
    static Damage truncate(Predicate<String> files) {
        return inOne(files, (file, written, random) -> {
            double share = random.nextDouble();
            long left = written - Math.max(1, (long) (share * share * share * written));
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.setLength(left);
            }
            return "cut from " + written + " to " + left;
        });
    }

    /** One block of one file, which is the last one half of the time. */
    static Damage zero(Predicate<String> files) {
        return inOne(files, (file, written, random) -> {
            long anywhere = random.nextLong(written) / BLOCK * BLOCK;
            return zeroBlock(file, random.nextBoolean() ? anywhere : Math.max(0, written - BLOCK), written);
        });
    }

    /** The last block of one file. */
    static Damage zeroEnd(Predicate<String> files) {
        return inOne(files, (file, written, random) -> zeroBlock(file, Math.max(0, written - BLOCK), written));
    }

    private static String zeroBlock(Path file, long at, long written) {
        int length = (int) Math.min(BLOCK, written - at);
        DataFiles.overwrite(file, at, new byte[length]);
        return "zeros in [" + at + ", " + (at + length) + ") of " + written;
    }

    private static Damage inOne(Predicate<String> files, FileDamage damage) {
        return (dir, random) -> {
            List<Path> found = DataFiles.all(dir).stream()
                    .filter(file -> !dir.relativize(file).toString().contains(SET_ASIDE))
                    .filter(file -> files.test(file.getFileName().toString()) && written(file) > 0)
                    .toList();
            if (found.isEmpty()) {
                throw new NotInjectedException("no file of this kind with anything in it");
            }
            Path file = found.get(random.nextInt(found.size()));
            return dir.relativize(file) + ": " + damage.to(file, written(file), random);
        };
    }

    /** The length of the file without the space that it has allocated for later. */
    static long written(Path file) {
        byte[] bytes = DataFiles.read(file);
        int end = bytes.length;
        byte unused = WAL.test(file.toString()) ? WAL_FILLER : 0;
        while (end > 0 && bytes[end - 1] == unused) {
            end--;
        }
        return end;
    }

    private static void flipBit(Path file, long position, int bit) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(position);
            int value = open.read();
            open.seek(position);
            open.write(value ^ (1 << bit));
        }
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        Recovery recovery = new Recovery(testbed);
        if (!recovery.awaitWhole(WHOLE_BEFORE)) {
            throw new NotInjectedException("not every broker is whole: " + recovery.reasons());
        }
        List<Integer> order = new ArrayList<>(victims.takeAll());
        Collections.shuffle(order, new Random(random.nextLong()));
        taken = List.copyOf(order);
        FixtureBroker victim = testbed.broker(order.get(0));
        FixtureBroker lagging = testbed.broker(order.get(1));
        FixtureBroker intact = testbed.broker(order.get(2));
        pause(lagging);
        Pause.of(LAG);
        victim.kill();
        pause(intact);
        String what = damage(victim, random);
        victim.start();
        lagging.resume();
        paused.remove(lagging);
        awaitListening(victim);
        Pause.of(ELECTIONS);
        return "broker " + victim.node() + ": " + what + "; broker " + lagging.node() + " lags, and broker "
                + intact.node() + " is paused";
    }

    private void pause(FixtureBroker broker) {
        broker.pause();
        paused.add(broker);
    }

    private String damage(FixtureBroker victim, RandomGenerator random) throws NotInjectedException {
        try {
            String what = damage.to(victim.dataDir(), random);
            begun = true;
            return what;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitListening(FixtureBroker broker) {
        long end = System.nanoTime() + WHOLE_AFTER.toNanos();
        while (broker.alive() && broker.get("/health/live").isEmpty() && System.nanoTime() < end) {
            Pause.of(Duration.ofMillis(200));
        }
    }

    @Override
    public void heal() {
        paused.forEach(FixtureBroker::resume);
        if (!begun) {
            taken.stream()
                    .map(testbed::broker)
                    .filter(broker -> !broker.alive())
                    .forEach(FixtureBroker::start);
        }
        Recovery recovery = new Recovery(testbed);
        if (begun && mayNeedNewDisk && !recovery.awaitWhole(WHOLE_BEFORE)) {
            FixtureBroker victim = testbed.broker(taken.get(0));
            if (victim.alive()) {
                victim.kill();
            }
            DataFiles.deleteTree(victim.dataDir());
            victim.start();
        }
        taken.forEach(victims::release);
        if (begun && !recovery.awaitWhole(WHOLE_AFTER)) {
            throw new IllegalStateException(
                    "not whole within " + WHOLE_AFTER.toSeconds() + " s: " + recovery.reasons());
        }
    }
}
