package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers that outlive their test would slow down all later tests. */
@Tag("cluster")
@Order(1)
class ClusterFixtureTest {

    @Test
    void shouldEndAllBrokersWhenATimeoutHasInterruptedTheTest() {
        try (ClusterFixture cluster = ClusterFixture.named("interrupted").build()) {
            cluster.brokers().forEach(FixtureBroker::start);

            Thread.currentThread().interrupt();
            try {
                cluster.close();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(cluster.brokers()).noneMatch(FixtureBroker::alive);
        }
    }
}
