package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a partition stores at a checkpoint, sends as a snapshot and is compared by: other versions read it. */
class StoredBytesTest {

    private final DirectGroup group = new DirectGroup();

    @Test
    void shouldKeepRowsFramesAndDigestForEver() throws Exception {
        group.lead();
        try (PartitionAppender appender = new PartitionAppender(
                group.machine, group, AppenderConfig.DEFAULT, new ManualClock(), PartitionMetrics.NONE)) {
            for (int i = 0; i < 8; i++) {
                int producer = i % 3;
                appender.append(PartitionWorkload.batch(1 + producer, 1000 + i, 70 + producer, i / 3 * (1 + producer)))
                        .join();
            }
            appender.append(PartitionWorkload.batch(1, 1010, -1, -1)).join();
        }
        group.machine.appendTimes().note(5, 2000, 0);
        group.machine.appendTimes().note(9, 9000, 0);
        new RetentionProposer(new LeaderContext(group.machine, group, new ManualClock()), 0)
                .trimTo(13)
                .join();
        group.machine.checkpoint();

        assertThat(String.join("\n", state())).isEqualTo(golden());
    }

    private List<String> state() throws IOException {
        List<String> lines = new ArrayList<>();
        group.store.scan(group.id(), new byte[0], (key, value) -> lines.add("row " + hex(key) + " " + hex(value)));
        try (SnapshotReader snapshot = group.machine.snapshot(new SnapshotProgress(0, 0, 0, -1).encode())) {
            for (ByteBuffer frame = snapshot.next(); frame != null; frame = snapshot.next()) {
                byte[] bytes = new byte[frame.remaining()];
                frame.get(bytes);
                lines.add("frame " + hex(bytes));
            }
        }
        lines.add(group.machine.stateDigest());
        return lines;
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static String golden() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(StoredBytesTest.class.getResourceAsStream("/golden/partition-state.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
