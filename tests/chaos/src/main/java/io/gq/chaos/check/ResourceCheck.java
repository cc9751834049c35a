package io.gq.chaos.check;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks that what a broker's process holds stays level. The first quarter of a run is its warm-up, and the second is compared with the last. */
public final class ResourceCheck {

    private static final int QUARTERS = 4;
    private static final int SAMPLES_MIN = 3 * QUARTERS;
    private static final double GROWTH_MAX = 1.1;

    public enum Resource {
        /** In use after a full collection. */
        HEAP_MB(4),
        /** Anonymous resident memory outside the heap. */
        NATIVE_MB(16),
        THREADS(8),
        /** Includes sockets, but not the segments that are counted as stored. */
        OPEN_FILES(16),
        /** Segments are deleted in bursts, after a checkpoint. */
        STORED_FILES(256);

        /** How much it varies with the work in flight. */
        private final int slack;

        Resource(int slack) {
            this.slack = slack;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param start which of the broker's processes was sampled */
    public record Sample(int broker, int start, long second, Map<Resource, Long> values) {}

    private final Map<Integer, List<Sample>> brokers;

    /** @param samples in order for each broker */
    public ResourceCheck(List<Sample> samples) {
        brokers = samples.stream().collect(Collectors.groupingBy(Sample::broker, TreeMap::new, Collectors.toList()));
    }

    public CheckResult run(int brokerCount) {
        CheckResult.Builder result = new CheckResult.Builder();
        for (int broker = 1; broker <= brokerCount; broker++) {
            List<Sample> samples = brokers.getOrDefault(broker, List.of());
            if (!comparable(samples)) {
                result.expectSome(
                        "series of " + SAMPLES_MIN + " samples of broker " + broker + " without a restart", 0);
                continue;
            }
            for (Resource resource : Resource.values()) {
                List<Long> medians = medians(samples, resource);
                if (medians.get(QUARTERS - 1) > medians.get(1) * GROWTH_MAX + resource.slack) {
                    result.add(
                            FindingKind.RESOURCE_GROWTH,
                            TopicPartition.CONTROLLER,
                            -1,
                            "The " + resource.label() + " of broker " + broker + " grew: " + medians + ".");
                }
            }
        }
        return result.build();
    }

    /** Lists the median of each quarter, with a line for each broker. */
    public String summary() {
        return brokers.entrySet().stream()
                .filter(broker -> comparable(broker.getValue()))
                .map(broker -> "resources of broker " + broker.getKey() + " by quarter: "
                        + Stream.of(Resource.values())
                                .map(resource -> resource.label() + " " + medians(broker.getValue(), resource))
                                .collect(Collectors.joining(", ")))
                .collect(Collectors.joining("\n"));
    }

    private static boolean comparable(List<Sample> samples) {
        return samples.size() >= SAMPLES_MIN
                && samples.get(0).start() == samples.get(samples.size() - 1).start();
    }

    private static List<Long> medians(List<Sample> samples, Resource resource) {
        return IntStream.range(0, QUARTERS)
                .mapToObj(quarter ->
                        samples.subList(samples.size() * quarter / QUARTERS, samples.size() * (quarter + 1) / QUARTERS))
                .map(part -> part.stream()
                        .map(sample -> sample.values().get(resource))
                        .sorted()
                        .toList()
                        .get(part.size() / 2))
                .toList();
    }
}
