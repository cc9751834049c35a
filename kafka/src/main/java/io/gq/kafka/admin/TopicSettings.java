package io.gq.kafka.admin;

import static io.gq.kafka.admin.KafkaValues.atLeast;
import static io.gq.kafka.admin.KafkaValues.between;
import static io.gq.kafka.admin.KafkaValues.only;
import static io.gq.kafka.admin.KafkaValues.require;

import io.gq.core.service.TieringSettings;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.kafka.api.ConfigStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The table between Kafka's topic settings and gq's, for the listener and the import. It has every setting of Kafka 4.4. */
final class TopicSettings {
    /** Marks the settings that Kafka does not have. */
    static final String GQ_PREFIX = "gq.";

    /** gq's name for Kafka's empty cleanup policy. */
    static final String NO_CLEANUP = "none";

    private static final String NEVER = Long.toString(Long.MAX_VALUE);
    private static final String LONGEST = Long.toString(TopicService.DURATION_MS_MAX);
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final int RECORD_BYTES_MAX = INT_MAX - 8;
    private static final long FUTURE_MS_DEFAULT = 3_600_000;

    private static final long SEGMENT_BYTES_MIN = 64 << 10;
    private static final long SEGMENT_BYTES_MAX = 1 << 30;
    private static final long KAFKA_SEGMENT_BYTES_MIN = 1 << 20;

    private static final String NO_THROTTLE =
            "empty; gq limits replica moves with the broker setting moves.bytes_per_second";
    private static final String NO_TIMESTAMP_CHECK = ", because gq accepts every timestamp";

    private static final String COPY_DISABLE = "remote.log.copy.disable";
    private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    /** Kafka's local retention that keeps records on the disks for as long as the topic retains them. */
    private static final String AS_RETENTION = "-2";

    private static final List<Row> ROWS = List.of(
            new Row(
                    "cleanup.policy",
                    "cleanup_policy",
                    null,
                    TopicSettings::policy,
                    value -> value.equals(NO_CLEANUP) ? "" : value),
            duration("delete.retention.ms", "delete_retention_ms", 0, "-1"),
            duration("min.compaction.lag.ms", "min_compaction_lag_ms", 0, LONGEST),
            duration("max.compaction.lag.ms", "max_compaction_lag_ms", 1, "-1"),
            applied("min.cleanable.dirty.ratio", "min_cleanable_dirty_ratio", KafkaValues::ratio),
            applied("retention.ms", "retention_ms", value -> retention(value, TopicService.DURATION_MS_MAX)),
            applied("retention.bytes", "retention_bytes", value -> retention(value, Long.MAX_VALUE)),
            applied("segment.bytes", "segment_bytes", TopicSettings::segmentBytes),
            duration("segment.ms", "segment_ms", 1, LONGEST),
            applied("max.message.bytes", "max_message_size", atLeast(0)),
            renamed(
                    "message.timestamp.type",
                    "timestamp_type",
                    Map.of("CreateTime", "create", "LogAppendTime", "append")),
            renamed(
                    "compression.type",
                    "compression_type",
                    Map.of(
                            "producer",
                            "producer",
                            "uncompressed",
                            "none",
                            "gzip",
                            "gzip",
                            "snappy",
                            "snappy",
                            "lz4",
                            "lz4",
                            "zstd",
                            "zstd")),
            applied("remote.storage.enable", TieringSettings.TIERED, KafkaValues::flag),
            localRetention("local.retention.ms", TieringSettings.LOCAL_RETENTION_MS, TopicService.DURATION_MS_MAX),
            localRetention("local.retention.bytes", TieringSettings.LOCAL_RETENTION_BYTES, Long.MAX_VALUE),
            applied(GQ_PREFIX + "deduplication.enabled", "deduplication_enabled", KafkaValues::flag),
            duration(GQ_PREFIX + "deduplication.window.ms", "deduplication_window_ms", 1, LONGEST),
            applied(GQ_PREFIX + "durability", "durability", value -> value),

            // Any other value would promise behavior that gq does not have.
            fixed("unclean.leader.election.enable", "false", "false; see gq-admin recover-partitions"),
            fixed("message.timestamp.before.max.ms", NEVER, NEVER + NO_TIMESTAMP_CHECK),
            fixed("leader.replication.throttled.replicas", "", NO_THROTTLE),
            fixed("follower.replication.throttled.replicas", "", NO_THROTTLE),

            // Kafka's default protects its retention from future timestamps, and gq's retention ignores timestamps.
            stored("message.timestamp.after.max.ms", NEVER, TopicSettings::futureLimit),

            // These tune mechanisms that gq does not have. They are stored, so that provisioning tools read back what
            // they wrote.
            stored("min.insync.replicas", "1", between(1, INT_MAX)),
            stored("flush.messages", NEVER, atLeast(1)),
            stored("flush.ms", NEVER, atLeast(0)),
            stored("file.delete.delay.ms", "60000", atLeast(0)),
            stored("index.interval.bytes", "4096", between(0, INT_MAX)),
            stored("segment.index.bytes", "10485760", between(4, INT_MAX)),
            stored("segment.jitter.ms", "0", atLeast(0)),
            stored("preallocate", "false", KafkaValues::flag),
            stored("internal.segment.bytes", null, between(Integer.MIN_VALUE, INT_MAX)),
            stored("compression.gzip.level", "-1", TopicSettings::gzipLevel),
            stored("compression.lz4.level", "9", between(1, 17)),
            stored("compression.zstd.level", "3", between(-131_072, 22)),
            stored("errors.deadletterqueue.group.enable", "false", KafkaValues::flag),

            // It protects the broker's heap, which gq does with a limit per batch.
            stored("max.decompressed.message.bytes", Integer.toString(RECORD_BYTES_MAX), between(1, RECORD_BYTES_MAX)),

            // gq uploads an extent as soon as it is full or due for eviction.
            stored("remote.copy.lag.ms", "0", atLeast(-1)),
            stored("remote.copy.lag.bytes", "-1", atLeast(-1)),
            // Without tiered storage, these have no effect in Kafka either. With it, checkTiering rejects them.
            stored(COPY_DISABLE, "false", KafkaValues::flag),
            stored(DELETE_ON_DISABLE, "false", KafkaValues::flag));

    private static final Map<String, Row> BY_NAME = ROWS.stream().collect(Collectors.toMap(Row::name, row -> row));

    /**
     * @param key under which the topic stores it
     * @param fallback the default of a setting that gq does not have; without one, it is listed only if it is set
     * @param toGq throws an IllegalArgumentException whose message is the expectation
     */
    private record Row(
            String name,
            String key,
            @Nullable String fallback,
            UnaryOperator<String> toGq,
            UnaryOperator<String> toKafka) {}

    private TopicSettings() {}

    static List<ConfigStore.Setting> describe(TopicDescription topic) {
        List<ConfigStore.Setting> settings = new ArrayList<>();
        boolean tiered = TieringSettings.isTiered(topic.config());
        for (Row row : ROWS) {
            if (!tiered
                    && TieringSettings.LOCAL_RETENTION.contains(row.key())
                    && !topic.overrides().containsKey(row.key())) {
                // gq's default does not apply without tiering, and a value that 0.3.0 stored never does.
                String stored = topic.overrides().get(storedKey(row.name()));
                settings.add(
                        new ConfigStore.Setting(row.name(), stored == null ? AS_RETENTION : stored, stored != null));
                continue;
            }
            String value =
                    topic.config().getOrDefault(row.key(), topic.overrides().getOrDefault(row.key(), row.fallback()));
            if (value != null) {
                settings.add(new ConfigStore.Setting(
                        row.name(),
                        row.toKafka().apply(value),
                        topic.overrides().containsKey(row.key())));
            }
        }
        return settings;
    }

    /** Whether Kafka would reject a topic with this setting. */
    static boolean isOnlyForGq(ConfigStore.Setting setting) {
        return setting.name().startsWith(GQ_PREFIX)
                || (setting.name().equals("segment.bytes")
                        && Long.parseLong(setting.value()) < KAFKA_SEGMENT_BYTES_MIN);
    }

    /** Translates names and values, or throws INVALID_CONFIG. */
    static Map<String, String> toGq(Map<String, String> settings) {
        Map<String, String> translated = new HashMap<>();
        settings.forEach((name, value) -> {
            Row row = BY_NAME.get(name);
            if (row == null) {
                throw Errors.INVALID_CONFIG.exception("Unknown topic setting '" + name + "'.");
            }
            try {
                translated.put(row.key(), row.toGq().apply(value.strip()));
            } catch (IllegalArgumentException e) {
                String expected = e instanceof NumberFormatException ? "a number" : e.getMessage();
                throw new InvalidConfigurationException(name + ": '" + value + "' (expected: " + expected + ")", e);
            }
        });
        return translated;
    }

    /** Returns the key under which a topic stores the setting, or empty if the name is unknown. */
    static Optional<String> key(String name) {
        return Optional.ofNullable(BY_NAME.get(name)).map(Row::key);
    }

    /** Returns the keys under which 0.3.0 stored, without effect, those of the settings that configure tiering. */
    static Stream<String> formerKeys(Stream<String> names) {
        return names.filter(
                        name -> key(name).filter(TieringSettings.ALL::contains).isPresent())
                .map(TopicSettings::storedKey);
    }

    /**
     * Throws INVALID_CONFIG if a change combines tiering with a way of ending it that gq does not have.
     *
     * @param before the topic's own settings; like the change, with gq's names
     */
    static void checkTiering(Map<String, String> before, Map<String, String> set, List<String> unset) {
        Map<String, String> after = new HashMap<>(before);
        unset.forEach(after::remove);
        after.putAll(set);
        if (!TieringSettings.isTiered(before) && !TieringSettings.isTiered(after)) {
            return;
        }
        for (String name : List.of(COPY_DISABLE, DELETE_ON_DISABLE)) {
            String key = storedKey(name);
            if ("true".equals(after.get(key)) && (set.containsKey(key) || TieringSettings.isTiered(set))) {
                throw Errors.INVALID_CONFIG.exception(
                        name + ": 'true' (expected: false in a tiered topic). To stop uploads, set only"
                                + " remote.storage.enable=false; the objects stay readable until retention or DeleteRecords removes their records.");
            }
        }
    }

    private static String storedKey(String name) {
        return TopicService.KAFKA_SETTING_PREFIX + name;
    }

    /** Retention applies in any case, so both of Kafka's negative values are gq's -1. Only -2 is valid with every retention. */
    private static Row localRetention(String name, String key, long unlimitedFrom) {
        return new Row(
                name,
                key,
                null,
                value -> retention(atLeast(-2).apply(value), unlimitedFrom),
                value -> value.equals("-1") ? AS_RETENTION : value);
    }

    private static Row applied(String name, String key, UnaryOperator<String> toGq) {
        return new Row(name, key, null, toGq, value -> value);
    }

    /** @param never gq's spelling of "no limit", which is the largest number in Kafka */
    private static Row duration(String name, String key, long min, String never) {
        return new Row(
                name,
                key,
                null,
                value -> Long.parseLong(value) >= TopicService.DURATION_MS_MAX
                        ? never
                        : atLeast(min).apply(value),
                value -> value.equals(never) || value.equals(LONGEST) ? NEVER : value);
    }

    private static Row renamed(String name, String key, Map<String, String> words) {
        Map<String, String> reverse =
                words.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
        String expected = "one of " + String.join(", ", new TreeSet<>(words.keySet()));
        return new Row(
                name,
                key,
                null,
                value -> words.get(require(words.containsKey(value), value, expected)),
                value -> reverse.getOrDefault(value, value));
    }

    private static Row stored(String name, @Nullable String fallback, UnaryOperator<String> check) {
        return new Row(name, storedKey(name), fallback, check, value -> value);
    }

    private static Row fixed(String name, String value, String expected) {
        return stored(name, value, only(value, expected));
    }

    private static String policy(String value) {
        Set<String> words = new TreeSet<>(KafkaValues.items(value.toLowerCase(Locale.ROOT)));
        return require(
                Set.of("compact", "delete").containsAll(words),
                words.isEmpty() ? NO_CLEANUP : String.join(",", words),
                "compact, delete, both or neither");
    }

    /** Kafka users purge a topic with 0 and keep it forever with a huge or any negative number; gq spells these 1 and -1. */
    private static String retention(String value, long unlimitedFrom) {
        long limit = Long.parseLong(value);
        return limit < 0 || limit >= unlimitedFrom ? "-1" : Long.toString(Math.max(1, limit));
    }

    /** The size of segments only tunes the log, so the nearest one that gq supports will do. */
    private static String segmentBytes(String value) {
        long bytes = Long.parseLong(between(1, INT_MAX).apply(value));
        return Long.toString(Math.max(SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES_MAX, bytes)));
    }

    private static String futureLimit(String value) {
        long limit = Long.parseLong(value);
        return require(
                limit >= FUTURE_MS_DEFAULT,
                Long.toString(limit),
                "Kafka's default of " + FUTURE_MS_DEFAULT + " or more" + NO_TIMESTAMP_CHECK);
    }

    private static String gzipLevel(String value) {
        long level = Long.parseLong(value);
        return require(level == -1 || (level >= 1 && level <= 9), Long.toString(level), "-1, or 1 to 9");
    }
}
