package io.gq.raft.disk;

import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records how far each log of a Raft server has been stored: the Raft log of each group, and each file of the write-ahead log. A log that
 * has lost its end looks like a shorter one, and only a record outside the log can reveal that.
 *
 * <p>An end is raised after the log is stored, and lowered durably before the log is truncated, so it is always a lower bound. The file
 * consists of {@link EndSlot}s and is mapped into memory. A change therefore costs no system call and survives the process immediately. It
 * survives the machine after {@link #sync}.
 *
 * <p>An older version would leave the ends stale, so they stay in memory until the cluster has {@link Feature#SYNC_WITNESSES}. The file
 * is created before that, so a data directory of that level that lacks it has lost it.
 *
 * <p>Thread-safe. Lock order: {@code syncing}, then the monitor, which is held during I/O only to create or enlarge the file.
 */
public final class SyncedEnds implements AutoCloseable {
    public static final String NAME = "synced-ends";

    /** An {@link #acknowledgedEnd} that is not known. */
    public static final long UNKNOWN_END = Long.MAX_VALUE;

    private record Key(EndSlot.Kind kind, UUID id) {}

    private static final Logger LOG = LoggerFactory.getLogger(SyncedEnds.class);
    private static final int SLOTS_MIN = 64;
    /** The end of a log that has no slot. An end of 0 says more: that the log has acknowledged nothing. */
    private static final long ABSENT = -1;

    private final StorageFiles files;
    private final Path path;
    private final Features features;
    private volatile boolean inUse;

    /** By slot number; the first one stands for the header. */
    private final List<EndSlot> slots = new ArrayList<>(List.of(EndSlot.FREE));

    private final Map<Key, Integer> numbers = new HashMap<>();

    /** The logs whose ends this process has followed since it opened them, whether or not it stores them. */
    private final Set<GroupId> opened = new HashSet<>();

    private final BitSet free = new BitSet();
    private final ByteBuffer encoded = ByteBuffer.allocate(EndSlot.BYTES);
    private boolean corrupt;
    private boolean closed;

    /** Null until the first change, and after a failure. */
    private @Nullable StorageFile file;

    /** The slots of the file on disk, or 0 if it has to be replaced. */
    private int storedSlots;

    private long version = 1;

    /** The last change that its caller must see durable. An earlier process may have made one without syncing it. */
    private volatile long requiredVersion = version;

    private final Object syncing = new Object();
    private volatile long syncedVersion;

    private SyncedEnds(StorageFiles files, Path path, Features features) {
        this.files = files;
        this.path = path;
        this.features = features;
    }

    /**
     * Reads the file if it exists, and changes nothing.
     *
     * @param directory of the Raft server
     * @param storedLevel the feature level of the data directory
     */
    public static SyncedEnds read(StorageFiles files, Path directory, int storedLevel, Features features)
            throws IOException {
        SyncedEnds ends = new SyncedEnds(files, directory.resolve(NAME), features);
        ByteBuffer bytes = files.exists(ends.path) ? WholeFiles.read(files, ends.path) : ByteBuffer.allocate(0);
        ends.load(bytes, storedLevel >= Feature.SYNC_WITNESSES.level());
        return ends;
    }

    private synchronized void load(ByteBuffer bytes, boolean required) {
        int count = bytes.limit() / EndSlot.BYTES;
        corrupt = count == 0 || !EndSlot.decode(bytes, 0).equals(Optional.of(EndSlot.header(count)));
        for (int number = 1; number < count; number++) {
            Optional<EndSlot> slot = EndSlot.decode(bytes, number);
            corrupt |= slot.isEmpty();
            slots.add(slot.orElse(EndSlot.FREE));
            if (slots.get(number).equals(EndSlot.FREE)) {
                free.set(number);
            } else {
                numbers.put(new Key(slots.get(number).kind(), slots.get(number).id()), number);
            }
        }
        storedSlots = corrupt ? 0 : count;
        inUse = required || !numbers.isEmpty();
        corrupt &= inUse;
    }

    /** Creates the file without any ends, unless it exists or its absence is evidence. */
    public synchronized void create() throws IOException {
        if (storedSlots == 0 && !corrupt) {
            WholeFiles.replace(files, path, image(List.of(), SLOTS_MIN));
            storedSlots = SLOTS_MIN;
        }
    }

    /** Whether the ends are stored. Once true, it stays true. */
    public boolean isEnabled() {
        return inUse || features.has(Feature.SYNC_WITNESSES);
    }

    /** @throws DamagedReplicaException if the file is corrupt, so that any log may have lost its end unnoticed */
    public synchronized void checkIntact() throws DamagedReplicaException {
        if (corrupt) {
            throw new DamagedReplicaException(
                    path + " is corrupt or missing, so the ends of the logs cannot be checked");
        }
    }

    /** A corrupt file is the evidence for distrusting the replicas, so it is not written until this is called. */
    public synchronized void allowRepair() {
        corrupt = false;
    }

    /**
     * @param endIndex the index after the last entry that the group's log or its checkpoint holds
     * @throws DamagedReplicaException if the group had stored more
     */
    public void checkLog(GroupId group, long endIndex) throws DamagedReplicaException {
        long stored = end(logKey(group));
        if (endIndex < stored) {
            throw new DamagedReplicaException("the Raft log has lost its end: it holds the entries before index "
                    + endIndex + ", but those before " + stored + " were stored");
        }
    }

    /**
     * Returns an index from which on the group's own log holds nothing that was acknowledged, unless the write-ahead log has it too. It is
     * {@link #UNKNOWN_END} if entries may have been acknowledged while their end was not recorded.
     */
    public synchronized long acknowledgedEnd(GroupId group) {
        long end = end(logKey(group));
        return !corrupt && end != ABSENT && (inUse || opened.contains(group)) ? end : UNKNOWN_END;
    }

    /**
     * Must precede reading a log in order to open it. Returns an index up to which the log's files are known to be durable as they are, or -1.
     * It need not be synced: only a process that has died can leave files that are not durable, and the mapping outlives it.
     */
    public synchronized long beginOpening(GroupId group) throws IOException {
        long end = acknowledgedEnd(group);
        boolean appendOnly = end(appendOnlyKey(group)) != ABSENT;
        set(appendOnlyKey(group), ABSENT);
        return appendOnly && end != UNKNOWN_END ? end : -1;
    }

    /**
     * Checks a log that is being opened, and durably records its end, because all its entries may be acknowledged from now on.
     *
     * @throws DamagedReplicaException as {@link #checkLog}
     */
    public void openLog(GroupId group, long endIndex, long checkpointIndex)
            throws IOException, DamagedReplicaException {
        checkLog(group, Math.max(endIndex, checkpointIndex + 1));
        synchronized (this) {
            if (endIndex > Math.max(0, end(logKey(group)))) {
                setRequired(group, endIndex);
            }
            addLog(group);
            opened.add(group);
            markAppendOnly(group);
        }
        if (endIndex > 0) {
            syncRequired();
        }
    }

    private void markAppendOnly(GroupId group) {
        try {
            set(appendOnlyKey(group), 0);
        } catch (IOException e) {
            LOG.debug("the log will be synced when it is opened again group={}", group, e);
        }
    }

    /** Records an end of 0, unless the log has an end. The group's own files must hold nothing acknowledged. */
    public synchronized void addLog(GroupId group) throws IOException {
        if (end(logKey(group)) == ABSENT) {
            set(logKey(group), 0);
        }
    }

    /** The group's own files hold the entries before the index. */
    public synchronized void raiseLog(GroupId group, long endIndex) throws IOException {
        if (endIndex > Math.max(0, end(logKey(group)))) {
            set(logKey(group), endIndex);
        }
    }

    /** Must precede removing the entries from the index on. Durable when it returns. */
    public void lowerLog(GroupId group, long endIndex) throws IOException {
        synchronized (this) {
            set(appendOnlyKey(group), ABSENT);
            if (endIndex < end(logKey(group))) {
                setRequired(group, endIndex);
            }
        }
        syncRequired();
    }

    /** Must precede creating an empty log, in place of any other. Durable when it returns. */
    public void resetLog(GroupId group) throws IOException {
        synchronized (this) {
            set(appendOnlyKey(group), ABSENT);
            if (end(logKey(group)) != 0) {
                setRequired(group, 0);
            }
        }
        syncRequired();
    }

    /** Frees the slot of a deleted log. Durable when it returns. */
    public void removeLog(GroupId group) throws IOException {
        synchronized (this) {
            opened.remove(group);
        }
        lowerLog(group, ABSENT);
    }

    private void setRequired(GroupId group, long endIndex) throws IOException {
        requiredVersion = version + 1;
        set(logKey(group), endIndex);
    }

    private void syncRequired() throws IOException {
        if (syncedVersion < requiredVersion) { // also after an attempt that failed
            sync();
        }
    }

    /** Returns the groups whose own files have held that many entries. */
    public synchronized List<GroupId> logs(long endIndexMin) {
        return slots.stream()
                .filter(slot -> slot.kind() == EndSlot.Kind.LOG && slot.end() >= endIndexMin)
                .map(slot -> new GroupId(slot.id()))
                .toList();
    }

    /** Returns the synced length of each file of the write-ahead log. */
    public synchronized Map<UUID, Long> walFiles() {
        Map<UUID, Long> lengths = new HashMap<>();
        slots.stream()
                .filter(slot -> slot.kind() == EndSlot.Kind.WAL)
                .forEach(slot -> lengths.put(slot.id(), slot.end()));
        return lengths;
    }

    /** @param position 0 if the file is about to be deleted */
    public synchronized void setWalFile(UUID id, long position) throws IOException {
        set(new Key(EndSlot.Kind.WAL, id), position == 0 ? ABSENT : position);
    }

    private static Key logKey(GroupId group) {
        return new Key(EndSlot.Kind.LOG, group.value());
    }

    private static Key appendOnlyKey(GroupId group) {
        return new Key(EndSlot.Kind.APPEND_ONLY, group.value());
    }

    private synchronized long end(Key key) {
        Integer number = numbers.get(key);
        return number == null ? ABSENT : slots.get(number).end();
    }

    private void set(Key key, long end) throws IOException {
        if (end == end(key)) {
            return;
        }
        boolean stores = !corrupt && isEnabled();
        if (stores && end(key) == ABSENT && free.isEmpty()) {
            reserve(slots.size() + 1); // first, so that a full disk fails only the log that needs the slot
        }
        int number = numbers.computeIfAbsent(key, unused -> allocate());
        slots.set(number, end == ABSENT ? EndSlot.FREE : new EndSlot(key.kind(), key.id(), end));
        if (end == ABSENT) {
            numbers.remove(key);
            free.set(number);
        }
        version++;
        if (stores) {
            StorageFile open = open();
            slots.get(number).encode(encoded.clear());
            write(open, encoded.flip(), number);
        }
    }

    private void write(StorageFile open, ByteBuffer bytes, int firstSlot) throws IOException {
        try {
            open.write(bytes, (long) firstSlot * EndSlot.BYTES);
        } catch (IOException e) {
            storedSlots = 0;
            abandonFile();
            throw e;
        }
    }

    /** Replaces the file with a larger one unless it has that many slots. */
    private void reserve(int needed) throws IOException {
        if (closed) {
            throw new IOException(path + " is closed");
        }
        if (needed > storedSlots) {
            int count = Math.max(SLOTS_MIN, 2 * Integer.highestOneBit(needed));
            abandonFile();
            WholeFiles.replace(files, path, image(slots, count));
            storedSlots = count;
        }
    }

    private int allocate() {
        int number = free.nextSetBit(0);
        if (number < 0) {
            slots.add(EndSlot.FREE);
            return slots.size() - 1;
        }
        free.clear(number);
        return number;
    }

    private StorageFile open() throws IOException {
        if (file != null) {
            return file;
        }
        if (!files.exists(path)) {
            storedSlots = 0;
        }
        reserve(slots.size());
        files.syncDirectory(Directories.parent(path)); // an earlier process may have died after renaming it
        StorageFile opened = files.openMapped(path);
        file = opened;
        storedSlots = (int) (opened.size() / EndSlot.BYTES); // an enlargement that failed may have taken effect
        // After a failed sync, the page cache holds data that the disk does not.
        write(opened, image(slots, storedSlots), 0);
        return opened;
    }

    private static ByteBuffer image(List<EndSlot> slots, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count * EndSlot.BYTES);
        EndSlot.header(count).encode(bytes);
        for (int number = 1; number < count; number++) {
            (number < slots.size() ? slots.get(number) : EndSlot.FREE).encode(bytes);
        }
        return bytes.flip();
    }

    /** Makes all changes so far durable. Concurrent callers share a sync. */
    public void sync() throws IOException {
        long needed;
        synchronized (this) {
            needed = corrupt || !isEnabled() ? 0 : version;
        }
        synchronized (syncing) {
            while (syncedVersion < needed) {
                force();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void force() throws IOException {
        StorageFile open;
        long covered;
        synchronized (this) {
            open = open();
            covered = version;
        }
        try {
            open.force();
            syncedVersion = covered;
        } catch (IOException e) {
            synchronized (this) {
                if (open == file) { // otherwise it was closed meanwhile, and its successor is tried
                    abandonFile();
                    throw e;
                }
            }
        }
    }

    private void abandonFile() {
        try (StorageFile unused = file) {
            file = null;
        } catch (IOException e) {
            LOG.debug("cannot close file={}", path, e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        abandonFile();
    }
}
