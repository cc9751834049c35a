package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JobResultTest {

    @Test
    void shouldCrossTheWireWithItsKind() {
        for (JobResult.Kind kind : JobResult.Kind.values()) {
            JobResult sent = new JobResult(kind, "42");

            assertThat(JobResult.of(sent.plainText(), kind == JobResult.Kind.TEXT, sent.droppedReason()))
                    .isEqualTo(sent);
        }
    }

    @Test
    void shouldShowADroppedResultToAnOlderPeerAsTheNoticeThatItCompares() {
        assertThat(new JobResult(JobResult.Kind.DROPPED, "it is a date").plainText())
                .isEqualTo(Settlement.RESULT_DROPPED)
                .isEqualTo(JobResult.notice(JobResult.TOO_LARGE));
        assertThat(JobResult.notice("it is a date")).isEqualTo("[The result was not stored: it is a date]");
    }
}
