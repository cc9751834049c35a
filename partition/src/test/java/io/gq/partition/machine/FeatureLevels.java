package io.gq.partition.machine;

/** The cluster's feature level over the course of a simulation. */
enum FeatureLevels {
    LEVEL_2(Integer.MAX_VALUE),
    LEVEL_3(0),
    UPGRADE(150);

    private final int finalizedAt;

    FeatureLevels(int finalizedAt) {
        this.finalizedAt = finalizedAt;
    }

    /** The level after the workload has acted so many times. */
    int at(int acts) {
        if (this == UPGRADE && acts >= 2 * finalizedAt) {
            return 4;
        }
        return acts < finalizedAt ? 2 : 3;
    }
}
