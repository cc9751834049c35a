package io.gq.broker.service;

import io.gq.core.service.BufferLoan;
import java.nio.ByteBuffer;

/** Provides the memory into which a fetch reads. Thread-safe. */
public interface ReadBuffers {

    /** Returns a buffer with exactly that many bytes remaining and arbitrary content. It is valid until the loan closes. */
    ByteBuffer take(int bytes, BufferLoan loan);
}
