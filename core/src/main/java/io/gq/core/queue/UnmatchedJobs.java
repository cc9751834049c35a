package io.gq.core.queue;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Pending jobs with one type and one set of tags, which none of a queue's workers accepts.
 *
 * @param type empty for jobs without one
 * @param atLeast whether there may be more than {@code jobs}, because counting is limited
 */
public record UnmatchedJobs(String type, List<String> tags, long jobs, boolean atLeast) {

    /** The queue keeps only this much of a longer type. */
    private static final int TYPE_KEPT_MIN = 254;

    /**
     * What a worker accepts.
     *
     * @param types empty for all
     */
    public record Abilities(Collection<String> tags, Collection<String> types) {

        public boolean accepts(String type, List<String> required) {
            return tags.containsAll(required)
                    && (types.isEmpty()
                            || types.contains(type)
                            || (type.length() >= TYPE_KEPT_MIN
                                    && types.stream().anyMatch(own -> own.startsWith(type))));
        }
    }

    public UnmatchedJobs {
        tags = List.copyOf(tags);
    }

    /** Adds up what partitions or brokers report, and leaves out what one of the workers accepts. The largest group is first. */
    public static List<UnmatchedJobs> merge(Collection<UnmatchedJobs> parts, Collection<Abilities> workers) {
        Map<List<Object>, UnmatchedJobs> sums = new LinkedHashMap<>();
        parts.forEach(part -> sums.merge(List.of(part.type, part.tags), part, UnmatchedJobs::plus));
        return sums.values().stream()
                .filter(sum -> workers.stream().noneMatch(worker -> worker.accepts(sum.type, sum.tags)))
                .sorted(Comparator.comparingLong(UnmatchedJobs::jobs).reversed().thenComparing(UnmatchedJobs::type))
                .toList();
    }

    private UnmatchedJobs plus(UnmatchedJobs other) {
        return new UnmatchedJobs(type, tags, jobs + other.jobs, atLeast || other.atLeast);
    }

    /** Returns a sentence without its full stop, such as "25 jobs of type 'reminder' match no worker". */
    public String describe() {
        return (atLeast ? "At least " : "") + jobs + (jobs == 1 ? " job" : " jobs")
                + (type.isEmpty() ? " without a type" : " of type '" + type + "'")
                + (tags.isEmpty()
                        ? ""
                        : (tags.size() == 1 ? " with the tag " : " with the tags ") + String.join(", ", tags))
                + (jobs == 1 ? " matches" : " match") + " no worker";
    }
}
