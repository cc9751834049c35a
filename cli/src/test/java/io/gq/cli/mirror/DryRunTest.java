package io.gq.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.RecordLimits;
import io.gq.core.source.SourceCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DryRunTest {

    private static final TopicPartition LOGS = new TopicPartition("logs", 0);

    @Test
    void shouldEstimateTheBytesOfOnlyTheOffsetsThatAreLeft() {
        var offsets = Map.of(LOGS, new SourceCluster.Offsets(100, 200, 200));
        TopicPlan plan = new TopicPlan("logs", TopicPlan.Action.CREATE, source(1 << 20), null, null);

        assertThat(new Backlog(Map.of(), offsets, Map.of(LOGS, 4_000L)).remainingBytes(LOGS))
                .isEqualTo(4_000);
        assertThat(new Backlog(Map.of(LOGS, 175L), offsets, Map.of(LOGS, 4_000L)).remainingBytes(LOGS))
                .isEqualTo(1_000);
        assertThat(new Backlog(Map.of(LOGS, 175L), offsets, Map.of()).isSized(plan))
                .isFalse();
        assertThat(new Backlog(Map.of(LOGS, 200L), offsets, Map.of()).isSized(plan))
                .isTrue();
    }

    @Test
    void shouldNameASourceThatAcceptsLargerBatchesThanGqStores() {
        int max = RecordLimits.BATCH_BYTES_MAX;

        assertThat(DryRun.largeRecordsNote(source(max), max)).isEmpty();
        assertThat(DryRun.largeRecordsNote(source(max + 1), max))
                .hasValueSatisfying(note -> assertThat(note)
                        .contains("batches of " + (max + 1), "at most " + max)
                        .doesNotContain("finalize-upgrade"));
    }

    @Test
    void shouldNameASourceWhoseBatchesNeedTheUpgradeToBeFinalized() {
        int max = BatchLimit.of(() -> 3).producedBytesMax();

        assertThat(DryRun.largeRecordsNote(source(max), max)).isEmpty();
        assertThat(DryRun.largeRecordsNote(source(10 << 20), max))
                .hasValueSatisfying(note -> assertThat(note).contains("at most " + max, "gq-admin finalize-upgrade"));
    }

    private static SourceCluster.Topic source(int messageBytes) {
        return new SourceCluster.Topic(
                "logs", "id", 1, 1, Map.of(CopySettings.MESSAGE_SIZE, Integer.toString(messageBytes)), List.of());
    }
}
