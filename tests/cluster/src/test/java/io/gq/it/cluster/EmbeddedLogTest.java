package io.gq.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.node.RuntimeThreads;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class EmbeddedLogTest {

    @TempDir
    Path dir;

    @Test
    void shouldKeepALineWithItsBrokerWhoeverGrewThePool() {
        EmbeddedLog owner = new EmbeddedLog(dir.resolve("owner.log"));
        EmbeddedLog other = new EmbeddedLog(dir.resolve("other.log"));
        ThreadFactory threads = CompletableFuture.supplyAsync(() -> RuntimeThreads.named("pool"), owner::startThread)
                .join();

        CompletableFuture.runAsync(
                        () -> LoggerFactory.getLogger(getClass()).info("a line"),
                        task -> other.startThread(() -> threads.newThread(task).start()))
                .join();

        assertThat(owner.file()).content().contains("a line");
        assertThat(other.file()).doesNotExist();
    }
}
