package io.gq.raft.disk;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration a group applied last, as Ratis writes it ({@code raft-meta.conf}). Where the disk refuses the write, Ratis (3.3.0)
 * puts in place what was written of it and says nothing; nor does it where two of its threads write at once. So it is looked at after
 * each write, and the last one that was whole keeps a second name, which needs no room.
 *
 * <p>That one may take the first one's place again: a replica never comes back with the voters of an earlier time than its checkpoint's. No
 * entry is purged before the configuration it may hold is kept ({@link #written}), and no snapshot is installed before the configuration
 * that goes with it lies beside the others ({@code raft-meta.conf.snapshot}, {@link #beforeInstall}). It takes their place where the snapshot was
 * installed, which the checkpoint tells.
 *
 * <p>Ratis' file has no checksum, and its second name is damaged together with it, so a checksum lies beside them ({@code
 * raft-meta.conf.sum}). A configuration in which a bit has flipped is not whole. The checksum speaks of one configuration, by its index:
 * of another one, which was written when the process died (a later one, or an earlier one while the log is applied anew from the checkpoint
 * on), and where there is none, as in an older version, only the form is looked at. {@link #checkIndex} notices a flip in the index itself.
 *
 * <p>One thread at a time changes it; others may read.
 */
public final class ConfigurationFile {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);

    public static final String NAME = "raft-meta.conf";
    static final String WHOLE = "raft-meta.conf.whole";
    static final String SUM = "raft-meta.conf.sum";
    static final String OF_SNAPSHOT = "raft-meta.conf.snapshot";

    /** Index of the configuration, its checksum, and one of the two. */
    private static final Pattern SUM_LINE = Pattern.compile("((\\d{1,19}) ([0-9a-f]{8})) ([0-9a-f]{8})");

    private record Sum(long index, String crc) {}

    private final StorageFiles files;
    private final Path file;
    private final Path whole;
    private final Path sum;
    private final Path ofSnapshot;

    /** @param directory the group's {@code current} directory */
    public ConfigurationFile(StorageFiles files, Path directory) {
        this.files = files;
        this.file = directory.resolve(NAME);
        this.whole = directory.resolve(WHOLE);
        this.sum = directory.resolve(SUM);
        this.ofSnapshot = directory.resolve(OF_SNAPSHOT);
    }

    public boolean exists() {
        return files.exists(file);
    }

    /** What Ratis wrote last, or what goes with a later snapshot; empty where the former is not there or not whole. */
    public Optional<LogEntryProto> read() throws IOException {
        Optional<LogEntryProto> written = parse(file);
        return written.isEmpty() ? written : newer(written, parseOfSnapshot());
    }

    private static Optional<LogEntryProto> newer(Optional<LogEntryProto> one, Optional<LogEntryProto> other) {
        return other.isPresent()
                        && (one.isEmpty() || one.get().getIndex() < other.get().getIndex())
                ? other
                : one;
    }

    /** Whether one that is not whole can be put right. */
    boolean mayBeMended(long logStartIndex) throws IOException {
        return logStartIndex == 0 || parse(whole).isPresent();
    }

    /**
     * Puts the last that was whole in the place of one that is not; one that is not needed, since the log begins with the group's first
     * entry, is taken away. The one of a snapshot that was installed takes its place first.
     *
     * @param tail the log
     * @param checkpoint of the machine
     * @throws DamagedReplicaException where none is whole that may be needed
     */
    public void mend(LogTail tail, LogPosition checkpoint) throws IOException, DamagedReplicaException {
        boolean mayNeedOfSnapshot = tail.endIndex() <= checkpoint.index();
        if (files.exists(ofSnapshot) && parseOfSnapshot().isEmpty() && mayNeedOfSnapshot) {
            throw new DamagedReplicaException("the snapshot's configuration in " + ofSnapshot + " is unreadable");
        }
        installed(checkpoint);
        Optional<LogEntryProto> written = parse(file);
        if (written.isPresent()) {
            if (written.get().getIndex() > checkpoint.index()
                    && parse(whole).filter(kept -> !kept.equals(written.get())).isPresent()) {
                // It may be that of a snapshot that was not installed, which an append would remove; else the log holds
                // it.
                link(whole, file);
                files.syncDirectory(Directories.parent(file));
            }
            return;
        }
        if (!exists() && checkpoint.index() < 0) {
            return; // nothing was ever applied
        }
        boolean kept = exists() && parse(whole).isPresent();
        boolean logHoldsAll = tail.startIndex() == 0 && tail.endIndex() > checkpoint.index();
        if (!kept && !logHoldsAll) {
            throw new DamagedReplicaException(
                    "the configuration in " + file + " is damaged and cannot be restored from the log (indexes "
                            + tail.startIndex() + " to " + tail.endIndex() + ", checkpoint " + checkpoint + ")");
        }
        if (!exists()) {
            return; // a new group had not written it yet
        }
        LOG.warn("Raft configuration is damaged file={} kept={}", file, kept);
        if (kept) {
            link(whole, file);
        } else {
            files.delete(file);
        }
        files.syncDirectory(Directories.parent(file));
    }

    /**
     * An index that is too high would hide later configurations. Up to the checkpoint there are none to hide; beyond it, either the checksum or
     * the log must confirm the index. Follows {@link #mend}.
     *
     * @param logged the entries of the log that hold a configuration
     */
    public void checkIndex(List<LogEntryProto> logged, LogPosition checkpoint)
            throws IOException, DamagedReplicaException {
        long index = parse(file).map(LogEntryProto::getIndex).orElse(-1L);
        if (index > checkpoint.index()
                && sum().filter(known -> known.index() != index).isPresent()
                && logged.stream().noneMatch(entry -> entry.getIndex() == index)) {
            throw new DamagedReplicaException(
                    "the configuration in " + file + " has the index " + index + ", at which the log holds none");
        }
    }

    /**
     * Writes the file if {@link #mend} has left none, or a power failure has left an outdated one. Entries up to the checkpoint are not applied
     * again, so a purge would lose their members.
     *
     * @param logged the entries that hold a configuration, in order; none unless the log continues the checkpoint
     */
    public void restoreFromLog(List<LogEntryProto> logged, LogPosition checkpoint) throws IOException {
        restoreSum(logged, checkpoint);
        Optional<LogEntryProto> applied = logged.stream()
                .filter(entry -> entry.getIndex() <= checkpoint.index())
                .reduce((older, newer) -> newer);
        if (applied.isPresent() && !covers(applied.get())) {
            written(applied.get());
        }
    }

    /** Without a checksum, later corruption would go unnoticed. The log has checksums of its own, so its copy is preferred. */
    private void restoreSum(List<LogEntryProto> logged, LogPosition checkpoint) throws IOException {
        LogEntryProto stored = parse(file).orElse(null);
        if (stored == null || hasSum(stored)) {
            return;
        }
        Optional<LogEntryProto> original = logged.stream()
                .filter(entry -> entry.getIndex() == stored.getIndex() && entry.getTerm() == stored.getTerm())
                .findFirst();
        if (original.isPresent() || stored.getIndex() <= checkpoint.index()) {
            written(original.orElse(stored));
        }
    }

    private boolean hasSum(LogEntryProto stored) throws IOException {
        return sum().filter(known -> known.index() == stored.getIndex()).isPresent();
    }

    /** Whether the entry only repeats members that are stored, with their second name and their checksum. */
    boolean isRepeatedBy(LogEntryProto entry) throws IOException {
        LogEntryProto stored = parse(file).orElse(null);
        return stored != null
                && stored.getIndex() <= entry.getIndex()
                && stored.getConfigurationEntry().equals(entry.getConfigurationEntry())
                && hasSum(stored)
                && holds(whole, stored);
    }

    private boolean covers(LogEntryProto entry) throws IOException {
        return parse(file)
                .filter(stored -> stored.getIndex() >= entry.getIndex()
                        || stored.getConfigurationEntry().equals(entry.getConfigurationEntry()))
                .isPresent();
    }

    /**
     * Stores the entry, unless Ratis has written it.
     *
     * @param entry with a configuration
     * @throws IOException where it is not there and cannot be written
     */
    void written(LogEntryProto entry) throws IOException {
        if (holds(file, entry)) {
            keep();
        } else {
            if (!holds(whole, entry)) {
                WholeFiles.rewrite(files, whole, ByteBuffer.wrap(entry.toByteArray()));
            }
            link(whole, file);
        }
        sum(entry);
    }

    /**
     * A snapshot is to be installed: keeps the configuration that goes with it, durably.
     *
     * @param configuration with the snapshot's position, see {@link SnapshotConfiguration#takeFrom}
     */
    void beforeInstall(LogEntryProto configuration) throws IOException {
        if (parse(whole).isEmpty() && parse(file).isPresent()) {
            keep(); // Ratis may write this one before anything is installed
        }
        WholeFiles.replace(files, ofSnapshot, ByteBuffer.wrap(SnapshotConfiguration.encode(configuration)));
    }

    /**
     * The configuration of a snapshot that was installed takes the place of an older one; that of one which was not, in the end, is
     * forgotten.
     *
     * @param checkpoint of the machine
     */
    void installed(LogPosition checkpoint) throws IOException {
        Optional<LogEntryProto> own = parseOfSnapshot().filter(entry -> entry.getIndex() <= checkpoint.index());
        if (own.isPresent()) {
            Optional<LogEntryProto> written = parse(file);
            written(newer(own, written.isPresent() ? written : parse(whole)).orElseThrow());
            files.syncDirectory(Directories.parent(file));
        }
        files.delete(ofSnapshot);
    }

    /** Ratis could not write the next one: the one before it stays in force until that comes again, from the log or a leader. */
    void restore() throws IOException {
        if (parse(file).isEmpty() && parse(whole).isPresent()) {
            link(whole, file);
        }
    }

    /** No failure if it cannot be written: one of another configuration says nothing of this one. */
    private void sum(LogEntryProto entry) {
        String said = entry.getIndex() + " " + crc(entry);
        try {
            WholeFiles.rewrite(
                    files, sum, StandardCharsets.UTF_8.encode(said + " " + crc(said.getBytes(StandardCharsets.UTF_8))));
        } catch (IOException e) {
            LOG.debug("checksum of the configuration was not written file={}", sum, e);
            forgetSum();
        }
    }

    /** It may be of another configuration with the same index, and deleting it needs no room. */
    private void forgetSum() {
        try {
            files.delete(sum);
        } catch (IOException e) {
            LOG.debug("checksum of a configuration before stays file={}", sum, e);
        }
    }

    /** Empty where there is none, or it is not whole itself. */
    private Optional<Sum> sum() throws IOException {
        if (!files.exists(sum)) {
            return Optional.empty();
        }
        Matcher line = SUM_LINE.matcher(new String(files.readAll(sum), StandardCharsets.ISO_8859_1));
        try {
            return line.matches()
                            && crc(line.group(1).getBytes(StandardCharsets.UTF_8))
                                    .equals(line.group(4))
                    ? Optional.of(new Sum(Long.parseLong(line.group(2)), line.group(3)))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The term is left out, as in {@link #holds}. */
    private static String crc(LogEntryProto entry) {
        return crc(entry.getConfigurationEntry().toByteArray());
    }

    private static String crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return "%08x".formatted(crc.getValue());
    }

    /** By its second name; where the file system has no such thing, there is none. */
    private void keep() throws IOException {
        try {
            link(file, whole);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("configuration is not kept by a second name file={}", file, e);
            files.delete(whole); // it would be an older one
        }
    }

    /** The term is left out: leaders that send a snapshot do not name it. */
    private boolean holds(Path from, LogEntryProto entry) throws IOException {
        return parse(from)
                .filter(found -> found.getIndex() == entry.getIndex()
                        && found.getConfigurationEntry().equals(entry.getConfigurationEntry()))
                .isPresent();
    }

    /** Replaces a stored configuration that is later than the entry. */
    void rollBackTo(LogEntryProto entry) throws IOException {
        if (read().filter(stored -> stored.getIndex() > entry.getIndex()).isPresent()) {
            forgetKept();
            WholeFiles.replace(files, file, ByteBuffer.wrap(entry.toByteArray()));
            forgetOfSnapshot();
        }
    }

    /** Only for an empty log without a checkpoint. Not durable until the directory is synced. */
    void delete() throws IOException {
        forgetKept();
        forgetOfSnapshot();
        files.delete(file);
    }

    /** What is kept beside the file is of another time than what that is to hold from now on. */
    void forgetKept() throws IOException {
        files.delete(whole);
        files.delete(sum);
    }

    /** The file holds what the configuration of a snapshot said. */
    void forgetOfSnapshot() throws IOException {
        files.delete(ofSnapshot);
    }

    private void link(Path from, Path to) throws IOException {
        Path temporary = to.resolveSibling(to.getFileName() + ".link");
        files.delete(temporary);
        files.link(from, temporary);
        files.rename(temporary, to);
        files.delete(temporary); // which a rename onto another name of the same file leaves
    }

    private Optional<LogEntryProto> parseOfSnapshot() throws IOException {
        if (!files.exists(ofSnapshot)) {
            return Optional.empty();
        }
        byte[] bytes = files.readAll(ofSnapshot);
        try {
            return Optional.of(SnapshotConfiguration.decode(ByteBuffer.wrap(bytes)));
        } catch (IOException e) {
            LOG.debug("unreadable configuration of a snapshot file={}", ofSnapshot, e);
            return Optional.empty();
        }
    }

    /** What the file holds; empty where it is not what was written. Of one with another index than the checksum's only the form is known. */
    private Optional<LogEntryProto> parse(Path from) throws IOException {
        if (!files.exists(from)) {
            return Optional.empty();
        }
        try {
            Optional<LogEntryProto> entry = Optional.of(LogEntryProto.parseFrom(files.readAll(from)))
                    .filter(LogEntryProto::hasConfigurationEntry);
            Optional<Sum> known = sum();
            return entry.filter(read -> known.isEmpty()
                    || read.getIndex() != known.get().index()
                    || crc(read).equals(known.get().crc()));
        } catch (InvalidProtocolBufferException e) {
            LOG.debug("unreadable configuration file={}", from, e);
            return Optional.empty();
        }
    }
}
