package io.gq.core.objects;

import java.io.IOException;

/** An object is in an archive storage class, and cannot be read until it has been retrieved. */
public final class ArchivedObjectException extends IOException {

    private static final long serialVersionUID = 1;

    public ArchivedObjectException(String location, Throwable cause) {
        super(location + " is archived. Retrieve it with S3's RestoreObject to read it.", cause);
    }
}
