package io.gq.chaos;

import java.util.function.LongSupplier;

/** Makes what carries out each kind. */
final class Faults {

    private final Testbed testbed;
    private final Victims victims;
    private final LongSupplier acknowledged;

    /** @param acknowledged how many records have been so far */
    Faults(Testbed testbed, Victims victims, LongSupplier acknowledged) {
        this.testbed = testbed;
        this.victims = victims;
        this.acknowledged = acknowledged;
    }

    /** A new one for each injection. */
    Fault of(FaultKind kind) {
        return switch (kind) {
            case KILL -> new KillFault(testbed, victims);
            case KILL_ALL -> new KillAllFault(testbed, victims);
            case PAUSE -> new PauseFault(testbed, victims);
            case PARTITION -> LinkFault.partition(testbed, victims);
            case PARTITION_ONE_WAY -> LinkFault.oneWay(testbed, victims);
            case ISOLATE_LEADER -> LinkFault.isolatedLeader(testbed, victims);
            case BRIDGE -> LinkFault.bridge(testbed, victims);
            case FLAPPING -> new FlappingFault(testbed, victims);
            case SLOW_LINK -> new SlowLinkFault(testbed, victims);
            case WIPE -> damage(DamageFault.wipe());
            case SEGMENT_FLIP -> damage(DamageFault.flip(DamageFault.SEGMENT));
            case SEGMENT_TRUNCATE -> damage(DamageFault.truncate(DamageFault.SEGMENT));
            case SEGMENT_ZERO -> damage(DamageFault.zero(DamageFault.SEGMENT));
            case LOG_FLIP -> damage(DamageFault.flip(DamageFault.RAFT_LOG));
            case LOG_TRUNCATE -> damage(DamageFault.truncate(DamageFault.RAFT_LOG));
            case LOG_ZERO -> damage(DamageFault.zero(DamageFault.RAFT_LOG));
            case META_FLIP -> damage(DamageFault.flip(DamageFault.RAFT_META));
            case META_TRUNCATE -> damage(DamageFault.truncate(DamageFault.RAFT_META));
            case META_ZERO -> damage(DamageFault.zero(DamageFault.RAFT_META));
            case POWER_LOSS -> new PowerLossFault(testbed, victims, false);
            case POWER_LOSS_ALL -> new PowerLossFault(testbed, victims, true);
            case KILL_ALL_UNSYNCED -> UnsyncedFault.killed(testbed, victims, acknowledged);
            case SYNC_FAILED_ALL -> UnsyncedFault.failed(testbed, victims, acknowledged);
            case TORN_LOGS -> new TornLogsFault(testbed, victims);
            case RESTORE -> new RestoreFault(testbed, victims);
            case PAUSE_KILL -> new PauseKillFault(testbed, victims);
            case DISK_FULL -> new DiskFullFault(testbed, victims);
            case DISK_STALL -> new DiskStallFault(testbed, victims);
            case FSYNC_ERROR -> new FsyncErrorFault(testbed, victims);
            case CLOCK_JUMP -> new ClockJumpFault(testbed, victims);
            case REPLACE -> new ReplaceFault(testbed, false);
            case REPLACE_KILL -> new ReplaceFault(testbed, true);
            case TOPIC_CHURN -> new TopicChurnFault(testbed);
        };
    }

    private Fault damage(DamageFault.Damage damage) {
        return new DamageFault(testbed, victims, damage);
    }
}
