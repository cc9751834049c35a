package io.gq.cli.topic;

/** What {@code --config} of topic commands takes, for their help. */
final class TopicSettings {

    static final String HELP =
            "A setting of the topic, as retention_ms=12h. May be repeated. Defaults are those of brokers whose own "
                    + "settings (topics in broker.yaml) do not say otherwise.%n"
                    + "retention_ms: records older than this are removed, a segment at a time; -1: never. Default: 604800000 (7d)%n"
                    + "retention_bytes: a partition that holds more loses its oldest segments; -1: no limit. Default: -1%n"
                    + "segment_bytes: a segment is closed before it grows beyond this. Default: 268435456 (256MB)%n"
                    + "segment_ms: a segment is closed when its first record is older than this. Default: 604800000 (7d)%n"
                    + "max_message_size: the largest batch taken, in bytes as it is sent. Default: 1048576 (1MB)%n"
                    + "timestamp_type: whose time records carry, create (their producer's) or append. Default: create%n"
                    + "compression_type: what producers pack with, none, gzip, snappy, lz4, zstd or producer (their choice). Default: producer%n"
                    + "deduplication_enabled: true leaves out records that repeat others, a batch at a time. Default: false%n"
                    + "deduplication_window_ms: how long others count for that. Default: 600000 (10m)%n"
                    + "durability: what acknowledged means, fsync (on the disks of a majority) or replicated (in its page caches); fixed when "
                    + "the topic is made. Default: fsync";

    private TopicSettings() {}
}
