package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PurgeQueueTest {

    private final FakeCluster cluster = FakeCluster.start(1);
    private final CliHarness cli = new CliHarness(cluster);

    @BeforeEach
    void createQueue() {
        cluster.createTopic("work", 1);
        assertThat(cli.admin("create-queue", "work", "--topic", "work"))
                .as(cli::errText)
                .isZero();
        cluster.featureLevel(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReportAnExactCount() {
        cluster.backlog().fill(10);

        assertThat(cli.admin("purge-queue", "work", "--yes", "-o", "json"))
                .as(cli::errText)
                .isZero();
        assertThat(cli.outText()).contains("\"purged\":10", "\"exact\":true");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "OUTCOME_UNKNOWN"})
    void shouldFinishAnInterruptedPurgeAndReportALowerBound(ErrorCode failure) {
        cluster.backlog().fill(10);
        cluster.backlog().interruptPurge(4, failure);

        assertThat(cli.admin("purge-queue", "work", "--yes")).as(cli::errText).isZero();
        assertThat(cli.errText()).contains("at least 6 records");
        assertThat(cluster.backlog().records()).isZero();
    }
}
