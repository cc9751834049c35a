package io.gq.core.service;

/** How a caller proved its identity. */
public enum LoginMethod {
    /** The caller is anonymous. */
    NONE,
    /** SCRAM, or a password sent over a confidential connection. */
    PASSWORD,
    TOKEN,
    CERTIFICATE,
    /** A JWT of an identity provider. */
    OIDC
}
