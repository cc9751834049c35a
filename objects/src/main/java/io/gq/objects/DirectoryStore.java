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
import org.jspecify.annotations.Nullable;

/**
 * Stores each object as a file that only its owner can read. A file is written and synced under a temporary name first. Several processes
 * may use the directory at once: they take no locks, and a writer creates a parent again if a deletion removes it meanwhile.
 */
public final class DirectoryStore implements ObjectStore {

    private static final String STAGING = ".staging";
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    /** The JDK copies heap buffers through a cached direct buffer of the same size per thread. */
    private static final int TRANSFER_BYTES = 256 << 10;

    private static final int PUBLISH_ATTEMPTS = 100;

    private final Path root;
    private final boolean createsRoot;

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
            sweep(staged);
            try (FileChannel file = FileChannel.open(staged, StandardOpenOption.WRITE)) {
                for (int at = content.position(); at < content.limit(); ) {
                    at += file.write(content.slice(at, Math.min(TRANSFER_BYTES, content.limit() - at)));
                }
                file.force(true);
            } catch (IOException e) {
                throw new IOException("Cannot write " + target + ": " + e.getMessage(), e);
            }
            boolean published = publish(staged, target, replace);
            syncParents(target);
            return published;
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    private boolean publish(Path staged, Path target, boolean replace) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createBelowRoot(target.getParent());
                if (!replace) {
                    return link(staged, target);
                }
                Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
                return true;
            } catch (NoSuchFileException e) {
                // A concurrent delete removed the empty parent.
                if (attempt == PUBLISH_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** {@link Files#createDirectories} would create the root, and fails if a directory is removed while it is being checked. */
    private void createBelowRoot(Path directory) throws IOException {
        if (directory.equals(root) || Files.isDirectory(directory)) {
            return;
        }
        createBelowRoot(directory.getParent());
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            // Another writer was faster. If a file is in the way, the next step fails.
        }
    }

    /** Another writer may have created any of them without having synced it yet. */
    private void syncParents(Path file) throws IOException {
        for (Path parent = file.getParent(); parent != null && parent.startsWith(root); parent = parent.getParent()) {
            try {
                sync(parent);
            } catch (NoSuchFileException e) {
                // A concurrent delete removed the object and its parent.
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
            if (createsRoot) {
                createRoot();
            }
            checkRoot();
            createBelowRoot(staging);
        }
        return staging;
    }

    private void createRoot() throws IOException {
        Path existing = root;
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw new IOException(existing + " is not a directory.");
        }
        if (!existing.equals(root)) {
            Files.createDirectories(root);
        }
        for (Path created = root; !created.equals(existing); created = created.getParent()) {
            sync(created.getParent());
        }
    }

    /** Deletes the files of crashed writers. A new file shows the time by the file server's clock, which also dated the others. */
    private static void sweep(Path staged) throws IOException {
        Instant limit = Files.getLastModifiedTime(staged).toInstant().minus(ABANDONED_AFTER);
        forEachChild(staged.getParent(), "", child -> {
            if (child.attributes().lastModifiedTime().toInstant().isBefore(limit)) {
                try {
                    Files.deleteIfExists(staged.resolveSibling(child.name()));
                } catch (FileSystemException e) {
                    // Another user's file must not stop every write.
                }
            }
        });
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
                int read =
                        file.read(ByteBuffer.wrap(content, at, Math.min(TRANSFER_BYTES, length - at)), position + at);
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
        int split = prefix.lastIndexOf('/') + 1;
        list(prefix.substring(0, split), prefix.substring(split), entries);
    }

    private void list(String directory, String start, IoConsumer<Entry> entries) throws IOException {
        forEachChild(root.resolve(directory), start, child -> {
            BasicFileAttributes file = child.attributes();
            String name = directory + child.name();
            // lost+found is at the top of a mounted volume, and only root can read it.
            if (file.isDirectory() && ObjectRules.isName(name + "/x") && !name.equals("lost+found")) {
                list(name + "/", "", entries);
            } else if (file.isRegularFile() && ObjectRules.isName(name)) {
                entries.accept(
                        new Entry(name, file.size(), file.lastModifiedTime().toInstant(), Availability.ONLINE));
            }
        });
    }

    private record Child(String name, BasicFileAttributes attributes) {}

    private static void forEachChild(Path directory, String start, IoConsumer<Child> children) throws IOException {
        try (DirectoryStream<Path> files = openIfPresent(directory, start)) {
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
    private static @Nullable DirectoryStream<Path> openIfPresent(Path directory, String start) throws IOException {
        try {
            return Files.newDirectoryStream(
                    directory, file -> file.getFileName().toString().startsWith(start));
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
