package io.gq.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.core.GroupSettings;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class GroupSettingsControlTest {

    private static final Map<String, String> LIMIT = Map.of(GroupSettings.DELIVERY_LIMIT, "2");

    private final ControllerProposals proposals =
            new ControllerProposals(new ManualClock(), new SplittableRandom(1), ControllerConfig.defaults());
    private final ClusterImage image = TestCluster.of(3).image;

    @Test
    void shouldStoreSettingsUntilTheLastIsUnset() {
        ClusterImage restored =
                ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(set(image, "g", LIMIT))));

        assertThat(restored.groupSettings("g").deliveryLimit()).isEqualTo(2);
        assertThat(set(restored, "g", Map.of()).version()).isEqualTo(restored.version());
        assertThat(proposals
                        .alterGroupSettings(restored, "g", Map.of(), List.of(GroupSettings.DELIVERY_LIMIT))
                        .preview()
                        .configuredGroups())
                .isEmpty();
    }

    @Test
    void shouldRejectInvalidSettingsAndTooManyGroups() {
        ClusterImageDelta delta = image.change(1);
        for (int i = 0; i < GroupSettingsControl.GROUPS_MAX; i++) {
            delta.groupSettings("g" + i, new GroupSettings(LIMIT));
        }
        ClusterImage full = delta.build();

        assertThatThrownBy(() -> set(image, "", LIMIT)).hasMessageContaining("0 characters");
        assertThatThrownBy(() -> set(image, "g", Map.of("x", "1"))).hasMessageContaining("group setting: x");
        assertThatThrownBy(() -> set(full, "g", LIMIT)).hasMessageContaining("already have settings");
        assertThat(set(full, "g0", Map.of(GroupSettings.DELIVERY_LIMIT, "3"))
                        .groupSettings("g0")
                        .deliveryLimit())
                .isEqualTo(3);
    }

    private ClusterImage set(ClusterImage before, String group, Map<String, String> settings) {
        return proposals.alterGroupSettings(before, group, settings, List.of()).preview();
    }
}
