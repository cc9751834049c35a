package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.log.LogCleaner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A replica that was away catches up from a compacted peer. */
class CompactionSnapshotTest {

    private final CompactedPartition sender = new CompactedPartition();
    private final CompactedPartition away = new CompactedPartition();

    /** Both hold {@code k=v} at offset 10 and end at 50; only the sender then gets the tombstone at 60. */
    private void deleteWhileAway() throws IOException {
        for (CompactedPartition replica : new CompactedPartition[] {sender, away}) {
            replica.fill(10);
            replica.append("k=v");
            replica.fill(39);
        }
        away.purge();
        sender.fill(10);
        sender.append("k");
        sender.compact();
    }

    @Test
    void shouldReplaceTheLogOfAReplicaThatMissedARemovedTombstone() throws IOException {
        deleteWhileAway();
        sender.expireTombstones();

        away.installFrom(sender);

        assertThat(away.table()).doesNotContainKey("k");
        away.crash();
        assertThat(away.records()).isEqualTo(sender.records());
        assertThat(away.machine().cleaning()).isEqualTo(sender.machine().cleaning());
        assertThat(away.machine().stateDigest()).isEqualTo(sender.machine().stateDigest());
    }

    @Test
    void shouldCopyOnlyTheMissingPartWhileTheTombstoneIsThere() throws IOException {
        deleteWhileAway();
        assertThat(copyFrom()).isEqualTo(50);

        away.installFrom(sender);

        assertThat(away.records()).containsEntry(10L, "k=v").containsEntry(60L, "k");
        away.clean();
        assertThat(away.records()).isEqualTo(sender.records());
    }

    @Test
    void shouldContinueInsideARunOfRemovedBatches() throws IOException {
        for (int i = 0; i < 6; i++) {
            sender.append("k=" + i);
            if (i < 3) {
                away.append("k=" + i);
            }
        }
        sender.compact();

        away.installFrom(sender);

        assertThat(away.records().values()).containsExactly("k=0", "k=1", "k=2", "k=5");
        assertThat(away.machine().verify(0, 6).damage()).isEmpty();
    }

    @Test
    void shouldResumeAReplacingCopyAfterACrashAndAnotherPassOfTheSender() throws IOException {
        deleteWhileAway();
        sender.expireTombstones();
        copyOneEntry();
        away.machine().checkpoint();
        away.crash();
        sender.append("filler0=new");
        sender.compact();
        assertThat(copyFrom()).isBetween(1L, 49L);

        away.installFrom(sender);
        away.clean();

        assertThat(away.records()).isEqualTo(sender.records());
    }

    @Test
    void shouldRestartACopyThatHoldsAValueWhoseTombstoneIsGone() throws IOException {
        deleteWhileAway();
        sender.expireTombstones();
        copyOneEntry();
        sender.append("filler0");
        sender.compact();
        sender.expireTombstones();
        assertThat(copyFrom()).isZero();

        away.installFrom(sender);

        assertThat(away.table()).doesNotContainKeys("k", "filler0").isEqualTo(sender.table());
    }

    @Test
    void shouldPauseTheSendersCleanerWhileASnapshotIsOpen() throws IOException {
        deleteWhileAway();
        sender.append("filler0=new");
        sender.release(62);

        try (SnapshotReader snapshot = sender.machine().snapshot(away.machine().held())) {
            assertThat(sender.clean()).isEqualTo(LogCleaner.Status.IDLE);
            assertThat(sender.records()).containsKey(0L);
            away.machine().install(snapshot);
        }

        sender.clean();
        assertThat(sender.records()).doesNotContainKey(0L);
        assertThat(away.table()).isEqualTo(sender.table());
    }

    @Test
    void shouldCancelTheReceiversPassWhenItsLogIsReplaced() throws IOException {
        deleteWhileAway();
        sender.expireTombstones();
        away.release(50);
        for (int i = 0; i < 55; i++) {
            assertThat(away.step()).isEqualTo(LogCleaner.Status.CLEANING);
        }

        away.installFrom(sender);
        away.clean();

        assertThat(away.records()).isEqualTo(sender.records());
        assertThat(away.segmentFiles()).isEqualTo(away.machine().segments().size());
    }

    private long copyFrom() throws IOException {
        try (SnapshotReader snapshot = sender.machine().snapshot(away.machine().held())) {
            return SnapshotFrames.manifest(SnapshotFrames.decode(Objects.requireNonNull(snapshot.next())))
                    .fromOffset();
        }
    }

    private void copyOneEntry() throws IOException {
        try (SnapshotReader snapshot = sender.machine().snapshot(away.machine().held())) {
            assertThatThrownBy(() -> away.machine().install(new OneEntry(snapshot)))
                    .hasMessageContaining("cut short");
        }
    }

    private static final class OneEntry implements SnapshotReader {
        private static final byte CHUNK = 4;

        private final SnapshotReader whole;
        private boolean ended;

        OneEntry(SnapshotReader whole) {
            this.whole = whole;
        }

        @Override
        public LogPosition position() {
            return whole.position();
        }

        @Override
        public @Nullable ByteBuffer next() throws IOException {
            ByteBuffer frame = ended ? null : whole.next();
            ended = frame == null || SnapshotFrames.check(frame).kind() == CHUNK;
            return frame;
        }

        @Override
        public void close() {}
    }
}
