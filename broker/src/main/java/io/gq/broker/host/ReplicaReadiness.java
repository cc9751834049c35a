package io.gq.broker.host;

import io.gq.core.TopicPartition;
import io.gq.core.service.HealthReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which partition replicas keep a broker from being ready. A replica that has a leader must catch up first, so that a rolling
 * restart never stops a second replica too early. A partition that remains without a leader is only reported as degraded: it affects all of
 * its brokers alike, and taking them out of service would take their healthy partitions offline too. Thread-safe.
 */
final class ReplicaReadiness {

    /** How long a starting broker waits for an election, during which the other brokers may still be opening their replicas. */
    static final Duration STARTUP_ELECTION_WAIT = Duration.ofSeconds(10);

    private static final int NAMES_MAX = 10;

    enum State {
        OPENING,
        /** Could not be opened; the broker keeps trying. */
        FAILED,
        /** May be missing acknowledged records, so it stays closed until it is rebuilt from a leader or recovered. */
        DISTRUSTED,
        CATCHING_UP,
        CAUGHT_UP
    }

    record Replica(TopicPartition partition, State state, boolean hasLeader) {}

    private enum Problem {
        OPENING("Replicas are being opened: %s."),
        FAILED("Replicas could not be opened: %s. See the broker's log."),
        ELECTING("Partitions are waiting for a leader: %s."),
        CATCHING_UP("Replicas are catching up with their leaders: %s."),
        NO_LEADER("Partitions have no leader: %s. For the cause, run: gq-admin why-no-leader %s %s"),
        NEEDS_RECOVERY("Partitions have no leader, and their replicas may be missing records: %s. Start any broker"
                + " that is down. If all are running, recover each topic: gq-admin recover-partitions %s");

        private final String format;

        Problem(String format) {
            this.format = format;
        }

        boolean blocksReadiness() {
            return this != NO_LEADER && this != NEEDS_RECOVERY;
        }

        String describe(List<TopicPartition> partitions) {
            String names = partitions.stream()
                    .limit(NAMES_MAX)
                    .map(TopicPartition::toString)
                    .collect(Collectors.joining(", "));
            String more = partitions.size() > NAMES_MAX ? " and " + (partitions.size() - NAMES_MAX) + " more" : "";
            TopicPartition first = partitions.get(0);
            return format.formatted(names + more, first.topic(), first.partition());
        }
    }

    private final LongSupplier nanoClock;
    private Map<TopicPartition, Long> leaderlessSinceNanos = Map.of();
    private boolean starting = true;

    ReplicaReadiness(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Must be called periodically, with every replica assigned to the broker. */
    synchronized HealthReport check(List<Replica> replicas) {
        long now = nanoClock.getAsLong();
        Duration electionWait = starting ? STARTUP_ELECTION_WAIT : RecentLeaders.BETWEEN_MAX;
        Map<TopicPartition, Long> leaderless = new HashMap<>();
        Map<Problem, List<TopicPartition>> problems = new EnumMap<>(Problem.class);
        for (Replica replica : replicas) {
            boolean offline = false;
            if (!replica.hasLeader() && replica.state() != State.OPENING) {
                long since = leaderlessSinceNanos.getOrDefault(replica.partition(), now);
                leaderless.put(replica.partition(), since);
                offline = now - since >= electionWait.toNanos();
            }
            Problem problem = problem(replica, offline);
            if (problem != null) {
                problems.computeIfAbsent(problem, key -> new ArrayList<>()).add(replica.partition());
            }
        }
        leaderlessSinceNanos = leaderless;

        List<String> reasons = new ArrayList<>();
        List<String> degraded = new ArrayList<>();
        problems.forEach((problem, partitions) ->
                (problem.blocksReadiness() ? reasons : degraded).add(problem.describe(partitions)));
        starting &= !reasons.isEmpty();
        return new HealthReport(reasons, degraded);
    }

    private static @Nullable Problem problem(Replica replica, boolean offline) {
        if (offline) {
            return replica.state() == State.DISTRUSTED ? Problem.NEEDS_RECOVERY : Problem.NO_LEADER;
        }
        return switch (replica.state()) {
            case OPENING -> Problem.OPENING;
            case FAILED -> Problem.FAILED;
            case DISTRUSTED, CATCHING_UP -> replica.hasLeader() ? Problem.CATCHING_UP : Problem.ELECTING;
            case CAUGHT_UP -> null;
        };
    }
}
