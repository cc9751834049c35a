package io.gq.core.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.Durations;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.RecordHeader;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.security.Acl;
import io.gq.core.security.ResourceType;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns definitions into ordered maps, lists, texts, numbers and truth values, from which {@link DocumentReader} reads them again. */
public final class DocumentWriter {

    /** The values that are omitted, except for those that depend on a definition's name. */
    private static final Map<String, Object> DEFAULTS = Map.ofEntries(
            Map.entry("partial", false),
            Map.entry("warnings", List.of()),
            Map.entry("topic_defaults", Map.of()),
            Map.entry("partitions", 0),
            Map.entry("replicas", 0),
            Map.entry("config", Map.of()),
            Map.entry("jobs", false),
            Map.entry("rules", List.of()),
            Map.entry("all_matches", false),
            Map.entry("default_target", ""),
            Map.entry("headers", List.of()),
            Map.entry("skip_if_open", false),
            Map.entry("paused", false),
            Map.entry("durable", true),
            Map.entry("auto_delete", false),
            Map.entry("internal", false),
            Map.entry("alternate", ""),
            Map.entry("delayed", false),
            Map.entry("routing_key", ""),
            Map.entry("arguments", Map.of()),
            Map.entry("permission", "allow"),
            Map.entry("pattern", "literal"),
            Map.entry("host", Acl.WILDCARD));

    /** The characters that no text has, and that YAML does not allow. */
    private static final Pattern BINARY = Pattern.compile("[\\p{Cc}\\uFFFE\\uFFFF&&[^\\t\\r\\n]]");

    private DocumentWriter() {}

    /** Returns the document without the fields that have their default. */
    public static Map<String, Object> write(Definitions definitions) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("version", Definitions.VERSION);
        document.put("partial", definitions.partial());
        document.put("warnings", definitions.warnings());
        document.put("topic_defaults", settings(definitions.topicDefaults()));
        section(document, Kind.TOPIC, definitions.topics(), DocumentWriter::fields);
        section(document, Kind.QUEUE, definitions.queues(), DocumentWriter::brief);
        section(document, Kind.EXCHANGE, definitions.exchanges(), ExchangeFields::write);
        section(document, Kind.BINDING, definitions.bindings(), ExchangeFields::write);
        section(document, Kind.ROUTE, definitions.routes(), DocumentWriter::brief);
        section(document, Kind.SCHEDULE, definitions.schedules(), DocumentWriter::fields);
        section(document, Kind.ACL, definitions.acls(), DocumentWriter::fields);
        return withoutDefaults(document);
    }

    private static <T> void section(
            Map<String, Object> document, Kind kind, @Nullable List<T> items, Function<T, Map<String, Object>> write) {
        if (items != null) {
            document.put(
                    kind.label() + "s",
                    items.stream()
                            .map(write)
                            .map(DocumentWriter::withoutDefaults)
                            .toList());
        }
    }

    static Map<String, Object> withoutDefaults(Map<String, Object> fields) {
        fields.entrySet().removeIf(field -> field.getValue().equals(DEFAULTS.get(field.getKey())));
        return fields;
    }

    static Map<String, Object> settings(Map<String, String> config) {
        Map<String, Object> settings = new TreeMap<>();
        config.forEach((key, value) -> settings.put(key, TopicSettings.readable(key, value)));
        return settings;
    }

    static Map<String, Object> fields(TopicEntry topic) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", topic.name());
        fields.put("partitions", topic.partitions());
        fields.put("replicas", topic.replicas());
        fields.put("config", settings(topic.config()));
        return fields;
    }

    /** Returns the fields that differ from those of a queue of this name and kind. */
    static Map<String, Object> brief(QueueEntry queue) {
        Map<String, Object> implied =
                fields(QueueEntry.defaults(queue.name(), queue.policy().jobs()));
        implied.remove("name");
        implied.remove("jobs");
        Map<String, Object> fields = fields(queue);
        implied.forEach(fields::remove);
        return fields;
    }

    static Map<String, Object> fields(QueueEntry queue) {
        QueuePolicy policy = queue.policy();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", queue.name());
        fields.put("topic", queue.topic());
        fields.put("jobs", policy.jobs());
        fields.put("by_key", policy.byKey());
        fields.put("priorities", policy.priorities());
        fields.put("dead_letter_topic", policy.deadLetterTopic());
        fields.put("lease", Durations.format(policy.lease()));
        fields.put("max_attempts", policy.attemptsMax());
        fields.put("retry_first", Durations.format(policy.retryFirst()));
        fields.put("retry_max", Durations.format(policy.retryMax()));
        fields.put("retries", policy.retries().stream().map(Durations::format).toList());
        fields.put("hold", Durations.format(policy.hold()));
        fields.put("running_max", policy.limits().running());
        fields.put("rate", policy.limits().rate().toString());
        fields.put("key_running_max", policy.limits().keyRunning());
        fields.put("key_rate", policy.limits().keyRate().toString());
        fields.put("from_time", policy.range().from().map(Instant::toString).orElse(""));
        fields.put("to_time", policy.range().to().map(Instant::toString).orElse(""));
        fields.put("paused", Boolean.TRUE.equals(queue.paused()));
        fields.put("config", policy.config());
        return fields;
    }

    static Map<String, Object> brief(RouteEntry route) {
        Map<String, Object> fields = fields(route);
        fields.remove("dead_letter_topic", Route.defaultDeadLetterTopic(route.name()));
        return fields;
    }

    static Map<String, Object> fields(RouteEntry route) {
        RouteDefinition definition = route.definition();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", route.name());
        fields.put("source", route.source());
        fields.put(
                "rules", definition.rules().stream().map(DocumentWriter::fields).toList());
        fields.put("all_matches", definition.allMatches());
        fields.put("default_target", definition.defaultTarget());
        fields.put("dead_letter_topic", definition.deadLetterTopic());
        fields.put("paused", Boolean.TRUE.equals(route.paused()));
        return fields;
    }

    private static Map<String, Object> fields(RouteDefinition.Rule rule) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("condition", rule.condition());
        fields.put("target", rule.target());
        return fields;
    }

    static Map<String, Object> fields(ScheduleEntry schedule) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", schedule.topic());
        fields.put("name", schedule.name());
        if (schedule.repeat().everyMs() == 0) {
            fields.put("cron", schedule.repeat().cron());
            fields.put("zone", schedule.repeat().zone());
        } else {
            fields.put(
                    "every",
                    Durations.format(Duration.ofMillis(schedule.repeat().everyMs())));
        }
        if (schedule.startMs() != 0) {
            fields.put("start", Instant.ofEpochMilli(schedule.startMs()).toString());
        }
        String jobId = schedule.jobId();
        if (!jobId.equals(schedule.jobType().isEmpty() ? "" : schedule.name())) {
            fields.put("job_id", jobId);
        }
        if (!schedule.jobType().isEmpty()) {
            fields.put("job_type", schedule.jobType());
        }
        if (jobId.isEmpty() || !UTF_8.encode(jobId).equals(schedule.key())) {
            putBytes(fields, "key", schedule.key());
        }
        putBytes(fields, "value", schedule.value());
        fields.put(
                "headers",
                schedule.headers().stream()
                        .filter(header -> !ScheduleEntry.JOB_HEADERS.contains(header.key()))
                        .map(DocumentWriter::fields)
                        .toList());
        if (schedule.partition() != null) {
            fields.put("partition", schedule.partition());
        }
        fields.put("skip_if_open", schedule.skipIfOpen());
        fields.put("paused", Boolean.TRUE.equals(schedule.paused()));
        return fields;
    }

    private static Map<String, Object> fields(RecordHeader header) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", header.key());
        putBytes(fields, "value", header.value());
        return fields;
    }

    private static Map<String, Object> fields(Acl acl) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("principal", acl.principal());
        fields.put("permission", acl.permission().label());
        fields.put("operation", acl.operation().label());
        fields.put("resource_type", acl.resourceType().label());
        if (acl.resourceType() != ResourceType.CLUSTER) {
            fields.put("name", acl.name());
        }
        fields.put("pattern", acl.pattern().label());
        fields.put("host", acl.host());
        return fields;
    }

    private static void putBytes(Map<String, Object> fields, String name, @Nullable ByteBuffer bytes) {
        if (bytes != null) {
            text(bytes)
                    .ifPresentOrElse(
                            text -> fields.put(name, text),
                            () -> fields.put(
                                    name + Fields.BASE64,
                                    UTF_8.decode(Base64.getEncoder().encode(bytes.duplicate()))
                                            .toString()));
        }
    }

    /** Returns the bytes as text, unless they are not UTF-8 or look binary. */
    private static Optional<String> text(ByteBuffer bytes) {
        try {
            return Optional.of(UTF_8.newDecoder().decode(bytes.duplicate()).toString())
                    .filter(text -> !BINARY.matcher(text).find());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
