package io.gq.broker.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.coordinator.GroupCoordinator;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Selects the shards that this broker contributes to a listing of groups or transactions, and confirms that they have every acknowledged
 * change. Every failure is retriable. Thread-safe.
 */
public final class ShardListings {

    /** Exceeds the time between a client's requests to two brokers, and its backoff before a retry. */
    private static final Duration OVERLAP = Duration.ofSeconds(3);

    /** Several Kafka clients do not retry a listing, so the broker waits for an election. */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(2);

    private static final Duration BACKOFF = Duration.ofMillis(100);

    private final ShardedGroupService.Environment env;
    private final Collection<Shard> hosted;
    private final Map<Integer, Resigned> resigned = new ConcurrentHashMap<>();

    /** A confirmed shard, which this broker may no longer lead. */
    public record Listed(int shard, GroupCoordinator coordinator) {
        Listed(Shard shard) {
            this(number(shard), shard.coordinator());
        }
    }

    private record Resigned(Shard shard, long untilNs) {}

    /** @param hosted a live view */
    ShardListings(ShardedGroupService.Environment env, Collection<Shard> hosted) {
        this.env = env;
        this.hosted = hosted;
    }

    /**
     * For a caller that knows which shards it expects from this broker.
     *
     * @param shards the result fails unless this broker leads all of them; empty: those that it leads
     */
    public CompletableFuture<List<Listed>> led(List<Integer> shards) {
        Map<Integer, Shard> selected = new HashMap<>();
        hosted.stream().filter(shard -> shard.replica().leadsReady()).forEach(one -> selected.put(number(one), one));
        if (!shards.isEmpty()) {
            selected.keySet().retainAll(shards);
            if (!selected.keySet().containsAll(shards)) {
                return failedFuture(incomplete("this broker does not lead all of the shards " + shards));
            }
        }
        return confirm(selected, Shard::confirm);
    }

    /** Like {@link #led} for a caller that names no shards, and so would not notice that one has no leader. */
    CompletableFuture<List<Listed>> ledIfAllHaveLeaders() {
        return image(false).thenCompose(image -> {
            requireLeaders(image);
            return led(List.of());
        });
    }

    /**
     * For Kafka's clients, which merge the responses of all brokers and cannot tell which shards they cover. A shard's new leader may have
     * responded before its election, so the former one keeps listing the shard for a while.
     *
     * @param readsMetadata whether the listing includes objects of the cluster's metadata
     */
    public CompletableFuture<List<Listed>> recentlyLed(boolean readsMetadata) {
        return recentlyLed(readsMetadata, new HashMap<>(), now() + ELECTION_WAIT.toNanos());
    }

    private CompletableFuture<List<Listed>> recentlyLed(
            boolean readsMetadata, Map<Integer, Shard> selected, long deadlineNs) {
        for (Shard shard : hosted) {
            if (shard.replica().leadsReady() || shard.coordinatedTerm().isPresent()) {
                selected.put(number(shard), shard);
            }
        }
        resigned.forEach((number, former) -> selected.putIfAbsent(number, former.shard()));
        return image(readsMetadata)
                .thenCompose(image -> {
                    requireLeaders(image);
                    return confirm(selected, Shard::catchUp);
                })
                .exceptionallyCompose(failure -> {
                    if (deadlineNs - now() > 0) {
                        return later(() -> recentlyLed(readsMetadata, selected, deadlineNs));
                    }
                    // The client repeats its request at this broker only.
                    selected.values().forEach(this::keepListing);
                    return failedFuture(failure);
                });
    }

    /** To be called before a shard's coordinator steps down. */
    void keepListing(Shard shard) {
        int number = number(shard);
        Resigned former = new Resigned(shard, now() + OVERLAP.toNanos());
        resigned.put(number, former);
        env.scheduler().after(OVERLAP, () -> resigned.remove(number, former));
    }

    /** The coordinator's topic never changes, so only its absence needs a confirmation. */
    private CompletableFuture<ClusterImage> image(boolean confirmed) {
        ClusterImage known = env.images().image();
        if (!confirmed && known.topic(CoordinatorTopic.NAME).isPresent()) {
            return completedFuture(known);
        }
        return env.existingOffsets().latestImage().get().exceptionally(failure -> {
            throw incomplete("this broker cannot reach the controller");
        });
    }

    /** Clients do not ask a broker that the metadata reports as down, even if it has already won an election. */
    private void requireLeaders(ClusterImage image) {
        List<Integer> missing = image.topic(CoordinatorTopic.NAME).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(shard -> env.leaders()
                        .leaderOf(shard.group())
                        .filter(leader -> image.isAlive(leader.node()))
                        .isEmpty())
                .map(PartitionImage::partition)
                .toList();
        if (!missing.isEmpty()) {
            throw incomplete("the shards " + missing + " of " + CoordinatorTopic.NAME + " have no leader");
        }
    }

    private CompletableFuture<List<Listed>> confirm(
            Map<Integer, Shard> selected, Function<Shard, CompletableFuture<Void>> barrier) {
        List<Listed> listed = selected.values().stream().map(Listed::new).toList();
        Stream<CompletableFuture<Void>> barriers = selected.values().stream().map(barrier);
        // The listing must not run on a thread of Raft.
        return CompletableFuture.allOf(barriers.toArray(CompletableFuture[]::new))
                .thenApplyAsync(confirmed -> listed, env.reads());
    }

    private <T> CompletableFuture<T> later(Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        env.scheduler().after(BACKOFF, () -> due.complete(null));
        return due.thenCompose(none -> attempt.get());
    }

    private long now() {
        return env.nanoClock().getAsLong();
    }

    private static int number(Shard shard) {
        return shard.replica().name().partition();
    }

    private static BrokerException incomplete(String cause) {
        return new BrokerException(
                ErrorCode.LEADER_NOT_AVAILABLE, "The list would be incomplete, because " + cause + ". Retry.");
    }
}
