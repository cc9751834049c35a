package io.gq.cli.drill;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What one trial cost.
 *
 * @param broker node id of the one that was killed, stopped or paused
 * @param gapMsByPartition longest time without an acknowledgement of each partition that broker led
 * @param pausesMs for each of these partitions, from the fault's begin until it acknowledged something under its next leader
 * @param healthyMs from the fault's begin until all replicas had caught up again
 * @param firstValue of the values sent from the trial's start on, inclusive
 * @param endValue exclusive
 */
record TrialResult(
        int trial,
        int broker,
        Map<Integer, Long> gapMsByPartition,
        List<Long> pausesMs,
        long healthyMs,
        long firstValue,
        long endValue) {

    TrialResult {
        gapMsByPartition = Map.copyOf(gapMsByPartition);
        pausesMs = List.copyOf(pausesMs);
    }

    /** All gaps of some trials, the shortest first. */
    static List<Long> gapsMs(List<TrialResult> trials) {
        return trials.stream()
                .flatMap(trial -> trial.gapMsByPartition().values().stream())
                .sorted()
                .toList();
    }

    /** All pauses of some trials, the shortest first. */
    static List<Long> pausesMs(List<TrialResult> trials) {
        return trials.stream()
                .flatMap(trial -> trial.pausesMs().stream())
                .sorted()
                .toList();
    }

    static long p50(List<Long> sorted) {
        return sorted.isEmpty() ? 0 : sorted.get((sorted.size() - 1) / 2);
    }

    static long max(List<Long> sorted) {
        return Stream.concat(Stream.of(0L), sorted.stream()).max(Long::compare).orElseThrow();
    }
}
