package io.gq.cli.jobs;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A temporary file that is written once and then read any number of times. On POSIX systems not even a kill leaves it behind. */
final class Spool implements Closeable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel file;
    private final DataOutputStream out;

    Spool() throws IOException {
        Path folder = Path.of(Optional.ofNullable(System.getenv("TMPDIR"))
                .filter(name -> !name.isEmpty())
                .orElse(System.getProperty("java.io.tmpdir")));
        file = FileChannel.open(
                Files.createTempFile(folder, "gq-jobs", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    DataOutputStream out() {
        return out;
    }

    /** Starts reading from the beginning. The stream must not be closed. */
    DataInputStream rewind() throws IOException {
        out.flush();
        return new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
