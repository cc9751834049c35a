package io.gq.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.CliHarness;
import io.gq.client.fake.FakeCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code gq consume} and {@code gq produce} print only if standard error is a terminal. */
class TerminalMessagesTest {

    private final FakeCluster cluster = FakeCluster.start(1);
    private final CliHarness cli = new CliHarness(cluster).onTerminal();

    @BeforeEach
    void createTopic() {
        cluster.createTopic("logs", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"--offset=end, true", "--partition=0, true", "--from-beginning, false", "--offset=-5, false"})
    void shouldSuggestStartingEarlierOnlyToAConsumerThatStartsAtTheEnd(String option, boolean suggested) {
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(() -> cli.gq("consume", "logs", "--max", "1", option));
        await().until(() -> cli.errText().contains("waiting for"));

        new CliHarness(cluster).gq("one\n".getBytes(UTF_8), "produce", "logs");

        assertThat(exit.join()).isZero();
        assertThat(cli.errText().contains("--from-beginning")).isEqualTo(suggested);
    }

    @Test
    void shouldShowProgressOnlyForLargePipedInput() {
        cli.gq("one\n".getBytes(UTF_8), "produce", "logs");
        assertThat(cli.errText()).doesNotContain("produce logs");

        cli.gq(("x".repeat(9_999) + "\n").repeat(200).getBytes(UTF_8), "produce", "logs");
        assertThat(cli.errText()).contains("produce logs");
    }
}
