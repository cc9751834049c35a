package io.gq.cli.mirror;

import io.gq.cli.support.Parallel;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Compares finished copies with their source, several partitions at a time. */
final class Verification {

    enum Scope {
        ALL,
        /** The end of each partition. Compacted ones are still read in full, to find missed tombstones. */
        RECENT;

        /** Returns the first offset to compare. */
        long from(TopicCopy topic, long start, long end) {
            return this == ALL || topic.compacted() ? start : Math.max(start, end - RECENT_OFFSETS);
        }
    }

    private static final long RECENT_OFFSETS = 1000;

    private final Map<String, Long> records = new ConcurrentHashMap<>();
    private final Set<TopicCopy> missedTombstone = ConcurrentHashMap.newKeySet();

    private Verification() {}

    /** @throws BrokerException SOURCE_DIVERGED at the first difference */
    static Verification run(Clusters clusters, List<TopicCopy> topics, Scope scope, StatusLine status) {
        Verification verification = new Verification();
        Queue<PartitionCopy> waiting = new ConcurrentLinkedQueue<>();
        topics.forEach(topic -> waiting.addAll(topic.partitions()));
        List<Verifier> verifiers = Stream.generate(() -> new Verifier(clusters))
                .limit(clusters.options().parallel)
                .toList();
        CompletableFuture<?>[] workers = verifiers.stream()
                .map(verifier -> CompletableFuture.runAsync(
                        () -> verification.work(verifier, waiting, scope),
                        task -> Parallel.daemons("gq-import").newThread(task).start()))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> all = CompletableFuture.allOf(workers);
        while (!all.isDone()) {
            status.pause(() -> String.format(
                    Locale.ROOT,
                    "Verifying: %,d records read",
                    verifiers.stream().mapToLong(Verifier::recordsRead).sum()));
        }
        all.join();
        return verification;
    }

    private void work(Verifier verifier, Queue<PartitionCopy> waiting, Scope scope) {
        try (verifier) {
            for (PartitionCopy partition = waiting.poll(); partition != null; partition = waiting.poll()) {
                TopicCopy topic = partition.topic();
                long end = partition.progress().copiedEnd();
                long from = scope.from(topic, partition.progress().sourceStart(), end);
                Comparison.Result result = verifier.compare(topic, partition.id(), from, end, true);
                records.merge(topic.name(), result.records(), Long::sum);
                if (result.missedTombstone()) {
                    missedTombstone.add(topic);
                }
            }
        } finally {
            waiting.clear(); // After a failure, the other workers need not continue.
        }
    }

    long records(TopicCopy topic) {
        return records.getOrDefault(topic.name(), 0L);
    }

    Set<TopicCopy> missedTombstone() {
        return missedTombstone;
    }
}
