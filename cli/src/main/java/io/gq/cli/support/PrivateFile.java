package io.gq.cli.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** A new file that only its owner can read. It is removed if it is closed, or the process is interrupted, before it was written. */
public final class PrivateFile implements AutoCloseable {

    private final Path path;
    private final FileChannel channel;
    private final Thread onExit = new Thread(this::discard, "gq-private-file");
    private boolean written;

    private PrivateFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /** @throws java.nio.file.FileAlreadyExistsException if anything has that name, even a dangling link */
    public static PrivateFile create(Path path) throws IOException {
        PrivateFile file = new PrivateFile(
                path,
                FileChannel.open(
                        path,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
        Runtime.getRuntime().addShutdownHook(file.onExit);
        return file;
    }

    /** Returns once the text is on disk. */
    public synchronized void write(String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        channel.force(true);
        written = true;
    }

    /** Lets {@link #close} remove the file although it was written. */
    public synchronized void abandon() {
        written = false;
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException e) {
            // The process is already exiting.
        }
        release();
    }

    private void discard() {
        try {
            release();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void release() throws IOException {
        channel.close();
        if (!written) {
            Files.deleteIfExists(path);
        }
    }
}
