package io.gq.bench.compare;

import java.util.function.DoubleSupplier;

/** Repeats a load until its figure is steady, so that neither system is measured while its JIT compiler is still at work. */
final class Warming {
    static final int ROUNDS_MAX = 12;

    private static final double GAIN_MAX = 1.05;
    private static final int STEADY_ROUNDS = 2;

    private Warming() {}

    /**
     * The figure is steady once two rounds in a row improve on the best earlier round by at most 5 %.
     *
     * @param round runs the load once and returns a figure of which more is better
     * @return false if it was still improving after {@link #ROUNDS_MAX} rounds
     */
    static boolean untilSteady(DoubleSupplier round) {
        double best = round.getAsDouble();
        int steady = 0;
        for (int rounds = 1; rounds < ROUNDS_MAX && steady < STEADY_ROUNDS; rounds++) {
            double figure = round.getAsDouble();
            steady = figure > best * GAIN_MAX ? 0 : steady + 1;
            best = Math.max(best, figure);
        }
        return steady == STEADY_ROUNDS;
    }
}
