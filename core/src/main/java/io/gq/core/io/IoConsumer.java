package io.gq.core.io;

import java.io.IOException;

/** A consumer that may fail with an {@link IOException}. */
public interface IoConsumer<T> {

    void accept(T item) throws IOException;
}
