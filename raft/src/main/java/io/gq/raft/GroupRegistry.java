package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.SharedDirectorySync;
import io.gq.raft.disk.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Remembers which groups were ever created on this disk, so that <i>not made yet</i> is told from <i>made, and its files are gone</i>: a
 * replica that lost its log must not vote under its old name. One small file a group, written before the group's own files.
 *
 * <pre>
 *   (unknown) --CREATING--> files are being made, never voted --CREATED--> may have voted --DELETING--> (unknown)
 *                                      ^                            ^  |
 *                                      |         an operator's word |  | may lack entries it acknowledged
 *                                      '--- made empty --- DISTRUSTED &lt;'
 * </pre>
 *
 * <p>The entry also holds the peers the group was founded with, because Ratis does not keep them before the first entry is applied.
 */
final class GroupRegistry {

    enum State {
        CREATING,
        CREATED,
        DISTRUSTED,
        DELETING
    }

    /**
     * @param founders the voters at the first creation; empty for a replica that joins a group that exists
     * @param distrust of meaning only where the state is DISTRUSTED
     * @param dismissal the configuration entry after which this replica was opened empty; its index is negative if there is none
     */
    record Entry(State state, List<PeerId> founders, Distrust distrust, LogPosition dismissal) {
        Entry {
            founders = List.copyOf(founders);
        }

        Entry(State state, List<PeerId> founders, Distrust distrust) {
            this(state, founders, distrust, LogPosition.NONE);
        }

        Entry(State state, List<PeerId> founders) {
            this(state, founders, Distrust.UNSYNCED);
        }
    }

    private static final String MAGIC = "gq-group 1 ";
    /** Brokers of before these two keys pass over them; where neither is given, the machine went down. */
    private static final String DAMAGED = "damaged ";

    private static final String REASON = "reason ";
    private static final String DISMISSAL = "dismissal ";

    private static final int LOCKS = 64;

    private final StorageFiles files;
    private final Path directory;
    private final SharedDirectorySync names;

    /** By group, so that the groups of a new topic are written in parallel and share the syncs of the directory. */
    private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

    /** New groups that only the write-ahead log has stored; see {@link NewGroups}. */
    private final Map<GroupId, Entry> inMemory = new ConcurrentHashMap<>();

    GroupRegistry(StorageFiles files, Path directory) throws IOException {
        this.files = files;
        this.directory = directory;
        this.names = new SharedDirectorySync(files, directory);
        files.createDirectories(directory);
        files.syncDirectory(Directories.parent(directory));
        files.syncDirectory(directory); // a process that died may have left an entry whose name is not durable
    }

    /** The group's entry; empty where the group was never created here. */
    Optional<Entry> find(GroupId group) {
        synchronized (lock(group)) {
            Entry unstored = inMemory.get(group);
            if (unstored != null) {
                return Optional.of(unstored);
            }
            Path file = file(group);
            return files.exists(file) ? Optional.of(read(file)) : Optional.empty();
        }
    }

    /** A group of which nobody knows any more whether it voted does not vote, and keeps no other one from being opened. */
    private Entry read(Path file) {
        try {
            return decode(files, file);
        } catch (IOException e) {
            return new Entry(State.DISTRUSTED, List.of(), Distrust.damaged(String.valueOf(e.getMessage())));
        }
    }

    void put(GroupId group, Entry entry) throws IOException {
        synchronized (lock(group)) {
            write(group, encode(entry));
        }
    }

    private void write(GroupId group, byte[] entry) throws IOException {
        WholeFiles.rewrite(files, file(group), ByteBuffer.wrap(entry));
        inMemory.remove(group);
        names.sync();
    }

    /** The entry counts as the group's until another is put, or it is {@linkplain #store stored}. */
    void putInMemory(GroupId group, Entry entry) {
        inMemory.put(group, entry);
    }

    /** @param entry a result of {@link #unstored} */
    void putInMemory(GroupId group, ByteBuffer entry) throws IOException {
        putInMemory(
                group, decode(StandardCharsets.UTF_8.decode(entry.duplicate()).toString(), file(group)));
    }

    /** Returns the encoded entry if it is only in memory. */
    Optional<ByteBuffer> unstored(GroupId group) {
        return Optional.ofNullable(inMemory.get(group)).map(entry -> ByteBuffer.wrap(encode(entry)));
    }

    int unstoredCount() {
        return inMemory.size();
    }

    boolean isStored(GroupId group) {
        return files.exists(file(group));
    }

    /** Stores a group that is only in memory as CREATING. Its entry in memory still counts. */
    void storeAsCreating(GroupId group) throws IOException {
        synchronized (lock(group)) {
            Entry unstored = inMemory.get(group);
            if (unstored != null) {
                WholeFiles.rewrite(
                        files, file(group), ByteBuffer.wrap(encode(new Entry(State.CREATING, unstored.founders()))));
                names.sync();
            }
        }
    }

    /** Stores a result of {@link #unstored}, unless the group has got another entry since. */
    void store(GroupId group, ByteBuffer entry) throws IOException {
        byte[] bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        synchronized (lock(group)) {
            if (isStored(group) && !inMemory.containsKey(group)) {
                names.sync();
            } else {
                write(group, bytes);
            }
        }
    }

    /**
     * Returns false, and changes nothing, unless the group is distrusted. A dismissal after the last entry is moved before the first, because it
     * would keep the replica from voting and the operator's recovery counts on that vote.
     */
    boolean trust(GroupId group, LogPosition last) throws IOException {
        synchronized (lock(group)) {
            Optional<Entry> known = find(group).filter(entry -> entry.state() == State.DISTRUSTED);
            if (known.isPresent()) {
                LogPosition dismissal = known.get().dismissal();
                LogPosition start = last.index() < 0 ? LogPosition.NONE : new LogPosition(0, 0);
                LogPosition reached = last.compareTo(dismissal) >= 0 ? dismissal : start;
                put(group, new Entry(State.CREATED, known.get().founders(), Distrust.UNSYNCED, reached));
            }
            return known.isPresent();
        }
    }

    /** False, and nothing changed, where the group is not known, or is being deleted. */
    boolean distrust(GroupId group, Distrust why) throws IOException {
        synchronized (lock(group)) {
            Optional<Entry> known = find(group).filter(entry -> entry.state() != State.DELETING);
            if (known.isPresent()) {
                put(
                        group,
                        new Entry(
                                State.DISTRUSTED,
                                known.get().founders(),
                                why,
                                known.get().dismissal()));
            }
            return known.isPresent();
        }
    }

    void remove(GroupId group) throws IOException {
        synchronized (lock(group)) {
            inMemory.remove(group);
            if (isStored(group)) {
                files.delete(file(group));
                names.sync();
            }
        }
    }

    /** The ids of {@link #all}, without reading their entries. */
    Set<GroupId> ids() {
        Set<GroupId> ids = new HashSet<>(inMemory.keySet()); // first, because entries move from there to the directory
        Directories.list(files, directory).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> !name.endsWith(".tmp"))
                .forEach(name -> ids.add(GroupId.parse(name)));
        return ids;
    }

    /** All groups known here, in the order of their ids. */
    SortedMap<GroupId, Entry> all() {
        SortedMap<GroupId, Entry> all = new TreeMap<>((a, b) -> a.value().compareTo(b.value()));
        ids().forEach(group -> find(group).ifPresent(entry -> all.put(group, entry)));
        return all;
    }

    private Object lock(GroupId group) {
        return locks.get(Math.floorMod(group.hashCode(), LOCKS));
    }

    private Path file(GroupId group) {
        return directory.resolve(group.toString());
    }

    private static byte[] encode(Entry entry) {
        StringBuilder body = new StringBuilder();
        body.append("state ")
                .append(entry.state().name().toLowerCase(Locale.ROOT))
                .append('\n');
        entry.founders().forEach(peer -> body.append("founder ").append(peer).append('\n'));
        if (entry.dismissal().index() >= 0) {
            body.append(DISMISSAL + entry.dismissal().term() + " "
                    + entry.dismissal().index() + "\n");
        }
        if (entry.state() == State.DISTRUSTED) {
            body.append(entry.distrust().damaged() ? DAMAGED : REASON)
                    .append(entry.distrust().reason())
                    .append('\n');
        }
        return (MAGIC + checksum(body.toString()) + "\n" + body).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IOException where the file does not fit its checksum */
    static Entry decode(StorageFiles files, Path file) throws IOException {
        return decode(new String(files.readAll(file), StandardCharsets.UTF_8), file);
    }

    private static Entry decode(String text, Path file) throws IOException {
        int end = text.indexOf('\n');
        String body = text.substring(end + 1);
        if (end < 0 || !text.substring(0, end).equals(MAGIC + checksum(body))) {
            throw new IOException("group registry " + file + " is damaged: the header " + MAGIC
                    + "is missing or the checksum does not match");
        }
        try {
            return new Entry(
                    values(body, "state ")
                            .map(state -> State.valueOf(state.toUpperCase(Locale.ROOT)))
                            .findFirst()
                            .orElseThrow(),
                    values(body, "founder ").map(PeerId::parse).toList(),
                    distrust(body),
                    values(body, DISMISSAL)
                            .map(GroupRegistry::position)
                            .findFirst()
                            .orElse(LogPosition.NONE));
        } catch (IllegalArgumentException | NoSuchElementException e) {
            throw new IOException("group registry " + file + " has no valid state and founders: " + e, e);
        }
    }

    private static LogPosition position(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("dismissal: '" + text + "' (expected: a term and an index)");
        }
        return new LogPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    private static Distrust distrust(String body) {
        return Stream.concat(
                        values(body, DAMAGED).map(reason -> new Distrust(true, reason)),
                        values(body, REASON).map(reason -> new Distrust(false, reason)))
                .findFirst()
                .orElse(Distrust.UNSYNCED);
    }

    private static Stream<String> values(String body, String key) {
        return body.lines().filter(line -> line.startsWith(key)).map(line -> line.substring(key.length()));
    }

    private static String checksum(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }
}
