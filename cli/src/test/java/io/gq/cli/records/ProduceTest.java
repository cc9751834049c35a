package io.gq.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.CliHarness;
import io.gq.cli.support.ExitCodes;
import io.gq.client.fake.FakeBroker;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.Trouble;
import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the lines that {@code gq produce} reads. */
class ProduceTest {

    private static final TopicPartition LOGS_0 = new TopicPartition("logs", 0);
    private static final String TOO_LARGE = "x".repeat((1 << 20) + 1);

    private final FakeCluster cluster = FakeCluster.start(1);
    private final CliHarness cli = new CliHarness(cluster);

    @BeforeEach
    void createTopic() {
        cluster.createTopic("logs", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldEndAfterOneTimeoutWhenNoBrokerEverAnswered() {
        cluster.brokers().forEach(FakeBroker::kill);

        int exit = cli.gq("a\nb\nc\nd\n".getBytes(UTF_8), "produce", "logs", "--timeout", "300ms");

        assertThat(exit).isEqualTo(ExitCodes.TIMEOUT);
        assertThat(cli.errText()).contains("produced 0 records", "1 failed", "nothing sent after line 1");
    }

    @Test
    void shouldSayWhyItWaitsWhenNobodyListens() {
        cluster.brokers().forEach(FakeBroker::kill);

        cli.gq("a\n".getBytes(UTF_8), "produce", "logs", "--timeout", "2s");

        assertThat(cli.errText().lines().findFirst())
                .contains("connect to " + cluster.bootstrap() + ": connection refused; retrying for up to 2s");
    }

    @Test
    void shouldNameTheLinesThatFailed() throws IOException {
        byte[] in = ("a\n" + TOO_LARGE + "\nc\n" + TOO_LARGE + "\n").getBytes(UTF_8);

        assertThat(cli.gq(in, "produce", "logs")).isEqualTo(ExitCodes.ERROR);
        assertThat(cli.errText()).contains("2 failed", "failed: lines 2, 4\n").doesNotContain("unknown");

        cli.gq(in, "produce", "logs", "-o", "json");
        JsonNode json = new ObjectMapper().readTree(cli.out());
        assertThat(json.get("failed_lines")).hasToString("[2,4]");
        assertThat(json.get("unknown_lines")).hasToString("[]");
        assertThat(json.get("lines_read").asInt()).isEqualTo(4);
    }

    @Test
    void shouldKeepRefusedLinesInTheirOrderSoThatTheyCanBeSentAgain(@TempDir Path dir) throws IOException {
        Path failed = dir.resolve("failed");
        byte[] in = ("a\n" + TOO_LARGE + "1\nc\n" + TOO_LARGE + "2\n").getBytes(UTF_8);

        assertThat(cli.gq(in, "produce", "logs", "--failed-to", failed.toString()))
                .isEqualTo(ExitCodes.ERROR);

        assertThat(failed).hasContent(TOO_LARGE + "1\n" + TOO_LARGE + "2\n");
        assertThat(values(LOGS_0)).containsExactly("a", "c");
        // what is there is neither overwritten nor mixed with more
        assertThat(cli.gq(in, "produce", "logs", "--failed-to", failed.toString()))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(cli.errText()).contains("--failed-to: " + failed, "expected: a new or an empty file");
        assertThat(failed).isNotEmptyFile();
    }

    @Test
    void shouldKeepTheRestOfTheInputWhenNothingMoreCanBeSent(@TempDir Path dir) throws IOException {
        Path failed = dir.resolve("failed");
        cluster.deleteTopic("logs");

        assertThat(cli.gq("a\nb\nc\n".getBytes(UTF_8), "produce", "logs", "--failed-to", failed.toString()))
                .isEqualTo(ExitCodes.NOT_FOUND);

        assertThat(failed).hasContent("a\nb\nc\n");
        cluster.createTopic("logs", 1);
        assertThat(cli.gq("produce", "logs", "--file", failed.toString())).isZero();
        assertThat(values(LOGS_0)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldTellUnknownOutcomesFromFailures(@TempDir Path dir) throws IOException {
        Path failed = dir.resolve("failed");
        Path unknown = dir.resolve("unknown");
        cluster.troubles((broker, tp) -> Trouble.LOSE_ANSWER);

        int exit = cli.gq(
                ("a\n" + TOO_LARGE + "\nc\n").getBytes(UTF_8),
                "produce",
                "logs",
                "--timeout",
                "300ms",
                "--failed-to",
                failed.toString(),
                "--unknown-to",
                unknown.toString());

        assertThat(exit).isNotZero();
        assertThat(cli.errText())
                .contains("1 failed, 2 with an unknown outcome", "failed: line 2\n", "unknown outcome: lines 1, 3\n");
        assertThat(failed).hasContent(TOO_LARGE + "\n");
        assertThat(unknown).hasContent("a\nc\n");
    }

    @Test
    void shouldKeepAllThatDidNotArriveInOneFileWhenBothAreTheSame(@TempDir Path dir) throws IOException {
        String lost = dir.resolve("lost").toString();
        cluster.troubles((broker, tp) -> Trouble.LOSE_ANSWER);
        byte[] in = ("a\n" + TOO_LARGE + "\nc\n").getBytes(UTF_8);

        cli.gq(in, "produce", "logs", "--timeout", "300ms", "--failed-to", lost, "--unknown-to", lost);

        assertThat(Path.of(lost)).hasBinaryContent(in);
    }

    @Test
    void shouldReadNoFurtherThanTheFirstFailureWhenToldToStopThere() {
        byte[] in = ("a\n" + TOO_LARGE + "\nc\n").getBytes(UTF_8);

        assertThat(cli.gq(in, "produce", "logs", "--stop-on-error")).isEqualTo(ExitCodes.ERROR);

        assertThat(cli.errText()).contains("failed: line 2\n", "nothing sent after line 2");
        assertThat(values(LOGS_0)).containsExactly("a");
    }

    @Test
    void shouldNotSendWhatItWouldOverwrite(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("in"), "a\n");

        assertThat(cli.gq("produce", "logs", "--file", file.toString(), "--failed-to", file.toString()))
                .isEqualTo(ExitCodes.USAGE);

        assertThat(file).hasContent("a\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldSendTheTextOfFilesWithByteOrderMark(String encoding) {
        byte[] in = "\ufeffid;näme\r\n7;\uD83D\uDE80\r\n".getBytes(Charset.forName(encoding));

        assertThat(cli.gq(in, "produce", "logs")).isZero();

        assertThat(values(LOGS_0)).containsExactly("id;näme\r", "7;\uD83D\uDE80\r");
        assertThat(cli.errText()).contains("the input is " + encoding, "byte-order mark");
        cli.gq(in, "produce", "logs", "-o", "json");
        assertThat(cli.outText()).contains("\"notes\":[\"the input is " + encoding);
        assertThat(cli.errText()).isEmpty();
    }

    @Test
    void shouldSendBytesUnchangedWhenTold() {
        byte[] in = "\ufeffa\n".getBytes(UTF_8);

        assertThat(cli.gq(in, "produce", "logs", "--raw")).isZero();

        assertThat(values(LOGS_0)).containsExactly("\ufeffa");
        assertThat(cli.errText()).doesNotContain("byte-order");
    }

    @Test
    void shouldRefuseWhatOnlyLooksLikeUtf16() {
        byte[] in = {(byte) 0xff, (byte) 0xfe, 'a', 0, 0, (byte) 0xdc, 'b', 0};

        assertThat(cli.gq(in, "produce", "logs")).isEqualTo(ExitCodes.ERROR);

        assertThat(cli.errText()).contains("UTF-16LE", "--raw");
    }

    @Test
    void shouldAddHeadersToEveryRecord() {
        cli.gq("a\nb\n".getBytes(UTF_8), "produce", "logs", "--header", "trace=1=2", "--header", "empty=");

        cli.gq("consume", "logs", "--from-beginning", "--exit-at-end", "--format", "%v %h|%{header.trace}|\\n");

        assertThat(cli.outText()).isEqualTo("a trace=1=2,empty=|1=2|\nb trace=1=2,empty=|1=2|\n");
    }

    @Test
    void shouldReadTheSameEscapesInSeparatorAsInFormat() {
        cli.gq("k\tv\n".getBytes(UTF_8), "produce", "logs", "--key-separator", "\\t");

        cli.gq("consume", "logs", "--from-beginning", "--exit-at-end", "--format", "%k\\t%v\\n");

        assertThat(cli.outText()).isEqualTo("k\tv\n");
    }

    private List<String> values(TopicPartition partition) {
        return cluster.log(partition).stream()
                .map(Record::value)
                .map(ProduceTest::text)
                .collect(Collectors.toList());
    }

    private static String text(ByteBuffer bytes) {
        return UTF_8.decode(bytes.duplicate()).toString();
    }
}
