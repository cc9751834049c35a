package io.gq.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.Trouble;
import io.gq.core.TopicPartition;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ctrl-C, as a process of its own gets it. */
@Tag("slow")
class InterruptsTest {

    private final FakeCluster cluster = FakeCluster.start(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldSayWhatIsOpenAtTheFirstCtrlCAndEndAtTheSecond(@TempDir Path dir) throws Exception {
        cluster.createTopic("logs", 1);
        cluster.troubles((broker, tp) -> Trouble.LOSE_ANSWER);
        Path unknown = dir.resolve("unknown");
        Process gq = gq("produce", "--timeout", "10m", "--unknown-to", unknown.toString());
        try (OutputStream in = gq.getOutputStream();
                BufferedReader err = gq.errorReader(UTF_8)) {
            in.write("a\nb\nc\n".getBytes(UTF_8));
            in.flush();
            synchronized (cluster) { // which tells of what is appended
                while (cluster.log(new TopicPartition("logs", 0)).size() < 3) {
                    cluster.wait();
                }
            }

            interrupt(gq);
            String said = err.readLine();
            while (said.startsWith("connect to")) { // on a busy machine the broker was not reached at once
                said = err.readLine();
            }
            assertThat(said).isEqualTo("waiting up to 10m for 3 unacknowledged records; press Ctrl-C to exit now");
            interrupt(gq);

            assertThat(err.readLine()).startsWith("produced 0 records").endsWith("3 with an unknown outcome");
            assertThat(err.readLine()).isEqualTo("unknown outcome: lines 1, 2, 3");
            assertThat(gq.waitFor()).isEqualTo(130);
            assertThat(unknown).hasContent("a\nb\nc\n");
        } finally {
            gq.destroyForcibly();
        }
    }

    @Test
    void shouldEndWhenNobodyReadsItsOutputAnyMore() throws Exception {
        cluster.createTopic("logs", 1);
        Process gq = gq("consume");
        try {
            gq.getInputStream().close();

            assertThat(gq.waitFor()).isZero();
        } finally {
            gq.destroyForcibly();
        }
    }

    private static void interrupt(Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-INT", Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    /** A build in the background has it from its shell, and hands it on. */
    private static boolean interruptsIgnored() throws IOException {
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return false;
        }
        String ignored = Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .findFirst()
                .orElse("SigIgn: 0")
                .substring("SigIgn:".length())
                .strip();
        return (Long.parseUnsignedLong(ignored, 16) & 2) != 0;
    }

    private Process gq(String command, String... options) throws IOException {
        List<String> line = new ArrayList<>(interruptsIgnored() ? List.of("env", "--default-signal=INT") : List.of());
        line.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                "io.gq.cli.Gq",
                command,
                "logs",
                "--bootstrap",
                cluster.bootstrap()));
        line.addAll(List.of(options));
        return new ProcessBuilder(line).start();
    }
}
