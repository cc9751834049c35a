package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.UnmatchedJobs.Abilities;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnmatchedJobsTest {

    private static final List<String> NONE = List.of();

    @Test
    void shouldAddUpEachGroupAndLeaveOutThoseThatAWorkerAccepts() {
        List<UnmatchedJobs> parts = List.of(
                new UnmatchedJobs("mail", List.of("eu", "gpu"), 1, false),
                new UnmatchedJobs("mail", List.of("eu"), 7, false),
                new UnmatchedJobs("", NONE, 2, false),
                new UnmatchedJobs("", NONE, 1_000, true));
        List<Abilities> workers = List.of(new Abilities(List.of("eu"), List.of("mail")));

        assertThat(UnmatchedJobs.merge(parts, workers))
                .map(UnmatchedJobs::describe)
                .containsExactly(
                        "At least 1002 jobs without a type match no worker",
                        "1 job of type 'mail' with the tags eu, gpu matches no worker");
    }

    @Test
    void shouldMatchTheStartOfATypeOnlyIfTheQueueHasShortenedIt() {
        Abilities worker = new Abilities(NONE, List.of("t".repeat(300)));

        assertThat(worker.accepts("t".repeat(255), NONE)).isTrue();
        assertThat(worker.accepts("t", NONE)).isFalse();
        assertThat(new Abilities(NONE, NONE).accepts("t", NONE)).isTrue();
    }
}
