package io.gq.core.security;

/** What a caller does to a resource. */
public enum Operation implements KafkaCoded {
    /** Only in ACLs: every operation. */
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    /** Calls between brokers. No ACL grants it. */
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14),
    TWO_PHASE_COMMIT(15);

    private final int code;

    Operation(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
