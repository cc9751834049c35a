package io.gq.cli.topic;

/** What {@code --config} of topic commands takes, for their help. */
final class TopicSettings {

    static final String HELP = "A topic setting, such as retention_ms=12h. May be repeated. The"
            + " brokers' configuration can override the defaults below.%n"
            + "cleanup_policy: delete (by retention), compact (keep the latest record of each key),"
            + " compact,delete or none. Default: delete%n"
            + "retention_ms: delete records older than this, one segment at a"
            + " time; -1 keeps them forever. Default: 604800000 (7d)%n"
            + "retention_bytes: delete a partition's oldest segments"
            + " above this size; -1 is unlimited. Default: -1%n"
            + "segment_bytes: maximum segment size. Default: 268435456 (256MB)%n"
            + "segment_ms: close a segment when its first record is this old. Default: 604800000 (7d)%n"
            + "max_message_size: maximum batch size after compression. Default: 1048576 (1MB)%n"
            + "timestamp_type: create (producer time) or append (broker time). Default: create%n"
            + "compression_type: the producers' default codec, one of none, gzip,"
            + " snappy, lz4, zstd or producer (no preference). Default: producer%n"
            + "deduplication_enabled: discard duplicates of recently appended records. Default: false%n"
            + "deduplication_window_ms: how long duplicates are detected. Default: 600000 (10m)%n"
            + "delete_retention_ms: how long a compacted topic keeps tombstones. Default: 86400000 (1d)%n"
            + "min_compaction_lag_ms: never compact younger records. Default: 0%n"
            + "max_compaction_lag_ms: compact once a record has waited this long; -1 is unlimited. Default: -1%n"
            + "min_cleanable_dirty_ratio: compact once this share of the closed segments is new. Default: 0.5%n"
            + "tiered: upload records to the brokers' tiering.location, and keep only recent ones on their disks. Default: false%n"
            + "local_retention_ms: evict a tiered topic's older records from the disks; -1 is unlimited. Default: 21600000 (6h)%n"
            + "local_retention_bytes: evict a tiered partition's oldest segments above this size; -1 is unlimited. Default: -1%n"
            + "durability: acknowledge a write once a majority has it on disk (fsync) or in"
            + " the page cache (replicated); cannot be changed later. Default: fsync";

    private TopicSettings() {}
}
