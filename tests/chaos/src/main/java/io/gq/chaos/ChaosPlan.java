package io.gq.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One run.
 *
 * @param kinds what was asked for
 * @param options how the run differs from three open brokers under the standard workloads
 * @param injectUntil no fault begins later than this, from the beginning of the schedule
 * @param dir a directory for this run alone
 * @param recordsPerS written, over all producers
 * @param portOffset added to the ports where brokers share the machine's network
 * @param loopback no network of their own, whatever the machine allows
 * @param skipSyncs the negative control: brokers believe in syncs that were left out
 * @param sparing the load is light while brokers start, so that this takes less time
 * @param bucket the location of tiered topics in S3; empty for a directory of the run
 */
record ChaosPlan(
        List<FaultKind> kinds,
        Set<RunOption> options,
        Schedule schedule,
        Duration injectUntil,
        Path dir,
        int partitions,
        int recordsPerS,
        int portOffset,
        boolean loopback,
        boolean skipSyncs,
        boolean sparing,
        Optional<String> bucket) {

    /** Less than a clock may jump. */
    private static final Duration RETENTION_MIN = Duration.ofMinutes(50);

    ChaosPlan {
        kinds = List.copyOf(kinds);
        options = Set.copyOf(options);
    }

    boolean has(RunOption option) {
        return options.contains(option);
    }

    int brokers() {
        return has(RunOption.FIVE_BROKERS) ? 5 : 3;
    }

    /** Nothing gets old enough to be deleted during the run: what vanishes was deleted by a wrong clock. */
    Duration retention() {
        return Duration.ofMillis(
                Math.max(RETENTION_MIN.toMillis(), 2 * schedule.end().toMillis()));
    }

    Map<String, String> topicConfig() {
        Map<String, String> config =
                new TreeMap<>(Map.of("retention_ms", Long.toString(retention().toMillis()), "segment_bytes", "65536"));
        if (has(RunOption.TIERED)) {
            config.putAll(TieredStore.topicConfig(this));
        }
        return config;
    }
}
