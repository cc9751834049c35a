package io.gq.simulation.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.simulation.network.Host;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A machine with one program. Like a service manager, it starts the program again whenever that has exited, unless a fault keeps it down. */
public final class Machine {

    /** Both methods are tasks of the program's process, and may block. */
    public interface Program {

        /** @throws IOException or a STORAGE_ERROR if the disk fails during startup, which ends the process */
        void run(SimulatedProcess process) throws IOException;

        /** The process ends when this returns. */
        void stop();
    }

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final World world;
    private final NodeId node;
    private final Host host;
    private final SyncedMarks marks = new SyncedMarks();
    private SimulatedDisk disk;
    private @Nullable Program program;
    private @Nullable SimulatedProcess process;
    private long clockOffsetMs;
    private boolean clockHasJumped;
    private boolean startedWithWrongClock;
    private boolean losesPowerAfterVote;
    private int holds;

    Machine(World world, NodeId node, Host host) {
        this.world = world;
        this.node = node;
        this.host = host;
        this.disk = new SimulatedDisk(world, marks, this::powerOff);
    }

    public void install(Program installed) {
        program = installed;
    }

    public NodeId node() {
        return node;
    }

    public Host host() {
        return host;
    }

    public SimulatedDisk disk() {
        return disk;
    }

    public SyncedMarks marks() {
        return marks;
    }

    public Optional<SimulatedProcess> process() {
        return Optional.ofNullable(process).filter(SimulatedProcess::alive);
    }

    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(world.wallMs() + clockOffsetMs);
    }

    void shiftClock(long ms) {
        clockOffsetMs += ms;
        clockHasJumped = true;
    }

    public boolean clockHasJumped() {
        return clockHasJumped;
    }

    public boolean startedWithWrongClock() {
        return startedWithWrongClock;
    }

    /** Keeps the program from being started until {@link #release}. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
        start();
    }

    void kill() {
        process().ifPresent(SimulatedProcess::kill);
    }

    /** Asks the program to stop, as SIGTERM does. */
    void stop() {
        process()
                .ifPresent(stopping -> stopping.execute(() -> {
                    Objects.requireNonNull(program).stop();
                    stopping.kill();
                }));
    }

    void powerOff() {
        host.powered(false);
        kill();
    }

    public void losePowerAfterVote(boolean armed) {
        losesPowerAfterVote = armed;
    }

    /** A vote of this machine is on its way. */
    void voteSent() {
        if (losesPowerAfterVote) {
            losesPowerAfterVote = false;
            world.trace().note("FAULT", this + " loses power after its vote");
            world.trace().reached("fault: the power failed right after a vote");
            world.timeline().after(0, this::powerOff);
        }
    }

    void replaceDisk() {
        kill();
        disk = new SimulatedDisk(world, marks, this::powerOff);
    }

    void start() {
        if (holds > 0 || process().isPresent()) {
            return;
        }
        if (!host.powered()) {
            disk.reboot();
            host.powered(true);
        }
        SimulatedProcess started = world.start(toString());
        process = started;
        startedWithWrongClock = clockOffsetMs != 0;
        started.onExit(() -> world.timeline().after(RESTART_DELAY.toNanos(), this::start));
        started.execute(() -> run(started));
    }

    private void run(SimulatedProcess own) {
        disk.faults().setTimeMs(clock().millis());
        own.every(Duration.ofSeconds(1), () -> disk.faults().setTimeMs(clock().millis()));
        try {
            Objects.requireNonNull(program).run(own);
        } catch (IOException | BrokerException e) {
            if (e instanceof BrokerException other && other.code() != ErrorCode.STORAGE_ERROR) {
                throw other;
            }
            world.trace().note(own.name(), "cannot start: " + e.getMessage());
            world.trace().reached("broker: the disk failed during startup");
            own.kill();
        }
    }

    @Override
    public String toString() {
        return "broker " + node;
    }
}
