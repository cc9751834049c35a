package io.gq.simulation.world;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Random choices. */
public final class Draw {

    private Draw() {}

    /** @param choices in an order that is the same in every run, which rules out {@code Set.of} and {@code Map.of} */
    public static <T> T oneOf(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** At least one; one seed in ten has all. */
    public static <T> List<T> some(Collection<T> all, RandomGenerator random) {
        RandomGenerator own = new SplittableRandom(random.nextLong());
        double share = own.nextInt(10) == 0 ? 1 : own.nextDouble(0.15, 0.65);
        int certain = own.nextInt(all.size());
        List<T> choices = List.copyOf(all);
        return IntStream.range(0, all.size())
                .filter(i -> own.nextDouble() < share || i == certain)
                .mapToObj(choices::get)
                .toList();
    }

    public static boolean oneIn(RandomGenerator random, int chances) {
        return random.nextInt(chances) == 0;
    }

    /** Both bounds are inclusive. */
    public static int between(RandomGenerator random, int min, int max) {
        return random.nextInt(min, max + 1);
    }

    public static Duration millis(RandomGenerator random, long min, long max) {
        return Duration.ofMillis(random.nextLong(min, max + 1));
    }

    public static String uuid(RandomGenerator random) {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }
}
