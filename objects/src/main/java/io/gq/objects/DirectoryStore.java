package io.gq.objects;

import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectRules;
import io.gq.core.objects.ObjectStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Stores each object as a file that only its owner can read. A file is written and synced under a temporary name first. */
public final class DirectoryStore implements ObjectStore {

    private static final String STAGING = ".staging";
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    /** The JDK copies heap buffers through a cached direct buffer of the same size per thread. */
    private static final int TRANSFER_BYTES = 1 << 20;

    private static final int PUBLISH_ATTEMPTS = 10;

    private final Path root;
    private final boolean createsRoot;
    private final AtomicBoolean swept = new AtomicBoolean();

    /** The directory is created by the first write. */
    public DirectoryStore(Path root) {
        this(root, true);
    }

    private DirectoryStore(Path root, boolean createsRoot) {
        this.root = root.toAbsolutePath().normalize();
        this.createsRoot = createsRoot;
    }

    /** Never creates the directory. While it is missing, as on a volume that is not mounted, every call fails. */
    public static DirectoryStore inExisting(Path root) {
        return new DirectoryStore(root, false);
    }

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        write(name, content, true);
    }

    @Override
    public boolean putIfAbsent(String name, ByteBuffer content) throws IOException {
        return write(name, content, false) || ObjectRules.holds(this, name, content);
    }

    private boolean write(String name, ByteBuffer content, boolean replace) throws IOException {
        Path target = fileOf(name);
        ObjectRules.checkContent(name, content);
        Path staged = Files.createTempFile(staging(), "object", "");
        try {
            try (FileChannel file = FileChannel.open(staged, StandardOpenOption.WRITE)) {
                for (int at = content.position(); at < content.limit(); ) {
                    at += file.write(content.slice(at, Math.min(TRANSFER_BYTES, content.limit() - at)));
                }
                file.force(true);
            } catch (IOException e) {
                throw new IOException("Cannot write " + target + ": " + e.getMessage(), e);
            }
            return publish(staged, target, replace);
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    private boolean publish(Path staged, Path target, boolean replace) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.createDirectories(target.getParent());
                if (replace) {
                    Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
                } else if (!link(staged, target)) {
                    return false;
                }
                // Another writer may have created a parent without having synced it yet.
                for (Path parent = target.getParent(); parent.startsWith(root); parent = parent.getParent()) {
                    sync(parent);
                }
                return true;
            } catch (NoSuchFileException e) {
                // A concurrent delete removed the empty parent.
                if (attempt == PUBLISH_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static boolean link(Path staged, Path target) throws IOException {
        try {
            try {
                Files.createLink(target, staged);
            } catch (FileAlreadyExistsException | NoSuchFileException e) {
                throw e;
            } catch (FileSystemException | UnsupportedOperationException e) {
                // Without hard links (exFAT, some network mounts), the check and the rename are two steps.
                Files.move(staged, target);
            }
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private Path staging() throws IOException {
        Path staging = root.resolve(STAGING);
        if (!Files.isDirectory(staging)) {
            checkRoot();
            Path existing = root;
            while (!Files.exists(existing)) {
                existing = existing.getParent();
            }
            if (!Files.isDirectory(existing)) {
                throw new IOException(existing + " is not a directory.");
            }
            Files.createDirectories(staging);
            for (Path created = root; !created.equals(existing); created = created.getParent()) {
                sync(created.getParent());
            }
        }
        if (!swept.getAndSet(true)) {
            Instant limit = Instant.now().minus(ABANDONED_AFTER);
            forEachChild(staging, child -> {
                if (child.attributes().lastModifiedTime().toInstant().isBefore(limit)) {
                    Files.deleteIfExists(staging.resolve(child.name()));
                }
            });
        }
        return staging;
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        Path path = fileOf(name);
        try (FileChannel file = FileChannel.open(path)) {
            return Optional.of(read(path, file, 0, ObjectRules.checkStoredSize(path.toString(), file.size())));
        } catch (NoSuchFileException e) {
            checkRoot();
            return Optional.empty();
        }
    }

    @Override
    public Optional<byte[]> get(String name, int position, int length) throws IOException {
        Path path = fileOf(name);
        ObjectRules.checkRange(name, position, length);
        try (FileChannel file = FileChannel.open(path)) {
            return Optional.of(read(path, file, position, (int) Math.max(0, Math.min(length, file.size() - position))));
        } catch (NoSuchFileException e) {
            checkRoot();
            return Optional.empty();
        }
    }

    private static byte[] read(Path path, FileChannel file, long position, int length) throws IOException {
        byte[] content = new byte[length];
        try {
            for (int at = 0; at < length; ) {
                int read = file.read(ByteBuffer.wrap(content, at, Math.min(TRANSFER_BYTES, length - at)), position + at);
                if (read < 0) {
                    throw new EOFException("the file was truncated");
                }
                at += read;
            }
        } catch (IOException e) {
            throw new IOException("Cannot read " + path + ": " + e.getMessage(), e);
        }
        return content;
    }

    private void checkRoot() throws IOException {
        if (!createsRoot && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory. Create it, or check that its volume is mounted.");
        }
    }

    @Override
    public void list(String prefix, IoConsumer<Entry> entries) throws IOException {
        ObjectRules.checkPrefix(prefix);
        checkRoot();
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory.");
        }
        list(prefix.substring(0, prefix.lastIndexOf('/') + 1), prefix, entries);
    }

    private void list(String directory, String prefix, IoConsumer<Entry> entries) throws IOException {
        forEachChild(root.resolve(directory), child -> {
            BasicFileAttributes file = child.attributes();
            String name = directory + child.name() + (file.isDirectory() ? "/" : "");
            if (!name.startsWith(prefix)) {
                return;
            }
            // lost+found is at the top of a mounted volume, and only root can read it.
            if (file.isDirectory() && ObjectRules.isName(name + "x") && !name.equals("lost+found/")) {
                list(name, prefix, entries);
            } else if (file.isRegularFile() && ObjectRules.isName(name)) {
                entries.accept(
                        new Entry(name, file.size(), file.lastModifiedTime().toInstant(), Availability.ONLINE));
            }
        });
    }

    private record Child(String name, BasicFileAttributes attributes) {}

    private static void forEachChild(Path directory, IoConsumer<Child> children) throws IOException {
        try (DirectoryStream<Path> files = openIfPresent(directory)) {
            for (Path file : files == null ? List.<Path>of() : files) {
                BasicFileAttributes attributes;
                try {
                    attributes = Files.readAttributes(file, BasicFileAttributes.class);
                } catch (NoSuchFileException e) {
                    continue; // deleted meanwhile
                }
                children.accept(new Child(file.getFileName().toString(), attributes));
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @SuppressWarnings("StreamResourceLeak") // the caller closes it
    private static @Nullable DirectoryStream<Path> openIfPresent(Path directory) throws IOException {
        try {
            return Files.newDirectoryStream(directory);
        } catch (NoSuchFileException e) {
            return null; // never written to, or deleted meanwhile
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = fileOf(name);
        if (!Files.deleteIfExists(file)) {
            checkRoot();
        }
        try {
            sync(file.getParent());
            for (Path parent = file.getParent(); !parent.equals(root); parent = parent.getParent()) {
                if (Files.isSymbolicLink(parent)) {
                    return;
                }
                Files.delete(parent);
            }
        } catch (DirectoryNotEmptyException | NoSuchFileException e) {
            // The directory is still in use, or a concurrent delete removed it.
        }
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private Path fileOf(String name) {
        return root.resolve(ObjectRules.checkName(name));
    }

    @Override
    public String locationOf(String name) {
        return root.resolve(name).toString();
    }

    @Override
    public void close() {}
}
