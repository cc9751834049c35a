package io.gq.cli.store.format;

import java.io.IOException;

/** An object of a backup is missing or archived, does not match its checksum, or has a format that this version cannot read. */
public final class CorruptBackupException extends IOException {

    private static final long serialVersionUID = 1;

    private static final String ARCHIVED = "is archived, and cannot be read until it is retrieved (S3's RestoreObject)";

    private final String object;
    private final String problem;

    /** @param problem continues the sentence "The backup object NAME …" */
    public CorruptBackupException(String object, String problem) {
        super("The backup object " + object + " " + problem + ".");
        this.object = object;
        this.problem = problem;
    }

    public static CorruptBackupException archived(String object) {
        return new CorruptBackupException(object, ARCHIVED);
    }

    /** Whether the object becomes readable once it is retrieved. */
    public boolean isArchived() {
        return problem.equals(ARCHIVED);
    }

    public String object() {
        return object;
    }

    public String problem() {
        return problem;
    }
}
