package io.gq.core.definitions;

import static io.gq.core.definitions.Definitions.orNone;

import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.Rate;
import io.gq.core.TopicName;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.queue.JobTopics;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.Repeat;
import io.gq.core.route.RouteDefinition;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a document, and checks everything that does not depend on a cluster. */
public final class DocumentReader {

    private static final List<String> DOCUMENT =
            names("version partial warnings topic_defaults topics queues routes schedules acls exchanges bindings");
    private static final List<String> TOPIC = names("name partitions replicas config");
    private static final List<String> QUEUE =
            names("name topic jobs by_key priorities dead_letter_topic lease max_attempts"
                    + " retry_first retry_max retries hold running_max rate key_running_max key_rate from_beginning"
                    + " from_time to_time paused config");
    private static final List<String> ROUTE =
            names("name source rules all_matches default_target dead_letter_topic from_beginning paused");
    private static final List<String> RULE = names("condition target");
    private static final List<String> SCHEDULE =
            names("topic name cron zone every start job_id job_type key key_base64 value"
                    + " value_base64 headers partition skip_if_open paused");
    private static final List<String> HEADER = names("name value value_base64");
    private static final List<String> ACL = names("principal permission operation resource_type name pattern host");

    private static final Pattern QUEUE_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,200}");
    private static final Pattern SCHEDULE_NAME = Pattern.compile("\\P{Cc}{1,200}");
    private static final Pattern CRON = Pattern.compile("\\s*(@[a-zA-Z]+|\\S+(\\s+\\S+){4})\\s*");

    private final Map<String, Integer> lines = new HashMap<>();

    private DocumentReader() {}

    /** @throws InvalidDefinitionsException for the first error */
    public static Definitions read(Node document) {
        return new DocumentReader().document(new Fields(document, "the document").only(DOCUMENT));
    }

    private static List<String> names(String words) {
        return List.of(words.split(" ", -1));
    }

    private Definitions document(Fields fields) {
        if (fields.has("version")) {
            var unused = fields.required("version", DocumentReader::version);
        }
        return new Definitions(
                fields.flag("partial", false),
                orNone(fields.list("warnings", item -> Fields.scalar("warnings", item, text -> text))),
                settings(fields, "topic_defaults", TopicSettings::canonical),
                section(fields, Kind.TOPIC, DocumentReader::topic, TopicEntry::name),
                section(fields, Kind.QUEUE, DocumentReader::queue, QueueEntry::name),
                section(fields, Kind.ROUTE, DocumentReader::route, RouteEntry::name),
                section(fields, Kind.SCHEDULE, DocumentReader::schedule, ScheduleEntry::id),
                section(fields, Kind.ACL, DocumentReader::acl, Acl::toString),
                lines,
                section(fields, Kind.EXCHANGE, ExchangeFields::exchange, Exchange::name),
                section(fields, Kind.BINDING, ExchangeFields::binding, Binding::toString));
    }

    private static String version(String text) {
        if (!text.equals(Integer.toString(Definitions.VERSION))) {
            throw Fields.rejected(text, Definitions.VERSION + "; a later format needs a later version of gq");
        }
        return text;
    }

    private <T> @Nullable List<T> section(
            Fields document, Kind kind, Function<Node, T> read, Function<T, String> name) {
        return document.list(kind.label() + "s", item -> {
            T definition = read.apply(item);
            String label = kind.label(name.apply(definition));
            Integer first = lines.putIfAbsent(label, item.line());
            if (first != null) {
                throw new InvalidDefinitionsException(
                        item.line(), "The " + label + " is already defined on line " + first + ".");
            }
            return definition;
        });
    }

    static Map<String, String> settings(Fields parent, String name, BinaryOperator<String> canonical) {
        Map<String, String> settings = new TreeMap<>();
        Node node = parent.node(name);
        if (node != null) {
            Fields fields = new Fields(node, name);
            fields.names().forEach(key -> settings.put(key, fields.required(key, text -> canonical.apply(key, text))));
        }
        return settings;
    }

    private static TopicEntry topic(Node node) {
        Fields fields = new Fields(node, "a topic").only(TOPIC);
        return new TopicEntry(
                fields.required("name", TopicName::check),
                fields.count("partitions", 1, 0),
                fields.count("replicas", 1, 0),
                settings(fields, "config", TopicSettings::canonical));
    }

    private static QueueEntry queue(Node node) {
        Fields fields = new Fields(node, "a queue").only(QUEUE);
        String name = fields.required("name", matching(QUEUE_NAME, "1 to 200 characters of [a-zA-Z0-9._-]"));
        String topic = fields.optional("topic", TopicName::check, name);
        QueuePolicy policy = policy(
                fields, QueueEntry.defaults(name, fields.flag("jobs", false)).policy());
        if (policy.deadLetterTopic().equals(topic)) {
            throw fields.invalid("The dead-letter topic of a queue must differ from its topic.");
        }
        if (policy.jobs()) {
            JobTopics.checkName(name, topic, fields::invalid);
        }
        return new QueueEntry(
                name,
                topic,
                fields.checked(policy::validated),
                fields.flag("from_beginning", false),
                fields.flagIfSet("paused"));
    }

    private static QueuePolicy policy(Fields fields, QueuePolicy defaults) {
        return new QueuePolicy(
                fields.optional("lease", Fields::duration, defaults.lease()),
                fields.count("max_attempts", 1, defaults.attemptsMax()),
                fields.optional("retry_first", Fields::duration, defaults.retryFirst()),
                fields.optional("retry_max", Fields::duration, defaults.retryMax()),
                fields.optional("dead_letter_topic", TopicName::check, defaults.deadLetterTopic()),
                fields.flag("by_key", defaults.byKey()),
                fields.flag("priorities", defaults.priorities()),
                orNone(fields.list("retries", item -> Fields.scalar("retries", item, Fields::duration))),
                fields.optional("hold", Fields::duration, defaults.hold()),
                defaults.jobs(),
                new QueueLimits(
                        fields.count("running_max", 0, 0),
                        fields.optional("rate", Rate::of, Rate.NONE),
                        fields.count("key_running_max", 0, 0),
                        fields.optional("key_rate", Rate::of, Rate.NONE)),
                false,
                range(fields),
                settings(fields, "config", QueueConfig::check));
    }

    private static QueueRange range(Fields fields) {
        Optional<Instant> from = fields.optional("from_time", Fields::time, Optional.empty());
        Optional<Instant> to = fields.optional("to_time", Fields::time, Optional.empty());
        return fields.checked(() -> new QueueRange(from, to));
    }

    private static RouteEntry route(Node node) {
        Fields fields = new Fields(node, "a route").only(ROUTE);
        return fields.checked(() -> new RouteEntry(
                fields.text("name"),
                fields.required("source", TopicName::check),
                new RouteDefinition(
                        orNone(fields.list("rules", DocumentReader::rule)),
                        fields.flag("all_matches", false),
                        fields.optional("default_target", TopicName::check, ""),
                        fields.optional("dead_letter_topic", TopicName::check, "")),
                fields.flag("from_beginning", false),
                fields.flagIfSet("paused")));
    }

    private static RouteDefinition.Rule rule(Node node) {
        Fields fields = new Fields(node, "a rule").only(RULE);
        return new RouteDefinition.Rule(fields.text("condition"), fields.required("target", TopicName::check));
    }

    private static ScheduleEntry schedule(Node node) {
        Fields fields = new Fields(node, "a schedule").only(SCHEDULE);
        String name = fields.required("name", matching(SCHEDULE_NAME, "1 to 200 printable characters"));
        String jobType = fields.text("job_type", "");
        List<RecordHeader> headers = new ArrayList<>(
                ScheduleEntry.jobHeaders(fields.text("job_id", jobType.isEmpty() ? "" : name), jobType));
        headers.addAll(orNone(fields.list("headers", DocumentReader::header)));
        ScheduleEntry schedule = new ScheduleEntry(
                fields.required("topic", TopicName::check),
                name,
                repeat(fields),
                fields.bytes("key"),
                fields.bytes("value"),
                headers,
                fields.has("partition") ? fields.count("partition", 0, 0) : null,
                fields.flag("skip_if_open", false),
                fields.flagIfSet("paused"),
                fields.optional("start", DocumentReader::startMs, 0L));
        if (schedule.skipIfOpen() && schedule.jobId().isEmpty()) {
            throw fields.invalid("The field skip_if_open requires job_id or job_type.");
        }
        var unused = fields.checked(() -> BrokerHeaders.of(schedule.headersWithTiming()));
        int bytes = schedule.batch().remaining();
        if (bytes > Repeat.BYTES_MAX) {
            throw fields.invalid("schedule: " + bytes + " bytes (expected: <= " + Repeat.BYTES_MAX + ")");
        }
        return schedule;
    }

    private static Repeat repeat(Fields fields) {
        if (fields.has("cron") == fields.has("every")) {
            throw fields.invalid("A schedule needs either cron or every.");
        }
        if (fields.has("cron")) {
            return new Repeat(
                    fields.required(
                            "cron", matching(CRON, "five fields such as '0 3 * * 1-5', or a name such as @daily")),
                    fields.optional("zone", DocumentReader::zone, "UTC"),
                    0);
        }
        if (fields.has("zone")) {
            throw fields.invalid("The field zone requires cron.");
        }
        return new Repeat("", "UTC", fields.required("every", DocumentReader::intervalMs));
    }

    private static String zone(String text) {
        try {
            ZoneId unused = ZoneId.of(text);
            return text;
        } catch (DateTimeException e) {
            throw Fields.rejected(text, "a time zone, such as Europe/Berlin");
        }
    }

    private static long intervalMs(String text) {
        Duration interval = Fields.duration(text);
        if (interval.toSeconds() < 1) {
            throw Fields.rejected(text, "at least 1s");
        }
        return interval.toMillis();
    }

    private static long startMs(String text) {
        return Fields.time(text)
                .filter(time ->
                        time.getEpochSecond() > 0 && time.isBefore(Instant.ofEpochMilli(BrokerHeaders.NEVER_MS)))
                .orElseThrow(() -> Fields.rejected(text, "a time after 1970-01-01T00:00:00Z and before the year 10000"))
                .toEpochMilli();
    }

    private static RecordHeader header(Node node) {
        Fields fields = new Fields(node, "a header").only(HEADER);
        String name = fields.text("name");
        if (ScheduleEntry.TIMING_HEADERS.contains(name) || ScheduleEntry.JOB_HEADERS.contains(name)) {
            throw fields.invalid("The header " + name
                    + " cannot be set here; use the schedule's fields cron, zone, every, start, job_id and job_type.");
        }
        return new RecordHeader(name, fields.bytes("value"));
    }

    private static Acl acl(Node node) {
        Fields fields = new Fields(node, "an ACL").only(ACL);
        ResourceType type = fields.required("resource_type", Fields.oneOf(List.of(ResourceType.values())));
        return fields.checked(() -> new Acl(
                type,
                type == ResourceType.CLUSTER ? fields.text("name", Resource.CLUSTER.name()) : fields.text("name"),
                fields.optional(
                        "pattern",
                        Fields.oneOf(List.of(PatternType.LITERAL, PatternType.PREFIXED)),
                        PatternType.LITERAL),
                fields.text("principal"),
                fields.text("host", Acl.WILDCARD),
                fields.required("operation", Fields.oneOf(List.of(Operation.values()))),
                fields.optional("permission", Fields.oneOf(List.of(Permission.values())), Permission.ALLOW)));
    }

    private static Function<String, String> matching(Pattern pattern, String expected) {
        return text -> {
            if (text.isBlank() || !pattern.matcher(text).matches()) {
                throw Fields.rejected(text, expected);
            }
            return text;
        };
    }
}
