package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.core.record.BatchThinning;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.CompactedCopy;
import io.gq.partition.log.StoredEntry;
import io.gq.partition.machine.SnapshotFrames.Manifest;
import io.gq.testing.history.Append;
import io.gq.testing.history.CompactionHistory;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.History;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fault suite's checker must find a broken catch-up in what a scan of the replica shows. */
class PlantedCompactionBugTest {

    private static final TopicPartition PARTITION = new TopicPartition("table", 0);

    private final CompactedPartition leader = new CompactedPartition();
    private final CompactedPartition away = new CompactedPartition();
    private final List<CompactionHistory.Write> writes = new ArrayList<>();

    @BeforeEach
    void writeWhileOneReplicaIsAway() throws IOException {
        for (String record : List.of("a=1", "b=1")) {
            write(record);
            away.append(record);
        }
        List.of("a", "b=2", "c=1").forEach(this::write);
        leader.compact();
        leader.expireTombstones();
    }

    @Test
    void shouldFindNothingWhenNoBugIsPlanted() throws IOException {
        away.installFrom(leader);

        assertThat(findings()).isEmpty();
    }

    @Test
    void shouldFindAReplicaThatKeepsItsLogAfterMissingATombstone() throws IOException {
        CompactedCopy upToDate = new CompactedCopy(0, true, 0, new CleaningProgress(Long.MAX_VALUE, 0, 0, 0));
        List<ByteBuffer> frames = frames(new SnapshotProgress(0, 0, 2, -1, upToDate).encode());
        Manifest sent = SnapshotFrames.manifest(SnapshotFrames.decode(frames.get(0)));
        frames.set(
                0,
                SnapshotFrames.manifest(new Manifest(
                        sent.position(),
                        sent.startOffset(),
                        sent.highWatermark(),
                        sent.timestampMs(),
                        2,
                        0,
                        CleaningProgress.NONE)));

        install(frames);

        assertThat(findings()).containsExactly(FindingKind.KEY_REVIVED);
    }

    @Test
    void shouldFindAnEntryThatWasEmptiedAlthoughItHeldLatestValues() throws IOException {
        List<ByteBuffer> frames = frames(away.machine().held());
        int last = frames.size() - 3; // before its chunk and the end
        StoredEntry entry = SnapshotFrames.entry(SnapshotFrames.decode(frames.get(last)));
        ByteBuffer empty =
                BatchThinning.placeholder(entry.baseOffset(), (int) (entry.endOffset() - entry.baseOffset()), 1);
        CRC32C crc = new CRC32C();
        crc.update(empty.duplicate());
        frames.set(
                last,
                SnapshotFrames.entry(new StoredEntry(
                        entry.term(),
                        entry.index(),
                        0,
                        entry.baseOffset(),
                        entry.endOffset(),
                        empty.remaining(),
                        (int) crc.getValue(),
                        0)));
        frames.set(last + 1, SnapshotFrames.chunk(empty));

        install(frames);

        assertThat(findings()).containsExactly(FindingKind.LATEST_VALUE_LOST);
    }

    private void write(String record) {
        writes.add(new CompactionHistory.Write(
                PARTITION,
                KeyedLog.key(record),
                value(record),
                Append.Result.OK,
                leader.machine().highWatermark()));
        leader.append(record);
    }

    private static @Nullable String value(String record) {
        return record.contains("=") ? record : null;
    }

    private List<ByteBuffer> frames(ByteBuffer held) throws IOException {
        List<ByteBuffer> frames = new ArrayList<>();
        try (SnapshotReader snapshot = leader.machine().snapshot(held)) {
            for (ByteBuffer frame = snapshot.next(); frame != null; frame = snapshot.next()) {
                frames.add(frame);
            }
        }
        return frames;
    }

    private void install(List<ByteBuffer> frames) throws IOException {
        Iterator<ByteBuffer> left = frames.iterator();
        away.machine().install(new SnapshotReader() {
            @Override
            public LogPosition position() {
                return leader.machine().applied();
            }

            @Override
            public @Nullable ByteBuffer next() {
                return left.hasNext() ? left.next() : null;
            }

            @Override
            public void close() {}
        });
    }

    private Set<FindingKind> findings() {
        List<CompactionHistory.Row> rows = new ArrayList<>();
        away.records()
                .forEach((offset, record) ->
                        rows.add(new CompactionHistory.Row(offset, KeyedLog.key(record), value(record))));
        var scan = new CompactionHistory.Scan("away", PARTITION, away.machine().highWatermark(), rows);
        History history = new History(List.of(), List.of(), List.of(), List.of())
                .with(new CompactionHistory(writes, List.of(scan)));
        return new HistoryChecker(HistoryConfig.strict())
                .check(history)
                .counts()
                .keySet();
    }
}
