package io.gq.simulation.workload.groups;

import io.gq.core.ErrorCode;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** An application that consumes in the group, and now and then restarts, crashes or stalls. */
final class Application implements Runnable {

    private static final Duration HEARTBEAT_WAIT = Duration.ofMillis(800);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration DOWNTIME = Duration.ofSeconds(2);

    private final Stage stage;
    private final Supplier<Member> incarnations;
    private final Duration session;
    private final int roundsPerMishap;

    Application(Stage stage, Supplier<Member> incarnations, Duration session) {
        this.stage = stage;
        this.incarnations = incarnations;
        this.session = session;
        this.roundsPerMishap = Draw.oneOf(stage.random(), List.of(5, 15, 60));
    }

    @Override
    public void run() {
        while (stage.running()) {
            try {
                live(incarnations.get());
            } catch (CallFailure e) {
                e.expect(ErrorCode.MEMBER_FENCED); // the delayed join of a static member's earlier incarnation
            }
            stage.think(DOWNTIME);
        }
    }

    /** Returns when the incarnation ends. Unless it has left, the coordinator has to expire its session. */
    private void live(Member member) {
        while (stage.running()) {
            boolean received = round(member);
            if (Draw.oneIn(stage.random(), roundsPerMishap)) {
                switch (stage.random().nextInt(3)) {
                    case 0 -> {
                        member.commit();
                        member.consumer().leave();
                        return;
                    }
                    case 1 -> {
                        return;
                    }
                    default -> stage.pause(session.plusSeconds(2)); // it then commits partitions that it has lost
                }
                member.commit();
            } else if (received) {
                member.commit();
            } else if (Draw.oneIn(stage.random(), 4)) {
                member.commitLate();
            }
            stage.think(INTERVAL);
        }
    }

    private boolean round(Member member) {
        try {
            member.consumer().heartbeat(HEARTBEAT_WAIT);
            return member.consume();
        } catch (CallFailure e) {
            if (!e.temporary()) {
                throw e;
            }
            return false;
        }
    }
}
