package io.gq.broker.data;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the storage of each broker has come, as far as this one has heard: its age is a number that grows with every run, and every
 * few seconds of a run. A broker tells its own only once it is on its disk, so where others have seen a higher one than the disk holds,
 * the disk is an older copy: it has forgotten votes and records.
 *
 * <pre>
 *   gq-ages 1                   magic and version
 *   2-0f1e2d3c4b5a6978=17       this storage; each other one, and this one again where others know it older, follows
 *   1-8a9bacbdcedfe0f1=20
 *   crc32c=9ab0cdef             of all lines before
 * </pre>
 *
 * <p>A directory without the file, or with one that is damaged, is of age 0. Safe for use by many threads.
 */
public final class StorageAges {

    public static final String NAME = "gq.ages";

    private static final Logger LOG = LoggerFactory.getLogger(StorageAges.class);
    private static final String MAGIC = "gq-ages 1\n";
    private static final long AGE_MAX = 1L << 53; // nobody gets so old

    private final StorageFiles files;
    private final Path file;
    private final PeerId self;
    private final Object writing = new Object(); // taken first: nobody who asks waits for a disk
    private final Map<PeerId, Long> seen = new HashMap<>();
    private long own;

    /** @param self the storage that the directory is */
    public StorageAges(StorageFiles files, Path directory, PeerId self) {
        this.files = files;
        this.file = directory.resolve(NAME);
        this.self = self;
        read();
    }

    /** What others may be told: the highest age known of each storage, of this one what is on its disk. */
    public synchronized Map<PeerId, Long> told() {
        Map<PeerId, Long> told = new HashMap<>(seen);
        told.put(self, own);
        return told;
    }

    /**
     * Takes over what another broker has seen. That this storage is an older copy is durable when it returns.
     *
     * @return whether it is
     */
    public boolean learn(Map<PeerId, Long> told) {
        synchronized (this) {
            boolean before = outdated();
            told.forEach((storage, age) -> seen.merge(storage, age, Math::max));
            if (before || !outdated()) {
                return before;
            }
            LOG.error(
                    "data directory is an older copy, so its replicas are not"
                            + " trusted dir={} storage={} age={} seenByOthers={}",
                    file.getParent(),
                    self,
                    own,
                    seen.get(self));
        }
        synchronized (writing) {
            write(text(0));
        }
        return true;
    }

    /** Whether others have seen this storage older than it is: it may vote for nothing, and what it holds may lack records. */
    public synchronized boolean outdated() {
        return seen.getOrDefault(self, 0L) > own;
    }

    /** This storage has come further; durable when it returns, with what was learnt of the others. */
    public void grow() {
        synchronized (writing) {
            if (outdated()) {
                return;
            }
            write(text(1));
            synchronized (this) {
                if (seen.getOrDefault(self, 0L) <= own) {
                    own++;
                    return;
                }
            }
            write(text(0)); // somebody had seen it come so far before
        }
    }

    private void read() {
        if (!files.exists(file)) {
            return;
        }
        try {
            String text = DurableFiles.checked(DurableFiles.read(files, file)).orElse("");
            if (!text.startsWith(MAGIC)) {
                throw new IOException("checksum mismatch");
            }
            boolean first = true;
            for (String line : text.substring(MAGIC.length()).lines().toList()) {
                int equals = line.indexOf('=');
                PeerId storage = PeerId.parse(line.substring(0, Math.max(equals, 0)));
                long age = Long.parseLong(line.substring(equals + 1));
                if (age < 0 || age > AGE_MAX) {
                    throw new IOException("age: " + age + " (expected: in [0, " + AGE_MAX + "])");
                }
                if (first && storage.equals(self)) {
                    own = age;
                } else {
                    seen.merge(storage, age, Math::max);
                }
                first = false;
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignoring unreadable storage age file={} cause={}", file, e.toString());
            own = 0;
            seen.clear();
        }
    }

    private synchronized String text(int growth) {
        StringBuilder text = new StringBuilder(MAGIC);
        text.append(self).append('=').append(own + growth).append('\n');
        seen.forEach((storage, age) -> {
            if (!storage.equals(self) || age > own) {
                text.append(storage).append('=').append(age).append('\n');
            }
        });
        return text + "crc32c=" + DurableFiles.crc(text.toString()) + "\n";
    }

    private void write(String text) {
        try {
            DurableFiles.replace(files, file, text);
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "cannot write " + file + ": " + e, e);
        }
    }
}
