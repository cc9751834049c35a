package io.gq.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.ClusterImage;
import io.gq.core.NodeId;
import io.gq.testing.MemoryObjectStore;
import org.junit.jupiter.api.Test;

class MarkerObjectsTest {

    @Test
    void shouldOnlyReadTheStoreInADryRun() throws Exception {
        MemoryObjectStore store = new MemoryObjectStore();
        ClusterImage image = ClusterImage.EMPTY.change(0).clusterId("cluster").build();
        MarkerObjects real = new MarkerObjects(store, new NodeId(1), () -> image);
        real.put("marker-a");
        MarkerObjects dry = real.readOnly();

        assertThat(dry.exists("marker-a")).isTrue();
        assertThatThrownBy(() -> dry.put("marker-b")).hasMessageContaining("nothing was changed");
        assertThatThrownBy(() -> dry.delete("marker-a")).hasMessageContaining("nothing was changed");
        assertThat(store.names()).containsExactly("cluster/marker-a");
    }
}
