package io.gq.core.service;

/** The services behind Kafka's group APIs. They share their groups and offsets with {@link GroupService}. */
public record GroupProtocols(KafkaGroupService groups, ClassicGroupService classic, ShareGroupService shares) {}
