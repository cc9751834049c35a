package io.gq.controller.topic;

import io.gq.controller.image.TieringImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The settings a topic has: name, unit, default, allowed values and meaning of each. */
public enum TopicSetting {
    CLEANUP_POLICY(
            "cleanup_policy",
            "delete",
            new SettingValues.SomeOf(List.of(Cleanup.COMPACT, Cleanup.DELETE), Cleanup.NONE),
            "How old records are removed: by retention_ms and retention_bytes (delete), by keeping only the latest record of each key (compact), both (compact,delete), or not at all (none)."),
    RETENTION_MS(
            "retention_ms",
            "604800000",
            new SettingValues.Millis(1, Long.MAX_VALUE, true),
            "Delete records that were appended longer ago than this,"
                    + " regardless of their timestamps. -1 keeps them forever."),
    RETENTION_BYTES(
            "retention_bytes",
            "-1",
            new SettingValues.Bytes(1, Long.MAX_VALUE, true),
            "Delete a partition's oldest segments when it exceeds this size. -1 is unlimited."),
    SEGMENT_BYTES(
            "segment_bytes",
            "268435456",
            new SettingValues.Bytes(TopicConfig.SEGMENT_BYTES_MIN, TopicConfig.SEGMENT_BYTES_MAX, false),
            "Maximum segment size. Segments are also limited to an"
                    + " eighth of retention_bytes, or 1 MB if that is more."),
    SEGMENT_MS(
            "segment_ms",
            "604800000",
            new SettingValues.Millis(1, Long.MAX_VALUE, false),
            "Close a segment when its first record is older than this."),
    MAX_MESSAGE_SIZE(
            "max_message_size",
            "1048576",
            new SettingValues.Bytes(1024, TopicConfig.MESSAGE_BYTES_MAX, false),
            "Maximum size of a record batch after compression. It cannot exceed the brokers' max_message_size."),
    TIMESTAMP_TYPE(
            "timestamp_type",
            "create",
            new SettingValues.OneOf(List.of("create", "append")),
            "Whether records carry the producer's timestamp (create)"
                    + " or the time the broker appended them (append)."),
    COMPRESSION_TYPE(
            "compression_type",
            "producer",
            new SettingValues.OneOf(List.of("producer", "none", "gzip", "snappy", "lz4", "zstd")),
            "Codec used by producers that do not choose one; producer"
                    + " means no preference. The broker never recompresses."),
    DEDUPLICATION_ENABLED(
            "deduplication_enabled",
            "false",
            new SettingValues.OneOf(List.of("false", "true")),
            "Discard duplicates of records appended within deduplication_window_ms. The producer receives the original offsets."),
    DEDUPLICATION_WINDOW_MS(
            "deduplication_window_ms",
            "600000",
            new SettingValues.Millis(1, Long.MAX_VALUE, false),
            "How long duplicates are detected if deduplication_enabled is true."),
    DELETE_RETENTION_MS(
            "delete_retention_ms",
            "86400000",
            new SettingValues.Millis(0, Long.MAX_VALUE, true),
            "In a compacted topic, keep a tombstone for at least this long after its key's values were removed. -1 keeps tombstones forever."),
    MIN_COMPACTION_LAG_MS(
            "min_compaction_lag_ms",
            "0",
            new SettingValues.Millis(0, Long.MAX_VALUE, false),
            "Never compact records that were appended more recently than this."),
    MAX_COMPACTION_LAG_MS(
            "max_compaction_lag_ms",
            "-1",
            new SettingValues.Millis(1, Long.MAX_VALUE, true),
            "Start a compaction, including the active segment, once a record has waited this long. -1 is unlimited."),
    MIN_CLEANABLE_DIRTY_RATIO(
            "min_cleanable_dirty_ratio",
            "0.5",
            new SettingValues.Ratio(),
            "Start a compaction once this share of a partition's closed segments has not been compacted yet."),
    TIERED(
            TieringImage.SETTING,
            "false",
            new SettingValues.OneOf(List.of("false", "true")),
            "Upload records to the brokers' tiering.location, and keep only the most recent ones on their disks."),
    LOCAL_RETENTION_MS(
            "local_retention_ms",
            "21600000",
            new SettingValues.Millis(1, Long.MAX_VALUE, true),
            "In a tiered topic, evict records from the disks that were appended longer ago than this. -1 is unlimited."),
    LOCAL_RETENTION_BYTES(
            "local_retention_bytes",
            "-1",
            new SettingValues.Bytes(1, Long.MAX_VALUE, true),
            "In a tiered topic, evict a partition's oldest segments when it exceeds this size on disk. -1 is unlimited."),
    DURABILITY(
            "durability",
            "fsync",
            new SettingValues.OneOf(List.of("fsync", "replicated")),
            "When a write is acknowledged: once a majority of replicas has it on"
                    + " disk (fsync), or in the page cache, to be flushed soon after"
                    + " (replicated). Cannot be changed after the topic is created.");

    private final String key;
    private final String defaultValue;

    @SuppressWarnings("ImmutableEnumChecker") // all of them are records of numbers and unmodifiable lists
    private final SettingValues values;

    private final String description;

    TopicSetting(String key, String defaultValue, SettingValues values, String description) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.values = values;
        this.description = description;
    }

    /** The name people write. */
    public String key() {
        return key;
    }

    /** In canonical form. */
    public String defaultValue() {
        return defaultValue;
    }

    /** ms, bytes, or empty for a word. */
    public String unit() {
        return values.unit();
    }

    /** The allowed values in words. */
    public String expected() {
        return values.expected();
    }

    public String description() {
        return description;
    }

    /**
     * The one spelling of a value that is stored: 7d becomes 604800000.
     *
     * @throws BrokerException with INVALID_CONFIG where the value is not allowed
     */
    public String canonical(String value) {
        try {
            return values.canonical(value);
        } catch (IllegalArgumentException e) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG, key + ": '" + value + "' (expected: " + values.expected() + ")", e);
        }
    }

    /**
     * The setting of that name.
     *
     * @throws BrokerException with INVALID_CONFIG that names the nearest known one
     */
    public static TopicSetting named(String key) {
        List<String> known = new ArrayList<>();
        for (TopicSetting setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
            known.add(setting.key);
        }
        throw new BrokerException(
                ErrorCode.INVALID_CONFIG,
                "unknown topic setting '" + key + "'; "
                        + NearestName.of(key, known)
                                .map(nearest -> "the closest is " + nearest + "; ")
                                .orElse("") + "valid settings are " + String.join(", ", known));
    }

    /** All of them, in the order they are documented. */
    public static List<TopicSetting> all() {
        return Arrays.asList(values());
    }
}
