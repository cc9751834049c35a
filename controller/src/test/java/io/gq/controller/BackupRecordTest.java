package io.gq.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ControllerCommand;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BackupRecordTest {

    @Test
    void shouldKeepTheNewestTimeAcrossASnapshot() {
        ClusterImage recorded = record(cluster(3), 500).image();

        assertThat(record(recorded, 400).image()).isSameAs(recorded);
        assertThat(record(recorded, 0).error()).isNull();
        assertThat(ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(recorded)))
                        .lastBackupMs())
                .isEqualTo(500);
    }

    @Test
    void shouldRejectTheCommandBelowFeatureLevelThree() {
        assertThat(record(cluster(2), 500).error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    private static ClusterImage cluster(int level) {
        return ClusterImage.EMPTY.change(0).clusterId("c").featureLevel(level).build();
    }

    private static Decision record(ClusterImage image, long timeMs) {
        return CommandDecider.decide(
                image, ControllerCommand.newBuilder().setRecordBackupMs(timeMs).build());
    }
}
