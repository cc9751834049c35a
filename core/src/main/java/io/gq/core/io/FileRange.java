package io.gq.core.io;

import java.nio.channels.FileChannel;

/** Bytes that stay in a file until they are sent. Whoever opened the file closes it. */
public record FileRange(FileChannel file, long position, int bytes) {}
