package io.gq.bench.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.bench.load.Driver;
import io.gq.bench.load.Driver.RecordSender;
import io.gq.bench.load.Driver.SenderOptions;
import io.gq.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class FloorClusterTest {

    @Test
    void shouldAcknowledgeOnlyWhatAMajorityHasWritten(@TempDir Path directory) throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        FloorCluster floor = new FloorCluster(directory, ports);
        try {
            floor.start();
            try (Driver driver = floor.connect();
                    RecordSender sender = driver.sender("", SenderOptions.DEFAULTS)) {
                send(sender, "with-three").join();

                kill(floor, 2);
                send(sender, "with-two").join();
                for (int port : ports.subList(0, 2)) {
                    assertThat(Files.readString(floor.file(port), ISO_8859_1).startsWith("with-threewith-two"))
                            .isTrue();
                }

                kill(floor, 1);
                assertThatThrownBy(() -> send(sender, "alone").get(300, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);
            }
        } finally {
            floor.stop();
        }
    }

    private static CompletableFuture<Boolean> send(RecordSender sender, String text) {
        CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
        sender.send(text.getBytes(ISO_8859_1), failure -> {
            if (failure == null) {
                acknowledged.complete(true);
            } else {
                acknowledged.completeExceptionally(failure);
            }
        });
        return acknowledged;
    }

    private static void kill(FloorCluster floor, int node) {
        ProcessHandle process = ProcessHandle.of(floor.pids().get(node)).orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
    }
}
