package io.gq.cli.support;

import java.util.Locale;

/** A part of a connection, with its names as an option, a variable and a field of a profile. */
public enum ConnectionSetting {
    BOOTSTRAP("--bootstrap", "GQ_BOOTSTRAP"),
    TLS_CA("--tls-ca", "GQ_TLS_CA"),
    TLS_CERT("--tls-cert", "GQ_TLS_CERT"),
    TLS_KEY("--tls-key", "GQ_TLS_KEY"),
    LOGIN_USER("--login-user", "GQ_USER"),
    LOGIN_PASSWORD_FILE("--login-password-file", "GQ_PASSWORD_FILE"),
    LOGIN_TOKEN_FILE("--login-token-file", "GQ_TOKEN_FILE");

    /** The value of {@link #TLS_CA} that selects the system's trust store. */
    static final String SYSTEM_CA = "system";

    private final String option;
    private final String variable;

    ConnectionSetting(String option, String variable) {
        this.option = option;
        this.variable = variable;
    }

    public String option() {
        return option;
    }

    public String variable() {
        return variable;
    }

    /** The name in the profiles file and in JSON output. */
    public String field() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isLogin() {
        return this == LOGIN_USER || this == LOGIN_PASSWORD_FILE || this == LOGIN_TOKEN_FILE;
    }

    public boolean namesFile(String value) {
        return this != BOOTSTRAP && this != LOGIN_USER && !(this == TLS_CA && value.equals(SYSTEM_CA));
    }
}
