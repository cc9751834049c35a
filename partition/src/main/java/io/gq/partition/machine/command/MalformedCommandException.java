package io.gq.partition.machine.command;

/** Bytes that are no command of this version or any. */
public final class MalformedCommandException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Whether a newer version of gq may know what this is: then a replica must not go on without it. */
    private final boolean unknown;

    MalformedCommandException(String message, boolean unknown) {
        super(message);
        this.unknown = unknown;
    }

    public boolean unknown() {
        return unknown;
    }
}
