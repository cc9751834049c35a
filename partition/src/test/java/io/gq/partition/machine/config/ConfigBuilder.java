package io.gq.partition.machine.config;

import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.log.LogConfig;
import io.gq.partition.log.RetentionPolicy;
import org.jspecify.annotations.Nullable;

/** Builds a variation of a configuration. */
public final class ConfigBuilder {

    private LogConfig log;
    private RetentionPolicy retention;
    private int batchBytesMax;
    private long producerExpiryMs;
    private int producersMax;
    private TimestampType timestampType;
    private long deduplicationMs;
    private @Nullable CompactionPolicy compaction;
    private boolean loading;
    private @Nullable RetentionPolicy localRetention;

    public static AppenderConfig inlining(int inlineBytesMax) {
        AppenderConfig base = AppenderConfig.DEFAULT;
        return new AppenderConfig(
                base.entryBytesMax(),
                base.entryBytesMin(),
                base.entryBatchesMax(),
                base.inFlightMax(),
                inlineBytesMax,
                base.waitingBytesMax());
    }

    public ConfigBuilder(PartitionConfig base) {
        log = base.log();
        retention = base.retention();
        batchBytesMax = base.batchBytesMax();
        producerExpiryMs = base.producerExpiryMs();
        producersMax = base.producersMax();
        timestampType = base.timestampType();
        deduplicationMs = base.deduplicationMs();
        compaction = base.compaction();
        loading = base.loading();
        localRetention = base.localRetention();
    }

    public ConfigBuilder log(LogConfig value) {
        log = value;
        return this;
    }

    public ConfigBuilder retention(RetentionPolicy value) {
        retention = value;
        return this;
    }

    public ConfigBuilder batchBytesMax(int value) {
        batchBytesMax = value;
        return this;
    }

    public ConfigBuilder producers(long expiryMs, int max) {
        producerExpiryMs = expiryMs;
        producersMax = max;
        return this;
    }

    public ConfigBuilder timestampType(TimestampType value) {
        timestampType = value;
        return this;
    }

    public ConfigBuilder deduplicationMs(long value) {
        deduplicationMs = value;
        return this;
    }

    public ConfigBuilder compaction(@Nullable CompactionPolicy value) {
        compaction = value;
        return this;
    }

    public ConfigBuilder loading(boolean value) {
        loading = value;
        return this;
    }

    public ConfigBuilder localRetention(@Nullable RetentionPolicy value) {
        localRetention = value;
        return this;
    }

    public PartitionConfig build() {
        return new PartitionConfig(
                log,
                retention,
                batchBytesMax,
                producerExpiryMs,
                producersMax,
                timestampType,
                deduplicationMs,
                compaction,
                loading,
                localRetention);
    }
}
