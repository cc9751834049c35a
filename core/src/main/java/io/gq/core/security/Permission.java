package io.gq.core.security;

/** The effect of an ACL. A denial overrides any grant. */
public enum Permission implements KafkaCoded {
    DENY(2),
    ALLOW(3);

    private final int code;

    Permission(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
