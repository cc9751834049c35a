package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.simulation.workload.client.Log;
import io.gq.testing.history.QueueHistory;
import io.gq.testing.history.QueueLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks a queue's history against its key order, limits and retry backoff. */
final class PolicyCheck {

    /** Brokers count time in whole milliseconds. */
    private static final long ROUNDING_NS = 2_000_000;

    /** The leader varies each backoff by up to this share. */
    private static final double BACKOFF_JITTER = 0.1;

    private static final Duration RATE_WINDOW = Duration.ofSeconds(5);

    /** The bursts that a window can hold: 0.4 seconds' worth, once more for each new leader of partition 0. */
    private static final Duration RATE_BURSTS = Duration.ofSeconds(2);

    private record Position(TopicPartition partition, long offset) {}

    private final CreateQueueRequest settings;
    private final QueueHistory history;
    private final List<Log> logs;
    private final Map<Position, List<QueueLease>> leases = new LinkedHashMap<>();
    private final Set<Position> dead = new HashSet<>();

    /** @param logs the records that the queue had to deliver */
    PolicyCheck(QueueModel queue, List<Log> logs) {
        this.settings = queue.settings;
        this.history = queue.history();
        this.logs = logs;
        history.leases().stream()
                .sorted(Comparator.comparingLong(QueueLease::token))
                .forEach(lease -> leases.computeIfAbsent(
                                new Position(lease.partition(), lease.offset()), any -> new ArrayList<>())
                        .add(lease));
        history.deadLetters().forEach(letter -> dead.add(new Position(letter.partition(), letter.offset())));
    }

    void run() {
        leases.values().forEach(this::checkBackoff);
        if (settings.getRunningMax() > 0) {
            checkConcurrency(history.leases(), settings.getRunningMax());
        }
        if (!settings.getRate().isEmpty()) {
            checkRate(Integer.parseInt(settings.getRate().replace("/s", "")));
        }
        for (List<Position> ofKey : byKey()) {
            if (settings.getByKey()) {
                checkKeyOrder(ofKey);
            } else if (settings.getKeyRunningMax() > 0) {
                checkConcurrency(
                        ofKey.stream()
                                .flatMap(record -> leasesOf(record).stream())
                                .toList(),
                        settings.getKeyRunningMax());
            }
        }
    }

    private Collection<List<Position>> byKey() {
        Map<String, List<Position>> keys = new TreeMap<>();
        for (Log log : logs) {
            log.records().stream()
                    .filter(record -> record.key() != null)
                    .forEach(record -> keys.computeIfAbsent(record.key(), any -> new ArrayList<>())
                            .add(new Position(log.partition(), record.offset())));
        }
        return keys.values();
    }

    private List<QueueLease> leasesOf(Position record) {
        return leases.getOrDefault(record, List.of());
    }

    private void checkBackoff(List<QueueLease> ofRecord) {
        long backoffNs = Duration.ofMillis((long) (settings.getRetryFirstMs() * (1 - BACKOFF_JITTER)))
                        .toNanos()
                - ROUNDING_NS;
        for (int i = 1; i < ofRecord.size(); i++) {
            QueueLease next = ofRecord.get(i);
            for (QueueLease.Told told : ofRecord.get(i - 1).told()) {
                require(
                        told.kind() != QueueLease.Kind.RETRY
                                || told.result() != QueueLease.Result.DONE
                                || next.givenNs() >= told.invokeNs() + backoffNs,
                        "%s came within the backoff after %s.",
                        next,
                        told);
            }
        }
    }

    private void checkKeyOrder(List<Position> ofKey) {
        for (int i = 1; i < ofKey.size(); i++) {
            Position previous = ofKey.get(i - 1);
            for (QueueLease lease : leasesOf(ofKey.get(i))) {
                boolean finished = dead.contains(previous)
                        || leasesOf(previous).stream()
                                .flatMap(earlier -> earlier.told().stream())
                                .anyMatch(told -> told.kind() == QueueLease.Kind.ACKNOWLEDGE
                                        && told.result() != QueueLease.Result.REFUSED
                                        && told.invokeNs() <= lease.givenNs());
                require(
                        finished && leasesOf(previous).stream().allMatch(earlier -> earlier.token() < lease.token()),
                        "%s overtook the previous record of its key, at %s with %s.",
                        lease,
                        previous,
                        leasesOf(previous));
            }
        }
    }

    /** Counts only the time in which a worker certainly held a record. */
    private void checkConcurrency(List<QueueLease> all, int max) {
        for (QueueLease lease : all) {
            List<QueueLease> held = all.stream()
                    .filter(other -> other.givenNs() <= lease.givenNs() && lease.givenNs() < heldUntilNs(other))
                    .toList();
            require(
                    held.size() <= max,
                    "records leased at the same time: %s (expected: <= %s): %s",
                    held.size(),
                    max,
                    held);
        }
    }

    private long heldUntilNs(QueueLease lease) {
        long untilNs = lease.askedNs() + history.lease().toNanos() - ROUNDING_NS;
        for (QueueLease.Told told : lease.told()) {
            if (told.kind() != QueueLease.Kind.EXTEND) {
                untilNs = Math.min(untilNs, told.invokeNs());
            }
        }
        return untilNs;
    }

    private void checkRate(int perSecond) {
        long max = perSecond * RATE_WINDOW.plus(RATE_BURSTS).toSeconds();
        for (QueueLease first : history.leases()) {
            long count = history.leases().stream()
                    .filter(lease -> lease.askedNs() >= first.askedNs()
                            && lease.givenNs() <= first.askedNs() + RATE_WINDOW.toNanos())
                    .count();
            require(count <= max, "deliveries within %s from %s: %s (expected: <= %s)", RATE_WINDOW, first, count, max);
        }
    }
}
