package io.gq.core.route;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.util.regex.Pattern;

/**
 * A route, as the controller stores it. It names topics instead of their ids, so that it stays valid in a restored cluster.
 *
 * @param fromStart whether the source's first partitions are read from their first record
 * @param firstPartitions the source's partition count at creation; later partitions are always read from their first record
 * @param revision grows with every change that can alter where a record goes
 */
public record Route(
        RouteId id,
        String name,
        String source,
        RouteDefinition definition,
        boolean fromStart,
        int firstPartitions,
        long revision,
        boolean paused) {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");
    private static final int SHOWN_MAX = 64;

    /** @throws BrokerException INVALID_ROUTE or INVALID_TOPIC */
    public Route {
        checkName(name);
        TopicName.check(source);
        TopicName.check(definition.deadLetterTopic());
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
        return new Route(id, name, source, changed, fromStart, firstPartitions, revision + 1, paused);
    }

    public Route withPaused(boolean changed) {
        return new Route(id, name, source, definition, fromStart, firstPartitions, revision, changed);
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
