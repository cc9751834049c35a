package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.route.RouteProgress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages content routes. Any broker serves these calls, and none of them blocks. Thread-safe.
 *
 * <p>A call throws or completes with a {@link BrokerException}. Changes fail with UNSUPPORTED_VERSION below feature level 3, and with
 * TIMEOUT if they were recorded but a source partition has not confirmed them; they then take effect when it has a leader again.
 */
public interface RouteService {

    /** The most records that {@link #preview} evaluates. */
    int PREVIEW_RECORDS_MAX = 1_000;

    /**
     * Creates a route, and its dead-letter topic if that is missing. Completes once every source partition has started the route. A
     * retry fails with ROUTE_EXISTS.
     */
    CompletableFuture<Route> create(Principal principal, NewRoute route, boolean validateOnly);

    /** Replaces the definition for the records that are appended after the call has completed. Safe to retry. */
    CompletableFuture<Route> alter(Principal principal, String name, RouteDefinition definition, boolean validateOnly);

    /** Pausing completes once no records are in flight. Safe to retry. */
    CompletableFuture<Route> setPaused(Principal principal, String name, boolean paused);

    /** A retry fails with UNKNOWN_ROUTE. */
    CompletableFuture<Void> delete(Principal principal, String name);

    /** Recreates a route of a backup while its topics are loading. Safe to retry. */
    CompletableFuture<Route> restore(Principal principal, Route route);

    /** Returns the routes by name. */
    CompletableFuture<List<Status>> list(Principal principal);

    CompletableFuture<Status> describe(Principal principal, String name);

    /** Evaluates a definition on the source's most recent committed records, and returns them oldest first. Changes nothing. */
    CompletableFuture<List<Sample>> preview(
            Principal principal, String source, RouteDefinition definition, int recordsMax);

    /**
     * Returns a sentence for each likely mistake in the conditions.
     *
     * @throws BrokerException INVALID_ROUTE
     */
    List<String> warnings(RouteDefinition definition);

    /**
     * What a route would do with one record.
     *
     * @param key the first 200 bytes as UTF-8, like {@code value}
     * @param rejection why the record would become a dead letter; empty if it would not
     * @param mismatches why each of the first rules did not match, if none did
     */
    record Sample(
            int partition,
            long offset,
            long timestampMs,
            @Nullable String key,
            @Nullable String value,
            List<String> targets,
            boolean unparsable,
            String rejection,
            List<String> mismatches) {

        /** Describes a record without the reasons for mismatches. */
        public Sample(
                int partition,
                long offset,
                long timestampMs,
                @Nullable String key,
                @Nullable String value,
                List<String> targets,
                boolean unparsable,
                String rejection) {
            this(partition, offset, timestampMs, key, value, targets, unparsable, rejection, List.of());
        }
    }

    record NewRoute(String name, String source, RouteDefinition definition, boolean fromStart) {
        public NewRoute {
            definition = definition.orDeadLetterTopic(Route.defaultDeadLetterTopic(name));
        }
    }

    enum State {
        RUNNING,
        PAUSED,
        /** A source partition cannot write to a target, and keeps retrying. */
        STALLED,
        /** A source partition has no leader that runs the route. */
        UNAVAILABLE
    }

    /** @param partitions in order, without those whose leader did not report */
    record Status(Route route, int sourcePartitions, List<RouteProgress> partitions) {
        public Status {
            partitions = List.copyOf(partitions);
        }

        public State state() {
            if (route.paused()) {
                return State.PAUSED;
            }
            if (partitions.stream().anyMatch(RouteProgress::stalled)) {
                return State.STALLED;
            }
            return partitions.size() < sourcePartitions ? State.UNAVAILABLE : State.RUNNING;
        }

        /** Returns the lag of the partitions that reported. */
        public long lag() {
            return partitions.stream().mapToLong(RouteProgress::lag).sum();
        }
    }
}
