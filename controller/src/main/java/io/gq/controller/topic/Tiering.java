package io.gq.controller.topic;

/**
 * Whether a topic's history moves to the object store. Meaning and bounds of each setting are in {@link TopicSetting}.
 *
 * @param localRetentionMs and {@code localRetentionBytes}: {@link TopicConfig#UNLIMITED} for no limit
 */
public record Tiering(boolean enabled, long localRetentionMs, long localRetentionBytes) {}
