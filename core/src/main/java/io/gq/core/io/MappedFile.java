package io.gq.core.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file of fixed size that is read and written through memory, without a system call. */
final class MappedFile implements StorageFile {
    private final Path path;
    private final FileChannel channel;
    private final ByteBuffer memory;

    private MappedFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        this.memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size());
    }

    static MappedFile open(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            return new MappedFile(path, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public int read(ByteBuffer dst, long position) {
        int from = (int) Math.min(position, memory.capacity());
        int length = Math.min(dst.remaining(), memory.capacity() - from);
        dst.put(memory.slice(from, length));
        return length;
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
        try {
            memory.slice(Math.toIntExact(position), src.remaining()).put(src);
        } catch (InternalError
                | IndexOutOfBoundsException e) { // the former is a page that the file system cannot provide
            throw new IOException(path + ": write at " + position + ": " + e, e);
        }
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false); // mapped pages are the file's pages in the cache, so this covers them
        } catch (IOException e) {
            throw new IOException(path + ": force: " + e, e);
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        throw new IOException(path + " is mapped into memory, so its size cannot change");
    }

    @Override
    public long size() {
        return memory.capacity();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
