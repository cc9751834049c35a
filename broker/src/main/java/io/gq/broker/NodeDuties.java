package io.gq.broker;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.host.CleanupDuty;
import io.gq.broker.host.CompactionDuty;
import io.gq.broker.host.ControllerDuties;
import io.gq.broker.host.DeliveryDuty;
import io.gq.broker.host.Duties;
import io.gq.broker.host.FullDiskHandover;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.IdDuty;
import io.gq.broker.host.MisplacedLeaders;
import io.gq.broker.host.NodeHost;
import io.gq.broker.host.PreferredLeaderMover;
import io.gq.broker.host.RetentionTask;
import io.gq.broker.metrics.CompactionMeters;
import io.gq.broker.metrics.ScrubMeters;
import io.gq.broker.moves.MoveDuty;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.NodeThreads;
import io.gq.broker.peer.Founding;
import io.gq.broker.scrub.Scrubber;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The background work of a node that belongs to a cluster. */
final class NodeDuties {

    final ControllerDuties controller;

    private final LiveConfig live;
    private final List<Duties<?>> leaderDuties;
    private final RetentionTask retention;
    private final MoveDuty moves;
    private final PreferredLeaderMover preferredLeaders;
    private final FullDiskHandover fullDisk;
    private final Scrubber scrubber;
    private final CompactionDuty compaction;

    NodeDuties(
            BrokerRuntime runtime,
            NodeState state,
            Founding.Membership membership,
            NodeStorage storage,
            NodeHost host,
            NodeServices services,
            ClockAgreement time,
            NodeLeaders leaders,
            NodeHosting hosting) {
        BrokerConfig config = runtime.config();
        Scheduler scheduler = runtime.scheduler();
        NodeThreads threads = runtime.threads();
        BooleanSupplier diskFull = storage.guard()::full;
        live = runtime.live();
        controller = new ControllerDuties(
                runtime.node(),
                membership.clusterId(),
                membership.featureLevel(),
                hosting.controllerHost::replica,
                state.images(),
                state.peers(),
                services.proposals(),
                services.controller(),
                config.cluster().brokerSessionTimeout(),
                hosting.registration::processEpoch,
                scheduler,
                runtime.nanoClock(),
                config.cluster().heartbeatInterval());
        Duties<CleanupDuty> cleanups = state.led().add("cleanup", (replica, term) -> new CleanupDuty(replica, time));
        leaderDuties = List.of(
                cleanups,
                state.led().add("delivery", (replica, term) -> new DeliveryDuty(replica.deliveries(), time, diskFull)),
                state.led().add("ids", (replica, term) -> new IdDuty(replica, time, threads.calls())));
        retention = new RetentionTask(
                state.hosted(),
                cleanups,
                time,
                hosting.latest::confirm,
                hosting.partitions::reconfigure,
                host::flushTables,
                scheduler,
                threads.calls(),
                config.storage().cleanupInterval(),
                threads.waits());
        moves = new MoveDuty(runtime, state, hosting.members, hosting::proposeMove, leaders::isRunning, diskFull);
        preferredLeaders = new PreferredLeaderMover(
                config.balance(),
                new MisplacedLeaders(
                        runtime.node(), state.images(), state.leaders(), state.hosted(), services.replicas()),
                node -> leaders.takesOverWithRoom(node)
                        && leaders.mesh().alive().contains(node),
                node -> host.rafts().stream().anyMatch(raft -> raft.isBacklogged(node)),
                scheduler,
                runtime.nanoClock());
        fullDisk = new FullDiskHandover(diskFull, leaders::handOverForRoom, scheduler, threads.calls());
        scrubber = new Scrubber(
                config.scrub(),
                () -> state.hosted().all().stream()
                        .filter(HostedPartition::serving)
                        .toList(),
                hosting.store,
                hosting.repair::damaged,
                new ScrubMeters(runtime.metrics()),
                scheduler,
                threads.scrubbing(),
                runtime.clock(),
                runtime.nanoClock());
        compaction = new CompactionDuty(
                () -> state.hosted().all().stream()
                        .filter(partition ->
                                partition.serving() && partition.view().cleanTo() > 0)
                        .toList(),
                () -> live.current().compaction(),
                time,
                new CompactionMeters(runtime.metrics(), state.hosted()),
                scheduler,
                threads.scrubbing(),
                config.storage().cleanupInterval());
    }

    void start() {
        controller.start();
        retention.start();
        moves.start();
        preferredLeaders.start();
        fullDisk.start();
        scrubber.start();
        compaction.start();
        live.onChange(BrokerConfig::scrub, scrubber::reconfigure);
        live.onChange(BrokerConfig::balance, preferredLeaders::reconfigure);
    }

    /** Starts no new work, and does not wait for work in progress. */
    void stop() {
        scrubber.stop();
        compaction.stop();
        retention.stop();
        leaderDuties.forEach(Duties::stop);
        moves.stop();
        preferredLeaders.stop();
        fullDisk.stop();
        controller.stop();
    }
}
