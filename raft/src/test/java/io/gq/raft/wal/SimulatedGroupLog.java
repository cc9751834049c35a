package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.GroupId;
import io.gq.core.io.StorageFile;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.disk.WholeFiles;
import io.gq.testing.FaultyFiles;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** One group of {@link WalSimulationTest}: changes its files at random, and knows what they must hold. */
final class SimulatedGroupLog {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(long index, long segment, long position, byte[] bytes, long payloadPosition, byte[] payload) {}

    private static final String PAYLOAD_FILE = "0.log";

    private final GroupId id;
    private final Seeds seeds;
    private final FaultyFiles disk;
    private final WriteAheadLog wal;
    private final Path directory;
    private final Path payloadFile;

    private GroupLogFiles files;
    private RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
    private long lastTerm;
    private boolean failed;
    private CompletableFuture<Boolean> creation = CompletableFuture.completedFuture(true);
    private @Nullable CompletableFuture<Boolean> inFlight;

    /** Those that are neither purged nor truncated. */
    private final List<Entry> entries = new ArrayList<>();

    private final List<FileWrite> unsyncedPayloads = new ArrayList<>();
    private boolean hasSegment;
    private long segment;
    private long position;
    private long nextIndex;
    private long acknowledgedEnd;
    private long payloadEnd;
    private long purgedEnd;

    SimulatedGroupLog(GroupId id, Seeds seeds, FaultyFiles disk, WriteAheadLog wal) throws IOException {
        this.id = id;
        this.seeds = seeds;
        this.disk = disk;
        this.wal = wal;
        this.directory = directory(id);
        this.payloadFile = payloadDirectory(id).resolve(PAYLOAD_FILE);
        disk.createDirectories(directory);
        disk.createDirectories(payloadDirectory(id));
        this.files = wal.isJournaling() && seeds.oneIn(2) ? create() : format();
    }

    static Path directory(GroupId group) {
        return Path.of("/groups").resolve(group.toString());
    }

    static Path payloadDirectory(GroupId group) {
        return Path.of("/payloads").resolve(group.toString());
    }

    private GroupLogFiles create() throws IOException {
        GroupLogFiles created =
                new GroupLogFiles(id, disk, directory, wal, vote, this::syncPayloads, failure -> failed = true);
        creation = created.create(ByteBuffer.allocate(1));
        return created;
    }

    private GroupLogFiles format() throws IOException {
        WholeFiles.replace(disk, payloadFile, ByteBuffer.allocate(0));
        WholeFiles.replace(disk, directory.resolve(VoteFile.NAME), VoteFile.encode(vote));
        return new GroupLogFiles(id, disk, directory, wal, vote, this::syncPayloads, failure -> failed = true);
    }

    private void syncPayloads() throws IOException {
        if (!unsyncedPayloads.isEmpty()) {
            try (StorageFile file = disk.open(payloadFile)) {
                for (FileWrite write : unsyncedPayloads) {
                    file.write(write.bytes().duplicate(), write.position());
                }
                file.force();
            }
            disk.syncDirectory(payloadDirectory(id));
            unsyncedPayloads.clear();
        }
    }

    void step() {
        try {
            if (failed || seeds.oneIn(40)) {
                reopen();
            } else if (seeds.oneIn(10)) {
                vote();
            } else if (seeds.oneIn(15)) {
                files.sync(); // as in the background, at any moment
            } else if (inFlight != null) {
                finishAppend(inFlight);
            } else if (hasSegment && nextIndex > segment && seeds.oneIn(3)) {
                endSegment();
            } else if (seeds.oneIn(8)) {
                purge();
            } else {
                append();
            }
        } catch (IOException | UncheckedIOException e) {
            failed = true;
        }
    }

    private void vote() throws IOException {
        RaftStorageMetadata next = RaftStorageMetadata.valueOf(++lastTerm, RaftPeerId.valueOf(seeds.word(1, 5)));
        files.persist(next);
        CompletableFuture<?> unused =
                files.voteStored().thenRun(() -> vote = next.getTerm() > vote.getTerm() ? next : vote);
    }

    private void append() throws IOException {
        if (!hasSegment) {
            files.startSegment(nextIndex);
            disk.syncDirectory(directory); // ext4 and XFS make a new file's name durable with its first sync
            startedSegment();
        }
        byte[] payload = files.isJournaling() ? bytes() : new byte[0];
        Entry entry = new Entry(nextIndex, segment, position, encode(nextIndex++), payloadEnd, payload);
        entries.add(entry);
        position += entry.bytes().length;
        payloadEnd += payload.length;
        List<FileWrite> payloads = payload.length == 0
                ? List.of()
                : List.of(new FileWrite(PAYLOAD_FILE, entry.payloadPosition(), ByteBuffer.wrap(payload)));
        unsyncedPayloads.addAll(payloads);
        inFlight = files.append(ByteBuffer.wrap(entry.bytes()), entry.index(), payloads);
    }

    private byte[] encode(long index) throws IOException {
        return RaftLogFiles.encode(List.of(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(index)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(bytes())))
                        .build()))
                .array();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[seeds.between(1, 700)];
        Arrays.fill(bytes, (byte) seeds.between(1, 255));
        return bytes;
    }

    private void startedSegment() {
        hasSegment = true;
        segment = nextIndex;
        position = RaftLogFiles.magic().remaining();
    }

    private void finishAppend(CompletableFuture<Boolean> logged) throws IOException {
        if (logged.isDone()) {
            inFlight = null;
            if (!logged.join()) {
                files.syncUnlogged();
            }
            acknowledgedEnd = nextIndex;
        }
    }

    private void endSegment() throws IOException {
        if (seeds.oneIn(4)) {
            // The next segment gets the same name, so stale records would corrupt it.
            acknowledgedEnd = segment;
            files.truncate(segment, List.of(LogDirectory.openSegment(directory, segment)), null);
            entries.removeIf(entry -> entry.segment() == segment);
            nextIndex = segment;
            hasSegment = false;
        } else if (files.isJournaling() && !seeds.oneIn(5)) {
            files.rollBehind(nextIndex - 1);
            startedSegment();
        } else {
            files.sealSegment(nextIndex - 1);
            hasSegment = false;
        }
    }

    private void purge() throws IOException {
        if (entries.isEmpty() || entries.get(0).segment() == segment) {
            return;
        }
        long oldest = entries.get(0).segment();
        entries.removeIf(entry -> entry.segment() == oldest);
        long end = entries.isEmpty() ? segment : entries.get(0).segment();
        files.purgeBehind(LogDirectory.sealedSegment(directory, oldest, end - 1));
        if (seeds.oneIn(2)) {
            files.finishPurge();
            disk.syncDirectory(directory);
            purgedEnd = end;
        }
    }

    /** Checks the restored files, and then rewrites them as the rebuild of a replica does. */
    private void reopen() throws IOException {
        failed = true;
        inFlight = null;
        files.close();
        wal.restore(id);
        assertRecovered();
        acknowledgedEnd = 0;
        wal.ends().lowerLog(id, 0);
        entries.clear();
        unsyncedPayloads.clear();
        hasSegment = false;
        segment = 0;
        nextIndex = 0;
        payloadEnd = 0;
        purgedEnd = 0;
        for (RaftLogFiles.Segment stored : segments()) {
            disk.delete(stored.file());
        }
        files = format();
        failed = false;
    }

    private List<RaftLogFiles.Segment> segments() throws IOException {
        return disk.list(directory).stream()
                .flatMap(name -> RaftLogFiles.segment(directory.resolve(name)).stream())
                .sorted(Comparator.comparingLong(RaftLogFiles.Segment::startIndex))
                .toList();
    }

    /** Whether the group's own files hold everything that was acknowledged. */
    boolean isComplete() throws IOException {
        if (!disk.exists(directory.resolve(VoteFile.NAME))) {
            return !creation.getNow(false) && acknowledgedEnd == 0 && vote.getTerm() == 0;
        }
        RaftStorageMetadata stored = VoteFile.decode(ByteBuffer.wrap(disk.bytes(directory.resolve(VoteFile.NAME))))
                .orElseThrow();
        boolean complete = stored.equals(vote) || stored.getTerm() > vote.getTerm();
        for (Entry entry : entries) {
            complete &= entry.index() >= acknowledgedEnd || (isStored(entry) && hasPayload(entry));
        }
        return complete;
    }

    private boolean isStored(Entry entry) throws IOException {
        return segments().stream()
                .anyMatch(stored -> stored.startIndex() == entry.segment()
                        && holds(stored.file(), 0, magic())
                        && holds(stored.file(), entry.position(), entry.bytes()));
    }

    private static byte[] magic() {
        byte[] magic = new byte[RaftLogFiles.magic().remaining()];
        RaftLogFiles.magic().get(magic);
        return magic;
    }

    private boolean hasPayload(Entry entry) {
        return holds(payloadFile, entry.payloadPosition(), entry.payload());
    }

    private boolean holds(Path file, long from, byte[] expected) {
        byte[] bytes = disk.exists(file) ? disk.bytes(file) : new byte[0];
        int end = (int) from + expected.length;
        return bytes.length >= end && Arrays.equals(bytes, (int) from, end, expected, 0, expected.length);
    }

    /** Holds even before a replay, which the offline tools rely on. */
    void assertNoEntryWithoutPayload() throws IOException {
        for (Entry entry : entries) {
            assertThat(!isStored(entry) || hasPayload(entry))
                    .as("entry %d of group %s has its payload", entry.index(), id)
                    .isTrue();
        }
    }

    void assertRecovered() throws IOException {
        assertThat(isComplete()).as("group %s is complete", id).isTrue();
        assertNoEntryWithoutPayload();
        if (entries.isEmpty()) {
            return; // a rebuild may have been interrupted
        }
        List<RaftLogFiles.Segment> segments = segments();
        for (int i = 0; i < segments.size(); i++) {
            RaftLogFiles.Segment stored = segments.get(i);
            assertThat(stored.startIndex()).as("%s was not purged", stored).isGreaterThanOrEqualTo(purgedEnd);
            if (i > 0) {
                assertThat(stored.startIndex())
                        .as("%s follows a sealed segment", stored)
                        .isEqualTo(segments.get(i - 1).endIndex() + 1);
            }
            assertNothingRevived(stored);
        }
    }

    /** The recorded end reveals the loss of any acknowledged entry, and demands none that the files lack. */
    void assertEndIsRecorded(SyncedEnds ends) throws IOException, DamagedReplicaException {
        long storedEnd = entries.isEmpty() ? nextIndex : entries.get(0).index();
        for (Entry entry : entries) {
            storedEnd += entry.index() == storedEnd && isStored(entry) ? 1 : 0;
        }
        ends.checkLog(id, storedEnd);
        if (ends.isEnabled() && acknowledgedEnd > 0) {
            assertThatThrownBy(() -> ends.checkLog(id, acknowledgedEnd - 1), "group %s", id)
                    .isInstanceOf(DamagedReplicaException.class);
        }
    }

    private void assertNothingRevived(RaftLogFiles.Segment stored) {
        byte[] bytes = disk.bytes(stored.file());
        entries.stream()
                .filter(entry -> entry.segment() == stored.startIndex())
                .mapToInt(entry -> Math.min(bytes.length, (int) entry.position() + entry.bytes().length))
                .max()
                .ifPresent(end -> assertThat(
                                Arrays.mismatch(bytes, end, bytes.length, new byte[bytes.length], end, bytes.length))
                        .as("only zeros follow what was written to %s", stored)
                        .isEqualTo(-1));
    }
}
