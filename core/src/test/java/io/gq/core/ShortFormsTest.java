package io.gq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.backup.PauseGate;
import io.gq.core.io.SyncGate;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobTopics;
import io.gq.core.service.OperationsService.Log;
import io.gq.core.source.SourceCluster.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Released overloads that only users' programs call. */
class ShortFormsTest {

    @Test
    void shouldFreeTheTurnOfASyncThatIsNotMeasured() throws IOException {
        SyncGate gate = new SyncGate(1);
        AtomicBoolean passed = new AtomicBoolean();
        gate.enter();

        gate.leave();
        gate.pass(() -> passed.set(true));

        assertThat(passed).isTrue();
    }

    @Test
    void shouldPauseForThePartsOfEveryTopic() {
        PauseGate gate = new PauseGate();
        CompletableFuture<String> part = new CompletableFuture<>();
        gate.awaitAlso(new TopicId(new UUID(1, 1)), part);

        CompletableFuture<Void> idle = gate.pause();

        assertThat(idle).isNotDone();
        part.complete("done");
        assertThat(idle).isCompleted();
    }

    @Test
    void shouldConfigureAJobTopicWithTheGivenWindow() {
        assertThat(JobEncoding.topicConfig(5)).containsEntry("deduplication_window_ms", "5");
        assertThat(JobEncoding.topicConfig(JobEncoding.WINDOW_MS)).isEqualTo(JobTopics.config(Map.of()));
    }

    @Test
    void shouldDeriveOmittedComponents() {
        assertThat(new Log(1, 2, 3, 4)).isEqualTo(new Log(1, 2, 3, 3, 4, 4, 0, null));
        assertThat(new Topic("users", "id", 1, Map.of("cleanup_policy", "compact,delete"), List.of()).compacted())
                .isTrue();
    }
}
