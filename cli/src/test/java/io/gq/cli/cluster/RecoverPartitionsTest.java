package io.gq.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.CliHarness;
import io.gq.cli.support.ExitCodes;
import io.gq.client.fake.FakeCluster;
import io.gq.core.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoverPartitionsTest {

    private final FakeCluster cluster = FakeCluster.start(3);
    private final CliHarness cli = new CliHarness(cluster);

    @BeforeEach
    void loseALeader() {
        cli.admin("create-topic", "logs", "--partitions", "2", "--config", "durability=replicated");
        cli.admin("create-topic", "synced", "--partitions", "1");
        cluster.moveLeader(new TopicPartition("logs", 1), 0);
        cluster.moveLeader(new TopicPartition("synced", 0), 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldShowWhatMayBeLostAndAskBeforeItDoesAnything() {
        assertThat(cli.adminAnswering("no\n", "recover-partitions")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.outText())
                .contains("partition logs-1")
                .containsPattern("3 +yes +DISTRUSTED +4 +103 +53 +trusted, most complete\\n")
                .containsPattern("2 +yes +DISTRUSTED +4 +102 +52 +trusted\n")
                .containsPattern("1 +yes +DISTRUSTED +4 +101 +51 +copies from the leader")
                .contains("Records below offset 53 are kept. Records from offset 53 on")
                .contains("partition synced-0")
                .doesNotContain("logs-0");
        assertThat(cli.errText()).contains("Type yes to continue: ").contains("nothing was changed");
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isZero();

        assertThat(cli.adminAnswering("yes\n", "recover-partitions", "logs")).isEqualTo(ExitCodes.OK);
        assertThat(cli.errText()).contains("recovered logs-1: node 3 leads");
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isEqualTo(3);
    }

    @Test
    void shouldRefuseWithoutTerminalUnlessToldYes() {
        assertThat(cli.admin("recover-partitions", "logs", "1")).isEqualTo(ExitCodes.USAGE);
        assertThat(cli.errText()).contains("--yes is required");
        assertThat(cli.admin("recover-partitions", "logs", "1", "--validate-only"))
                .isEqualTo(ExitCodes.OK);
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isZero();

        assertThat(cli.admin("recover-partitions", "logs", "1", "--yes", "-o", "json"))
                .isEqualTo(ExitCodes.OK);
        assertThat(cli.outText())
                .startsWith("{\"partitions\":[{\"topic\":\"logs\",\"partition\":1,\"replicas\":[{\"node\":2,")
                .contains("\"most_complete\":3,\"kept_end_offset\":53,\"loss\":\"Node 3 ")
                .endsWith("\"recovered\":true,\"leader\":3}]}\n");
        assertThat(cli.errText()).isEmpty();
    }

    @Test
    void shouldStateWhatANamedSurvivorLacksAndThenRecoverFromIt() {
        assertThat(cli.admin("recover-partitions", "logs", "1", "--survivor", "0"))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.admin("recover-partitions", "logs", "1", "--survivor", "1", "--dry-run"))
                .isEqualTo(ExitCodes.OK);
        assertThat(cli.outText())
                .containsPattern("1 +yes +DISTRUSTED +4 +101 +51 +survives")
                .containsPattern("3 +yes +DISTRUSTED +4 +103 +53 +abandoned")
                .contains("Records from offset 51 on are lost")
                .contains("at least the offsets 51 to 52 are lost")
                .contains("NODES [2, 3] HOLD A MORE COMPLETE LOG");
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isZero();

        assertThat(cli.admin("recover-partitions", "logs", "1", "--survivor", "1", "--yes", "-o", "json"))
                .isEqualTo(ExitCodes.OK);
        assertThat(cli.outText()).contains("\"reported_end_offset\":53,\"alone\":true");
        assertThat(cluster.leader(new TopicPartition("logs", 1))).isEqualTo(1);
    }

    @Test
    void shouldDoNothingWhenNothingIsToBeRecovered() {
        assertThat(cli.admin("recover-partitions", "logs", "0", "--yes")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("GQ-1407 NOTHING_TO_RECOVER");
        assertThat(cli.admin("recover-partitions", "unknown", "--yes")).isEqualTo(ExitCodes.NOT_FOUND);

        assertThat(cli.admin("recover-replicated", "--yes"))
                .as("its former name")
                .isEqualTo(ExitCodes.OK);
        assertThat(cluster.leader(new TopicPartition("synced", 0))).isEqualTo(3);
        assertThat(cli.admin("recover-partitions", "--yes")).isEqualTo(ExitCodes.OK);
        assertThat(cli.errText()).contains("nothing to recover");
        assertThat(cli.admin("recover-partitions", "logs", "--yes")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("GQ-1407 NOTHING_TO_RECOVER");
    }

    @Test
    void shouldAskForTheMetadataInPlaceOfATopic() {
        assertThat(cli.admin("recover-partitions", "logs", "--controller", "--yes"))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.admin("recover-partitions", "--controller", "--validate-only"))
                .isEqualTo(ExitCodes.OK);
        assertThat(cli.outText())
                .contains("partition @controller-0")
                .contains("Node 3 holds the most complete copy of the cluster's metadata, at version 53.");
    }
}
