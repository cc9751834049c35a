package io.gq.simulation.machine;

import java.util.Locale;

/** What can happen to a cluster. None of these may cost an acknowledged record, on however many brokers at once. */
public enum Fault {
    KILL,
    RESTART,
    POWER_LOSS,
    POWER_LOSS_AFTER_VOTE,
    PAUSE,
    STARVATION,
    PREEMPTION,
    PARTITION,
    SLOW_NETWORK,
    CONNECTION_RESET,
    FULL_DISK,
    FAILED_WRITE,
    SLOW_DISK,
    DISK_STALL,
    LOST_DISK,
    BIT_ROT,
    DAMAGED_FILE,
    CLOCK_JUMP;

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
