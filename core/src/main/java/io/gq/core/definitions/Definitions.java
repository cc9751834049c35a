package io.gq.core.definitions;

import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.security.Acl;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document of definitions. A section that is null was omitted, and is never pruned; an empty one states that there are none.
 *
 * @param partial whether it was exported by a caller who may see only part of the cluster
 * @param warnings what the export left out
 * @param topicDefaults settings of every listed topic that does not have its own value
 * @param lines the line of each definition in its file, by its label; empty if there is no file
 */
public record Definitions(
        boolean partial,
        List<String> warnings,
        Map<String, String> topicDefaults,
        @Nullable List<TopicEntry> topics,
        @Nullable List<QueueEntry> queues,
        @Nullable List<RouteEntry> routes,
        @Nullable List<ScheduleEntry> schedules,
        @Nullable List<Acl> acls,
        Map<String, Integer> lines,
        @Nullable List<Exchange> exchanges,
        @Nullable List<Binding> bindings) {

    /** Describes a document without AMQP's sections. */
    public Definitions(
            boolean partial,
            List<String> warnings,
            Map<String, String> topicDefaults,
            @Nullable List<TopicEntry> topics,
            @Nullable List<QueueEntry> queues,
            @Nullable List<RouteEntry> routes,
            @Nullable List<ScheduleEntry> schedules,
            @Nullable List<Acl> acls,
            Map<String, Integer> lines) {
        this(partial, warnings, topicDefaults, topics, queues, routes, schedules, acls, lines, null, null);
    }

    static final int VERSION = 1;

    static <T> List<T> orNone(@Nullable List<T> section) {
        return section == null ? List.of() : section;
    }

    /** Returns the start of an error message about a definition. */
    String place(Kind kind, String name) {
        Integer line = lines.get(kind.label(name));
        return (line == null ? "" : "line " + line + ": ") + kind.label(name) + ": ";
    }
}
