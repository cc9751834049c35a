package io.gq.core.queue;

import io.gq.core.TopicId;

/** The position of a dead letter in a dead-letter topic. */
public record LetterId(TopicId topic, int partition, long offset) {}
