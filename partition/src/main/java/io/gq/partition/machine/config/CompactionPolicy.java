package io.gq.partition.machine.config;

import java.util.OptionalLong;

/**
 * The settings of a compacted partition.
 *
 * @param tombstoneRetentionMs empty if tombstones are kept forever
 * @param lagMsMin younger records are never compacted
 * @param lagMsMax a record that has not been compacted for this long starts a compaction; {@code Long.MAX_VALUE} for no limit
 * @param dirtyRatioMin otherwise, this share of the compactable bytes must be new since the last compaction
 */
public record CompactionPolicy(OptionalLong tombstoneRetentionMs, long lagMsMin, long lagMsMax, double dirtyRatioMin) {}
