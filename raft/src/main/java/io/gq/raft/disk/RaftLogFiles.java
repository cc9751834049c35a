package io.gq.raft.disk;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what Ratis keeps of a group on disk, before Ratis does: whether it is whole, and the commands in its log. Ratis would start a
 * group whose configuration file does not parse as if it had none, and refuses a log whose last write was torn by a kill.
 *
 * <p>A file of the log is the magic {@code RaftLog1}, then entries: length (varint), protobuf, CRC32C of both; the open one ends in
 * zeros.
 */
public final class RaftLogFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RaftLogFiles.class);

    private static final byte[] MAGIC = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_([0-9]+)|([0-9]+)-([0-9]+))");
    private static final int SECTOR_BYTES = 512;
    private static final int CHECKSUM_BYTES = 4;

    /** A file of the log, by its name. */
    public record Segment(Path file, long startIndex, long endIndex) {
        static final long OPEN = -1;

        boolean open() {
            return endIndex == OPEN;
        }
    }

    private enum Mode {
        /** A torn last write is cut off; what else is wrong is damage. */
        OPEN,
        /** The same, and nothing is changed. */
        VERIFY,
        /** What comes before the first damage is what there is. Nothing is changed. */
        SALVAGE
    }

    /** Told of everything that was found whole, in the order of the log. */
    public interface Visitor {
        Visitor NONE = (segment, position, end, entry) -> {};

        void entry(Segment segment, int position, int end, LogEntryProto entry);
    }

    private final StorageFiles files;
    private final Path directory;
    private final int entryBytesMax;
    private final long acknowledgedEnd;
    private final Visitor visitor;
    private final Mode mode;
    private final List<Entry> commands = new ArrayList<>();
    private long startIndex = -1;
    private long nextIndex;
    private long lastTerm;

    private RaftLogFiles(
            StorageFiles files, Path directory, int entryBytesMax, long acknowledgedEnd, Visitor visitor, Mode mode) {
        this.files = files;
        this.directory = directory;
        this.entryBytesMax = entryBytesMax;
        this.acknowledgedEnd = acknowledgedEnd;
        this.visitor = visitor;
        this.mode = mode;
    }

    /** The first bytes of every segment. */
    public static ByteBuffer magic() {
        return ByteBuffer.wrap(MAGIC).asReadOnlyBuffer();
    }

    /** The size of an entry in a segment. */
    public static int storedBytes(LogEntryProto entry) {
        return CodedOutputStream.computeMessageSizeNoTag(entry) + CHECKSUM_BYTES;
    }

    /** Returns the entries as a segment stores them. */
    public static ByteBuffer encode(List<LogEntryProto> entries) throws IOException {
        int size = 0;
        for (LogEntryProto entry : entries) {
            size += storedBytes(entry);
        }
        ByteBuffer bytes = ByteBuffer.allocate(size);
        CRC32C crc = new CRC32C();
        for (LogEntryProto entry : entries) {
            int start = bytes.position();
            int length = CodedOutputStream.computeMessageSizeNoTag(entry);
            CodedOutputStream.newInstance(bytes.array(), start, length).writeMessageNoTag(entry);
            crc.reset();
            crc.update(bytes.array(), start, length);
            bytes.position(start + length).putInt((int) crc.getValue());
        }
        return bytes.flip();
    }

    /** The inverse of {@link #encode}, for bytes whose integrity has been checked. */
    public static List<LogEntryProto> decode(ByteBuffer entries) throws IOException {
        List<LogEntryProto> decoded = new ArrayList<>();
        CodedInputStream in = CodedInputStream.newInstance(entries.duplicate());
        while (!in.isAtEnd()) {
            decoded.add(LogEntryProto.parseFrom(in.readBytes()));
            in.skipRawBytes(CHECKSUM_BYTES);
        }
        return decoded;
    }

    /** Returns the command of an entry that has one. */
    public static Entry command(LogEntryProto entry) {
        return new Entry(
                entry.getTerm(),
                entry.getIndex(),
                entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    /** Returns the index after the last entry in a result of {@link #encode}, or 0 if the bytes are something else. */
    public static long endIndex(ByteBuffer entries) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(entries.duplicate());
            ByteString last = ByteString.EMPTY;
            while (!in.isAtEnd()) {
                last = in.readBytes();
                in.skipRawBytes(CHECKSUM_BYTES);
            }
            return last.isEmpty() ? 0 : LogEntryProto.parseFrom(last).getIndex() + 1;
        } catch (IOException e) {
            return 0; // the magic, whose first byte is a length beyond its end
        }
    }

    /**
     * Reads a group's files. A torn last write is cut off; nothing else is changed.
     *
     * @param directory the group's {@code current} directory
     * @param acknowledgedEnd as {@link SyncedEnds#acknowledgedEnd}
     * @return the log's content
     * @throws DamagedReplicaException where something is missing or does not fit its checksum
     */
    public static LogTail read(
            StorageFiles files, Path directory, int entryBytesMax, long acknowledgedEnd, Visitor visitor)
            throws IOException, DamagedReplicaException {
        return new RaftLogFiles(files, directory, entryBytesMax, acknowledgedEnd, visitor, Mode.OPEN).read();
    }

    /**
     * Reads a group's files and changes nothing; a torn last write, which was never acknowledged, is left out.
     *
     * @throws DamagedReplicaException as {@link #read}
     */
    public static LogTail verify(StorageFiles files, Path directory, int entryBytesMax, long acknowledgedEnd)
            throws IOException, DamagedReplicaException {
        return new RaftLogFiles(files, directory, entryBytesMax, acknowledgedEnd, Visitor.NONE, Mode.VERIFY).read();
    }

    /**
     * Reads a group's log up to the first thing that is missing or does not fit its checksum. Changes nothing.
     *
     * @return what is whole
     * @throws DamagedReplicaException where term, vote or configuration are not whole
     */
    public static LogTail readWhole(StorageFiles files, Path directory, int entryBytesMax, Visitor visitor)
            throws IOException, DamagedReplicaException {
        return new RaftLogFiles(files, directory, entryBytesMax, SyncedEnds.UNKNOWN_END, visitor, Mode.SALVAGE).read();
    }

    /** Returns the entries of one file that are below the index. An open file may be written meanwhile, after those entries. */
    public static List<LogEntryProto> readUpTo(StorageFiles files, Path file, int entryBytesMax, long endIndex)
            throws IOException, DamagedReplicaException {
        List<LogEntryProto> entries = new ArrayList<>();
        Visitor collect = (segment, position, end, entry) -> entries.add(entry);
        Segment segment = segment(file).orElseThrow();
        new RaftLogFiles(files, Directories.parent(file), entryBytesMax, endIndex, collect, Mode.VERIFY)
                .readSegment(segment, true);
        int count = (int) (endIndex - segment.startIndex());
        if (entries.size() < count) {
            throw damaged(file, "endIndex", segment.startIndex() + entries.size() - 1, endIndex - 1);
        }
        return entries.subList(0, count);
    }

    /** Durably deletes the files that start at or after the index, oldest first. */
    public static void deleteFrom(StorageFiles files, Path directory, long index) throws IOException {
        boolean deleted = false;
        for (Segment segment : segments(files, directory)) {
            if (segment.startIndex() >= index) {
                LOG.info("obsolete log file deleted file={}", segment.file());
                files.delete(segment.file());
                deleted = true;
            }
        }
        if (deleted) {
            files.syncDirectory(directory);
        }
    }

    private LogTail read() throws IOException, DamagedReplicaException {
        RaftStorageMetadata unused = readVote(files, directory);
        try {
            readSegments();
        } catch (DamagedReplicaException e) {
            if (mode != Mode.SALVAGE) {
                throw e;
            }
            LOG.debug("log is whole up to index={} reason={}", nextIndex - 1, e.getMessage());
        }
        checkConfiguration();
        return startIndex < 0 ? LogTail.EMPTY : new LogTail(startIndex, nextIndex, commands);
    }

    /** Reads a group's term and vote. */
    public static RaftStorageMetadata readVote(StorageFiles files, Path directory)
            throws IOException, DamagedReplicaException {
        Path file = directory.resolve(VoteFile.NAME);
        if (!files.exists(file)) {
            throw damaged(file, VoteFile.NAME, "missing", "term and vote");
        }
        return VoteFile.decode(ByteBuffer.wrap(files.readAll(file)))
                .orElseThrow(() -> damaged(file, VoteFile.NAME, "corrupt", "term and vote that match their checksum"));
    }

    /** Of one that is not whole {@link ConfigurationFile#mend} decides; of entries behind a damage nothing is known. */
    private void checkConfiguration() throws IOException, DamagedReplicaException {
        ConfigurationFile configuration = new ConfigurationFile(files, directory);
        if (configuration.read().isPresent()) {
            return;
        }
        if (configuration.exists() && (mode == Mode.SALVAGE || !configuration.mayBeMended(startIndex))) {
            throw damaged(
                    directory.resolve(ConfigurationFile.NAME), "configuration", "unreadable", "a configuration entry");
        }
        if (!configuration.exists() && startIndex > 0) {
            throw damaged(
                    directory, ConfigurationFile.NAME, "missing", "present, since the log starts at " + startIndex);
        }
    }

    private void readSegments() throws IOException, DamagedReplicaException {
        List<Segment> segments = segments(files, directory);
        for (int i = 0; i < segments.size(); i++) {
            readSegment(segments.get(i), i == segments.size() - 1);
        }
    }

    /** Returns empty if the file is not named like a segment. */
    public static Optional<Segment> segment(Path file) {
        Matcher name = SEGMENT.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) != null
                        ? new Segment(file, Long.parseLong(name.group(1)), Segment.OPEN)
                        : new Segment(file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
    }

    /** The files of a log, in its order. */
    static List<Segment> segments(StorageFiles files, Path directory) {
        List<Segment> segments = new ArrayList<>();
        for (Path file : Directories.list(files, directory)) {
            segment(file).ifPresent(segments::add);
        }
        segments.sort(Comparator.comparingLong(Segment::startIndex));
        return segments;
    }

    private void readSegment(Segment segment, boolean last) throws IOException, DamagedReplicaException {
        Path file = segment.file();
        if (segment.open() && !last) {
            throw damaged(file, "open segment", "in the middle", "at the end");
        }
        if (startIndex >= 0 && segment.startIndex() != nextIndex) {
            throw damaged(file, "startIndex", segment.startIndex(), nextIndex);
        }
        byte[] bytes = files.readAll(file);
        if (segment.open() && allZero(bytes, commonPrefix(bytes))) {
            return; // created, but nothing was written yet
        }
        if (commonPrefix(bytes) < MAGIC.length) {
            if (dropTorn(segment, 0, segment.startIndex() >= acknowledgedEnd)) {
                return;
            }
            throw damaged(file, "magic", "different", "RaftLog1");
        }
        if (startIndex < 0) {
            startIndex = segment.startIndex();
            nextIndex = startIndex;
        }
        readEntries(segment, bytes);
        if (!segment.open() && nextIndex != segment.endIndex() + 1) {
            throw damaged(file, "endIndex", nextIndex - 1, segment.endIndex());
        }
    }

    private void readEntries(Segment segment, byte[] bytes) throws IOException, DamagedReplicaException {
        int position = MAGIC.length;
        while (position < bytes.length && bytes[position] != 0) {
            int end = entryEnd(bytes, position);
            if (end < 0 || end > bytes.length || !checksumFits(bytes, position, end)) {
                if (dropTorn(segment, position, nextIndex >= acknowledgedEnd || torn(bytes, position, end))) {
                    return;
                }
                throw damaged(segment.file(), "entry at position " + position, "corrupt", "index " + nextIndex);
            }
            readEntry(segment, bytes, position, end);
            position = end;
        }
        if (!allZero(bytes, position) && !dropTorn(segment, position, nextIndex >= acknowledgedEnd)) {
            throw damaged(segment.file(), "bytes after the last entry", "not zero", "zero");
        }
    }

    /**
     * The blocks of a write reach the disk in any order, so a power failure can leave anything after the acknowledged entries.
     *
     * @param torn whether the bytes from the position on can be the rest of such a write
     * @return whether they are to be ignored
     */
    private boolean dropTorn(Segment segment, int position, boolean torn) throws IOException {
        boolean dropped = torn && segment.open() && mode != Mode.SALVAGE;
        if (dropped && mode == Mode.OPEN) {
            cut(files, segment.file(), position);
        }
        return dropped;
    }

    private void readEntry(Segment segment, byte[] bytes, int position, int end) throws DamagedReplicaException {
        LogEntryProto entry;
        try {
            int start = position + varintBytes(bytes, position);
            entry = LogEntryProto.parser().parseFrom(bytes, start, end - CHECKSUM_BYTES - start);
        } catch (InvalidProtocolBufferException e) {
            throw damaged(segment.file(), "entry at position " + position, "unreadable", "index " + nextIndex);
        }
        if (entry.getIndex() != nextIndex || entry.getTerm() < lastTerm) {
            throw damaged(
                    segment.file(),
                    "entry at position " + position,
                    "(t:" + entry.getTerm() + ", i:" + entry.getIndex() + ")",
                    "index " + nextIndex + " and a term >= " + lastTerm);
        }
        lastTerm = entry.getTerm();
        nextIndex++;
        visitor.entry(segment, position, end, entry);
        if (entry.hasStateMachineLogEntry()) {
            commands.add(command(entry));
        }
    }

    /**
     * A kill in the middle of a write leaves the front of what was written, then zeros, and such an entry was never acknowledged. So a
     * bad entry counts as torn when nothing but zeros follows from a sector's border before its end on; an entry whose bits rotted
     * reaches to its end.
     */
    private static boolean torn(byte[] bytes, int position, int end) {
        int used = bytes.length;
        while (used > position && bytes[used - 1] == 0) {
            used--;
        }
        int border = (used + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
        return end < 0 ? used - position < 5 : border < end;
    }

    /** Takes everything from the position on off the file, durably. */
    static void cut(StorageFiles files, Path file, int position) throws IOException {
        LOG.warn("Raft log truncated file={} position={}", file, position);
        try (StorageFile open = files.open(file)) {
            open.truncate(position);
            open.force();
        }
    }

    /** Where the entry that begins at the position ends, its checksum included; -1 where its length makes no sense. */
    private int entryEnd(byte[] bytes, int position) {
        int width = varintBytes(bytes, position);
        if (width < 0) {
            return -1;
        }
        long length = 0;
        for (int i = width - 1; i >= 0; i--) {
            length = (length << 7) | (bytes[position + i] & 0x7f);
        }
        return length > entryBytesMax ? -1 : (int) (position + width + length + CHECKSUM_BYTES);
    }

    private static int varintBytes(byte[] bytes, int position) {
        for (int width = 1; width <= 5 && position + width <= bytes.length; width++) {
            if (bytes[position + width - 1] >= 0) {
                return width;
            }
        }
        return -1;
    }

    private static boolean checksumFits(byte[] bytes, int position, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, position, end - CHECKSUM_BYTES - position);
        return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(end - CHECKSUM_BYTES);
    }

    private static int commonPrefix(byte[] bytes) {
        int length = Math.min(MAGIC.length, bytes.length);
        int mismatch = Arrays.mismatch(bytes, 0, length, MAGIC, 0, length);
        return mismatch < 0 ? length : mismatch;
    }

    private static boolean allZero(byte[] bytes, int from) {
        // Every byte equals its successor. The JVM vectorizes this comparison even before it has compiled the caller.
        return from >= bytes.length
                || (bytes[from] == 0 && Arrays.equals(bytes, from, bytes.length - 1, bytes, from + 1, bytes.length));
    }

    private static DamagedReplicaException damaged(Path file, String name, Object value, Object expected) {
        return new DamagedReplicaException(name + ": " + value + " (expected: " + expected + ") in " + file);
    }
}
