package io.gq.client.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future of a sent record, which also carries what the acknowledgement said about the record's identity. */
public final class SendFuture<T> extends CompletableFuture<T> {

    private @Nullable Boolean known;

    /** @param alreadyKnown whether the broker knew the record's key and id, or null if it did not report that */
    public void acknowledge(T value, @Nullable Boolean alreadyKnown) {
        known = alreadyKnown;
        complete(value);
    }

    /** Valid once the future has completed. */
    public Optional<Boolean> known() {
        return Optional.ofNullable(known);
    }
}
