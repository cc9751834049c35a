package io.gq.core.security;

/** The target of an operation. */
public record Resource(ResourceType type, String name) {

    public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "kafka-cluster");

    public static Resource topic(String name) {
        return new Resource(ResourceType.TOPIC, name);
    }

    /** A consumer group, share group or queue. */
    public static Resource group(String name) {
        return new Resource(ResourceType.GROUP, name);
    }

    public static Resource transactionalId(String id) {
        return new Resource(ResourceType.TRANSACTIONAL_ID, id);
    }

    public static Resource user(String name) {
        return new Resource(ResourceType.USER, name);
    }

    @Override
    public String toString() {
        return type == ResourceType.CLUSTER ? "cluster" : type.label() + ":" + name;
    }
}
