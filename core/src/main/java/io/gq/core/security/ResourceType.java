package io.gq.core.security;

/** The kinds of resource that ACLs protect. */
public enum ResourceType implements KafkaCoded {
    TOPIC(2),
    /** A consumer group, share group or queue. */
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    private final int code;

    ResourceType(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
