package io.gq.objects;

/** A store cannot be opened with these settings. The message spells them as the caller's users do, and contains no secret. */
public final class StoreSettingsException extends RuntimeException {

    private static final long serialVersionUID = 1;

    StoreSettingsException(String message) {
        super(message);
    }
}
