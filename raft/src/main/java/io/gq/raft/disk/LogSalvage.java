package io.gq.raft.disk;

import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * What is whole of a group's Raft log after its machine went down before everything was synced, and the cut that makes it a log again.
 * Term, vote and configuration are always synced; of the entries, any may be missing.
 */
public final class LogSalvage {

    /** @param end in the file, of the entry with its checksum */
    private record Place(
            RaftLogFiles.Segment segment,
            int position,
            int end,
            LogPosition entry,
            @Nullable RaftConfigurationProto configuration) {}

    private final StorageFiles files;
    private final Path directory;
    private final List<Place> places = new ArrayList<>();
    private final LogTail tail;

    private LogSalvage(StorageFiles files, Path directory, int entryBytesMax)
            throws IOException, DamagedReplicaException {
        this.files = files;
        this.directory = directory;
        this.tail = RaftLogFiles.readWhole(files, directory, entryBytesMax, this::found);
    }

    /**
     * Looks, and changes nothing.
     *
     * @param directory the group's {@code current} directory
     * @throws DamagedReplicaException where term, vote or configuration are not whole
     */
    public static LogSalvage of(StorageFiles files, Path directory, int entryBytesMax)
            throws IOException, DamagedReplicaException {
        return new LogSalvage(files, directory, entryBytesMax);
    }

    private void found(RaftLogFiles.Segment segment, int position, int end, LogEntryProto entry) {
        places.add(new Place(
                segment,
                position,
                end,
                new LogPosition(entry.getTerm(), entry.getIndex()),
                entry.hasConfigurationEntry() ? entry.getConfigurationEntry() : null));
    }

    /** What is whole. */
    public LogTail tail() {
        return tail;
    }

    /** The last entry before the index, where it is in the log. */
    public Optional<LogPosition> lastBefore(long endIndex) {
        return Optional.ofNullable(placeOf(endIndex - 1)).map(Place::entry);
    }

    /**
     * Who votes once the log ends with this entry, as in {@link #cut}.
     *
     * @return empty where no configuration is known
     */
    public List<PeerId> voters(LogPosition last) throws IOException {
        return peers(last, RaftConfigurationProto::getPeersList);
    }

    /** The old half of that configuration if it is joint; otherwise empty. */
    public List<PeerId> previousVoters(LogPosition last) throws IOException {
        return peers(last, RaftConfigurationProto::getOldPeersList);
    }

    private List<PeerId> peers(LogPosition last, Function<RaftConfigurationProto, List<RaftPeerProto>> half)
            throws IOException {
        RaftConfigurationProto inForce = null;
        long index = -1;
        for (Place place : places) {
            if (place.configuration() != null && place.entry().index() <= last.index()) {
                inForce = place.configuration();
                index = place.entry().index();
            }
        }
        LogEntryProto committed = new ConfigurationFile(files, directory).read().orElse(null);
        if (committed != null && committed.getIndex() >= index) {
            inForce = committed.getConfigurationEntry();
        }
        return inForce == null
                ? List.of()
                : half.apply(inForce).stream()
                        .map(peer -> PeerId.parse(peer.getId().toStringUtf8()))
                        .toList();
    }

    private @Nullable Place placeOf(long index) {
        long number = index - tail.startIndex();
        return number < 0 || number >= places.size() ? null : places.get((int) number);
    }

    /**
     * Takes everything from the index on off the log, durably. After a crash in the middle it is to be done again.
     *
     * @param last the last entry that stays, or the checkpoint where none does
     * @throws DamagedReplicaException where the configuration in force would get lost; nothing was changed
     */
    public void cut(LogPosition last) throws IOException, DamagedReplicaException {
        Optional<LogEntryProto> moved = movedConfiguration(last);
        List<RaftLogFiles.Segment> segments = new ArrayList<>(RaftLogFiles.segments(files, directory));
        Collections.reverse(segments);
        for (RaftLogFiles.Segment file : segments) {
            Place kept = lastPlace(file, last.index());
            if (kept == null) {
                files.delete(file.file());
            } else if (file.open()) {
                RaftLogFiles.cut(files, file.file(), kept.end());
            } else if (kept.entry().index() < file.endIndex()) {
                RaftLogFiles.cut(files, file.file(), kept.end());
                files.rename(file.file(), directory.resolve("log_inprogress_" + file.startIndex()));
            }
        }
        if (moved.isPresent()) {
            new ConfigurationFile(files, directory).forgetKept();
            WholeFiles.replace(
                    files,
                    directory.resolve(ConfigurationFile.NAME),
                    ByteBuffer.wrap(moved.get().toByteArray()));
            new ConfigurationFile(files, directory).forgetOfSnapshot(); // not before: it may be what was moved
        }
        files.syncDirectory(directory);
    }

    /**
     * Cuts the log, and continues it in the given term with a configuration that has a single member. Durable on return. After a crash in
     * the middle it can be run again, on a new instance.
     */
    public void restart(LogPosition last, long term, RaftPeer member) throws IOException, DamagedReplicaException {
        ConfigurationFile configuration = new ConfigurationFile(files, directory);
        Place end = entryAt(last);
        if (end != null && end.configuration() != null) {
            // A later configuration would keep the cut from succeeding, and is about to be replaced anyway.
            configuration.rollBackTo(configurationEntry(end.entry(), end.configuration()));
        }
        cut(last);
        if (last.index() < 0) {
            configuration.delete(); // it would have the index of the new one
        }
        // The term comes first, because a log must not hold an entry of a later term than the stored one.
        WholeFiles.replace(
                files,
                directory.resolve(VoteFile.NAME),
                VoteFile.encode(RaftStorageMetadata.valueOf(term, member.getId())));
        if (end == null) {
            RaftLogFiles.deleteFrom(files, directory, 0); // the checkpoint covers what is left
        }
        append(configurationEntry(
                new LogPosition(term, last.index() + 1),
                RaftConfigurationProto.newBuilder()
                        .addPeers(member.getRaftPeerProto())
                        .build()));
    }

    private static LogEntryProto configurationEntry(LogPosition position, RaftConfigurationProto members) {
        return LogEntryProto.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .setConfigurationEntry(members)
                .build();
    }

    /** Must follow a cut, which leaves the open file without padding. */
    private void append(LogEntryProto entry) throws IOException {
        Optional<Path> open = RaftLogFiles.segments(files, directory).stream()
                .filter(RaftLogFiles.Segment::open)
                .map(RaftLogFiles.Segment::file)
                .findFirst();
        ByteBuffer before = open.isPresent() ? ByteBuffer.wrap(files.readAll(open.get())) : RaftLogFiles.magic();
        ByteBuffer added = RaftLogFiles.encode(List.of(entry));
        WholeFiles.replace(
                files,
                open.orElse(directory.resolve("log_inprogress_" + entry.getIndex())),
                ByteBuffer.allocate(before.remaining() + added.remaining())
                        .put(before)
                        .put(added)
                        .flip());
    }

    /** An entry of another term at a checkpoint's index was replaced. */
    private @Nullable Place entryAt(LogPosition position) {
        Place place = placeOf(position.index());
        return place != null && place.entry().equals(position) ? place : null;
    }

    private @Nullable Place lastPlace(RaftLogFiles.Segment file, long lastIndex) {
        Place last = null;
        for (Place place : places) {
            if (place.segment().equals(file) && place.entry().index() <= lastIndex) {
                last = place;
            }
        }
        return last;
    }

    /**
     * A committed configuration is synced, its entry perhaps not. It stays in force, but as of the last entry: at its old index it would
     * hide those that will be made before the log is so long again. Empty where the file may stay as it is.
     */
    private Optional<LogEntryProto> movedConfiguration(LogPosition last) throws IOException, DamagedReplicaException {
        LogEntryProto committed = new ConfigurationFile(files, directory)
                .read()
                .filter(c -> c.getIndex() > last.index())
                .orElse(null);
        if (committed == null) {
            return Optional.empty();
        }
        Place end = entryAt(last);
        RaftConfigurationProto own = end == null ? null : end.configuration();
        if (own != null && !own.equals(committed.getConfigurationEntry())) {
            throw new DamagedReplicaException("cannot roll back the configuration of the last entry " + last
                    + ": the committed configuration at index " + committed.getIndex() + " is no longer in the log");
        }
        return Optional.of(committed.toBuilder()
                .setTerm(last.term())
                .setIndex(Math.max(0, last.index()))
                .build());
    }
}
