package io.gq.simulation.cluster;

import java.util.Locale;

/** What can happen to a cluster. None of these may cost an acknowledged record, on however many brokers at once. */
public enum Fault {
    KILL,
    RESTART,
    POWER_LOSS,
    PAUSE,
    STARVATION,
    PARTITION,
    SLOW_NETWORK,
    FULL_DISK,
    FAILED_WRITE,
    DISK_STALL,
    LOST_DISK,
    BIT_ROT,
    CLOCK_JUMP;

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
