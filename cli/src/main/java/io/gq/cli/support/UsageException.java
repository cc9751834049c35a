package io.gq.cli.support;

/** Options that do not fit together, or input that the command cannot take. */
public final class UsageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
