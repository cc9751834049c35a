package io.gq.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class FaultTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldNotWaitUntilAKilledBrokerIsReaped() throws IOException, DrillFailure {
        Process parent = new ProcessBuilder("sh", "-c", "sleep 1000 & exec sleep 1001").start();
        try {
            await().until(() -> parent.info().commandLine().orElse("").endsWith("/sleep 1001"));
            ProcessHandle broker = parent.children().findFirst().orElseThrow();

            Fault.KILL.begin(broker);

            assertThat(broker.isAlive()).as("not reaped").isTrue();
            assertThat(Fault.runs(broker)).isFalse();
        } finally {
            parent.children().forEach(ProcessHandle::destroyForcibly);
            parent.destroyForcibly();
        }
    }
}
