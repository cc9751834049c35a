package io.gq.core.security;

/** How an ACL's name selects resources. */
public enum PatternType implements KafkaCoded {
    /** Only in filters: every ACL that applies to the named resource. */
    MATCH(2),
    /** The exact name, or {@code *} for all. */
    LITERAL(3),
    PREFIXED(4);

    private final int code;

    PatternType(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
