package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.raft.disk.VoteFile;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import io.gq.testing.PowerLostException;
import io.gq.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups append, vote, roll, truncate and reopen while writes fail and the power goes out in the middle of any of them. */
final class WalSimulationTest {
    private static final Path WAL = Path.of("/wal");

    @Test
    @Tag("simulation")
    void shouldKeepEveryAcknowledgedEntryAndVoteAndReviveNothing() {
        int[] replayed = new int[1];
        int runs = Seeds.scaled(400);
        Seeds.check(runs, seeds -> replayed[0] += new Simulation(seeds).run() ? 1 : 0);
        assertThat(replayed[0]).as("runs that depended on the replay").isGreaterThan(runs / 4);
    }

    private static Path directory(GroupId group) {
        return Path.of("/groups").resolve(group.toString());
    }

    private static final class Simulation {
        private final Seeds seeds;
        private final FaultyFiles disk;
        private final List<Runnable> tasks = new ArrayList<>();
        private final List<Group> groups = new ArrayList<>();
        private WriteAheadLog wal;
        private long nanos;

        Simulation(Seeds seeds) throws IOException {
            this.seeds = seeds;
            this.disk = new FaultyFiles(seeds.seed());
            this.wal = open();
            for (int i = 0; i < 4; i++) {
                groups.add(new Group(new GroupId(new UUID(1, i))));
            }
        }

        private WriteAheadLog open() throws IOException {
            return WriteAheadLog.open(new WriteAheadLog.Setup(
                    disk,
                    WAL,
                    WalSimulationTest::directory,
                    () -> true,
                    6_000,
                    () -> nanos,
                    new ManualScheduler(),
                    tasks::add,
                    tasks::add));
        }

        /** Returns whether something acknowledged was missing from a group's own files before the replay. */
        boolean run() throws IOException {
            disk.powerOffAt(seeds.between(1, 250));
            for (int step = 0; step < 200; step++) {
                nanos += 100_000_000;
                step();
            }
            disk.crash();
            boolean incomplete = groups.stream().anyMatch(group -> !group.isComplete());
            if (seeds.oneIn(3)) {
                crashDuringRecovery();
            }
            wal = open();
            assertThat(wal.isCorrupt()).isFalse();
            wal.reclaim();
            disk.crash();

            assertThat(disk.list(WAL)).isEmpty();
            for (Group group : groups) {
                assertThat(group.isComplete())
                        .as("group %s is complete", group.id)
                        .isTrue();
                group.assertNothingRevived();
            }
            return incomplete;
        }

        private void crashDuringRecovery() throws IOException {
            disk.powerOffAt(seeds.between(1, 20));
            try {
                open().reclaim();
            } catch (PowerLostException | UncheckedIOException e) {
                // as planned
            } finally {
                disk.crash();
            }
        }

        private void step() {
            if (seeds.oneIn(40)) {
                boolean inWal = seeds.oneIn(2);
                if (seeds.oneIn(2)) {
                    disk.failForce(path -> path.startsWith(WAL) == inWal, 1);
                } else {
                    disk.failWrite(path -> path.startsWith(WAL) == inWal, 1);
                }
            }
            if (!tasks.isEmpty() && seeds.oneIn(3)) {
                tasks.remove(seeds.random().nextInt(tasks.size())).run();
            } else {
                seeds.pick(groups).step();
            }
        }

        private final class Group {
            private final GroupId id;
            private final Path directory;
            private final ByteArrayOutputStream written = new ByteArrayOutputStream();
            private GroupLogFiles files;
            private RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
            private long lastTerm;
            private long startIndex;
            private int acknowledgedBytes;
            private boolean hasSegment;
            private boolean failed;
            private @Nullable CompletableFuture<Boolean> inFlight;

            Group(GroupId id) throws IOException {
                this.id = id;
                this.directory = directory(id);
                disk.createDirectories(directory);
                WholeFiles.replace(disk, directory.resolve(VoteFile.NAME), VoteFile.encode(vote));
                this.files = newFiles();
            }

            private GroupLogFiles newFiles() {
                return new GroupLogFiles(id, disk, directory, wal, vote, failure -> failed = true);
            }

            private Path segment() {
                return GroupLogFiles.openSegment(directory, startIndex);
            }

            void step() {
                try {
                    if (failed || seeds.oneIn(30)) {
                        reopen();
                    } else if (seeds.oneIn(8)) {
                        RaftStorageMetadata next =
                                RaftStorageMetadata.valueOf(++lastTerm, RaftPeerId.valueOf(seeds.word(1, 5)));
                        files.persist(next);
                        vote = next;
                    } else if (inFlight != null) {
                        finishAppend(inFlight);
                    } else if (hasSegment && seeds.oneIn(8)) {
                        endSegment();
                    } else {
                        append();
                    }
                } catch (IOException | UncheckedIOException e) {
                    failed = true;
                }
            }

            private void append() throws IOException {
                if (!hasSegment) {
                    written.reset();
                    written.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
                    files.startSegment(startIndex);
                    disk.syncDirectory(directory); // ext4 and XFS make a new file's name durable with its first sync
                    hasSegment = true;
                }
                byte[] entries = new byte[seeds.between(1, 900)];
                Arrays.fill(entries, (byte) seeds.between(1, 255));
                written.write(entries);
                inFlight = files.append(ByteBuffer.wrap(entries));
            }

            private void finishAppend(CompletableFuture<Boolean> logged) throws IOException {
                if (logged.isDone()) {
                    inFlight = null;
                    if (!logged.join()) {
                        files.syncSegment();
                    }
                    acknowledgedBytes = written.size();
                }
            }

            /** After a truncation the next segment has the same name, so stale records would corrupt it. */
            private void endSegment() throws IOException {
                acknowledgedBytes = 0;
                if (seeds.oneIn(2)) {
                    files.truncate(List.of(segment()), null);
                } else {
                    files.sealSegment(startIndex);
                    startIndex++;
                }
                hasSegment = false;
            }

            /** Checks the restored files, and then rewrites them as the rebuild of a replica does. */
            private void reopen() throws IOException {
                failed = true;
                inFlight = null;
                files.close();
                wal.restore(id);
                assertThat(isComplete()).as("group %s is restored", id).isTrue();
                acknowledgedBytes = 0;
                disk.delete(segment());
                WholeFiles.replace(disk, directory.resolve(VoteFile.NAME), VoteFile.encode(vote));
                hasSegment = false;
                files = newFiles();
                failed = false;
            }

            boolean isComplete() {
                RaftStorageMetadata stored = VoteFile.decode(
                                ByteBuffer.wrap(disk.bytes(directory.resolve(VoteFile.NAME))))
                        .orElseThrow();
                if (!stored.equals(vote) && stored.getTerm() <= vote.getTerm()) {
                    return false;
                }
                if (acknowledgedBytes == 0) {
                    return true;
                }
                byte[] bytes = disk.bytes(segment());
                return bytes.length >= acknowledgedBytes
                        && Arrays.equals(bytes, 0, acknowledgedBytes, written.toByteArray(), 0, acknowledgedBytes);
            }

            void assertNothingRevived() {
                if (acknowledgedBytes > 0) {
                    byte[] bytes = disk.bytes(segment());
                    int end = Math.min(bytes.length, written.size());
                    assertThat(Arrays.equals(bytes, end, bytes.length, new byte[bytes.length], end, bytes.length))
                            .as("only zeros follow what group %s wrote", id)
                            .isTrue();
                }
            }
        }
    }
}
