package io.gq.simulation.cluster;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Draws a broker's secrets and ids from the run's seed. */
final class SeededSecureRandom extends SecureRandom {

    private static final long serialVersionUID = 1L;

    private final transient RandomGenerator random;

    SeededSecureRandom(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public void nextBytes(byte[] bytes) {
        random.nextBytes(bytes);
    }
}
