package io.gq.core.route;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A route, as the controller stores it. It names topics instead of their ids, so that it stays valid in a restored cluster.
 *
 * @param fromStart whether the source's first partitions are read from their first record
 * @param firstPartitions the source's partition count at creation; later partitions are always read from their first record
 * @param revision grows with every change that can alter where a record goes
 * @param formerDestinations topics that earlier definitions wrote to and that still exist, so that a backlog may still be copied there
 * @param addedAt for a topic that a change added, the revision of that change; in earlier revisions, its name stood for another topic
 */
public record Route(
        RouteId id,
        String name,
        String source,
        RouteDefinition definition,
        boolean fromStart,
        int firstPartitions,
        long revision,
        boolean paused,
        SortedSet<String> formerDestinations,
        Map<String, Long> addedAt) {
    /** The first byte of the keys of the rows that hold the state of routes. */
    public static final byte ROW_PREFIX = 'R';

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");
    private static final int SHOWN_MAX = 64;

    /** @throws BrokerException INVALID_ROUTE or INVALID_TOPIC */
    public Route {
        checkName(name);
        TopicName.check(source);
        TopicName.check(definition.deadLetterTopic());
        formerDestinations = Collections.unmodifiableSortedSet(new TreeSet<>(formerDestinations));
        addedAt = Collections.unmodifiableSortedMap(new TreeMap<>(addedAt));
    }

    /** A route that does not know when its destinations were added. */
    public Route(
            RouteId id,
            String name,
            String source,
            RouteDefinition definition,
            boolean fromStart,
            int firstPartitions,
            long revision,
            boolean paused,
            SortedSet<String> formerDestinations) {
        this(id, name, source, definition, fromStart, firstPartitions, revision, paused, formerDestinations, Map.of());
    }

    /** A route whose destinations have never changed. */
    public Route(
            RouteId id,
            String name,
            String source,
            RouteDefinition definition,
            boolean fromStart,
            int firstPartitions,
            long revision,
            boolean paused) {
        this(id, name, source, definition, fromStart, firstPartitions, revision, paused, new TreeSet<>(), Map.of());
    }

    /** Returns the dead-letter topic of a route that names none. */
    public static String defaultDeadLetterTopic(String name) {
        return checkName(name) + "-dead";
    }

    public static BrokerException unknown(String name) {
        return new BrokerException(ErrorCode.UNKNOWN_ROUTE, "Route '" + shown(name) + "' does not exist.");
    }

    public boolean readsFromStart(int partition) {
        return fromStart || partition >= firstPartitions;
    }

    /** Returns the next revision. */
    public Route revised(RouteDefinition changed) {
        SortedSet<String> former = new TreeSet<>(formerDestinations);
        former.addAll(definition.destinations());
        former.removeAll(changed.destinations());
        return new Route(id, name, source, changed, fromStart, firstPartitions, revision + 1, paused, former, addedAt);
    }

    public Route withRevision(long changed) {
        return new Route(
                id, name, source, definition, fromStart, firstPartitions, changed, paused, formerDestinations, addedAt);
    }

    public Route withPaused(boolean changed) {
        return new Route(
                id,
                name,
                source,
                definition,
                fromStart,
                firstPartitions,
                revision,
                changed,
                formerDestinations,
                addedAt);
    }

    /** Returns this route with a note of the destinations to which the previous revision could not write. */
    public Route addedSince(Route previous) {
        Map<String, Long> added = new TreeMap<>(addedAt);
        definition.destinations().stream()
                .filter(topic -> !previous.mayWriteTo(topic))
                .forEach(topic -> added.put(topic, revision));
        return withAddedAt(added);
    }

    public Route withAddedAt(Map<String, Long> added) {
        return new Route(
                id, name, source, definition, fromStart, firstPartitions, revision, paused, formerDestinations, added);
    }

    /** Whether the backlog of a revision may go to the topic. A backlog names its targets, and another topic may have taken such a name since. */
    public boolean mayWriteTo(String topic, long backlogRevision) {
        return mayWriteTo(topic) && backlogRevision >= addedAt.getOrDefault(topic, 0L);
    }

    /** Whether the topic is a current or former destination. */
    public boolean mayWriteTo(String topic) {
        return formerDestinations.contains(topic) || definition.destinations().contains(topic);
    }

    /** Returns this route without the former destinations that match. */
    public Route withoutFormerDestinations(Predicate<String> gone) {
        SortedSet<String> former = new TreeSet<>(formerDestinations);
        former.removeIf(gone);
        Map<String, Long> added = new TreeMap<>(addedAt);
        added.keySet().removeIf(topic -> formerDestinations.contains(topic) && !former.contains(topic));
        return new Route(id, name, source, definition, fromStart, firstPartitions, revision, paused, former, added);
    }

    private static String checkName(String name) {
        if (!NAME.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            throw new BrokerException(
                    ErrorCode.INVALID_ROUTE,
                    "route: '" + shown(name) + "' (expected: 1 to 200 characters of [a-zA-Z0-9._-], not '.' or '..')");
        }
        return name;
    }

    private static String shown(String name) {
        return name.length() > SHOWN_MAX ? name.substring(0, SHOWN_MAX) + "..." : name;
    }
}
