package io.gq.core.objects;

import java.io.IOException;

/** Something larger than {@link ObjectStore#OBJECT_BYTES_MAX} is stored under an object's name. */
public final class OversizedObjectException extends IOException {

    private static final long serialVersionUID = 1;

    public OversizedObjectException(String location, long bytes) {
        super(location + " was not written by gq: it has at least " + bytes + " bytes, and the maximum is "
                + ObjectStore.OBJECT_BYTES_MAX + ".");
    }
}
