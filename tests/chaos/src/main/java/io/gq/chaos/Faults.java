package io.gq.chaos;

import io.gq.chaos.check.QuorumCheck;
import io.gq.it.load.Load;
import io.gq.testing.history.CheckResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Makes what carries out each kind. */
final class Faults {

    private final Testbed testbed;
    private final Victims victims;
    private final Load load;
    private final boolean spaced;
    private final @Nullable IdlePeriods idle;
    private final List<QuorumCheck.Observation> quorums = new ArrayList<>();
    private final AtomicInteger churnedTopics = new AtomicInteger();
    private boolean churned;

    Faults(Testbed testbed, Load load, Set<RunOption> options) {
        this.spaced = !options.isEmpty();
        this.testbed = testbed;
        this.victims = new Victims(testbed, ChaosRun.TOPIC);
        this.load = load;
        this.idle = options.contains(RunOption.IDLE) ? new IdlePeriods(testbed, victims) : null;
    }

    /** A new one for each injection. */
    Fault of(FaultKind kind) {
        churned |= kind == FaultKind.TOPIC_CHURN;
        Fault fault = idle == null ? create(kind) : idle.before(kind, create(kind));
        return spaced ? new SpacedFault(fault, new Recovery(testbed)) : fault;
    }

    /** Checks what the faults observed while they held. Call it once, after the last one. */
    CheckResult finish() {
        CheckResult.Builder churn = new CheckResult.Builder();
        if (churned) {
            churn.expectSome("topics that topic-churn has created", churnedTopics.get());
        }
        return QuorumCheck.run(quorums).and(churn.build()).and(idle == null ? CheckResult.CLEAN : idle.finish());
    }

    private Fault create(FaultKind kind) {
        return switch (kind) {
            case KILL -> new KillFault(testbed, victims);
            case KILL_ALL -> new KillAllFault(testbed, victims);
            case PAUSE -> new PauseFault(testbed, victims, false);
            case PAUSE_ALL -> new PauseFault(testbed, victims, true);
            case STARVE -> new StarvationFault(testbed, victims);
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
            case WAL_FLIP -> damage(DamageFault.flipEnd(DamageFault.WAL));
            case WAL_TRUNCATE -> damage(DamageFault.truncate(DamageFault.WAL));
            case WAL_ZERO -> damage(DamageFault.zeroEnd(DamageFault.WAL));
            case OTHER_FILE -> damage(OtherFiles.damage(OtherFiles.REPAIRED));
            case STORE_FILE -> new DamageFault(testbed, victims, OtherFiles.damage(OtherFiles.SHARED), true);
            case LOST_ENDS -> new LostEndsFault(testbed, victims);
            case POWER_LOSS -> new PowerLossFault(testbed, victims, false);
            case POWER_LOSS_ALL -> new PowerLossFault(testbed, victims, true);
            case KILL_ALL_UNSYNCED -> UnsyncedFault.killed(testbed, victims, load::acknowledged);
            case SYNC_FAILED_ALL -> UnsyncedFault.failed(testbed, victims, load::acknowledged);
            case TORN_LOGS -> new TornLogsFault(testbed, victims);
            case RESTORE -> new RestoreFault(testbed, victims);
            case PAUSE_KILL -> new PauseKillFault(testbed, victims);
            case DISK_FULL -> new DiskFullFault(testbed, victims);
            case DISK_STALL -> new DiskStallFault(testbed, victims);
            case FSYNC_ERROR -> new FsyncErrorFault(testbed, victims);
            case CLOCK_JUMP -> new ClockJumpFault(testbed, victims);
            case CONTROLLER_QUORUM -> new QuorumFault(testbed, victims, load, quorums::add, false);
            case PARTITION_QUORUM -> new QuorumFault(testbed, victims, load, quorums::add, true);
            case REPLACE -> new ReplaceFault(testbed, false);
            case REPLACE_KILL -> new ReplaceFault(testbed, true);
            case TOPIC_CHURN -> new TopicChurnFault(testbed, churnedTopics);
        };
    }

    private Fault damage(DamageFault.Damage damage) {
        return new DamageFault(testbed, victims, damage, false);
    }
}
