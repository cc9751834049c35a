package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PartitionPayloadsTest {

    private final DirectGroup group = new DirectGroup();

    @Test
    void shouldSendALaggingFollowerAnInlinedPayloadOnlyInItsCommand() {
        append(1_000);

        assertThat(resent()).isEqualTo(CommandCodec.payloadPlaceholder());
    }

    @Test
    void shouldReadAnyOtherPayloadFromItsSegment() {
        ByteBuffer batch = append(0);

        assertThat(resent()).isEqualTo(batch);
    }

    private ByteBuffer append(int inlineBytesMax) {
        group.lead();
        ByteBuffer batch = PartitionWorkload.batch(1, 1_000, 7, 0);
        new PartitionAppender(
                        group.machine,
                        group,
                        ConfigBuilder.inlining(inlineBytesMax),
                        new ManualClock(),
                        PartitionMetrics.NONE)
                .append(batch.duplicate())
                .join();
        return batch;
    }

    private ByteBuffer resent() {
        return group.machine.payloads().read(1, 0, group.log.get(0).command()).join();
    }
}
