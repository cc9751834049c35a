package io.gq.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gq.client.jobs.testing.TestJob;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobHandlersTest {

    private static final NewJob MAIL =
            NewJob.ofJson("mail-1", "{}").type("mail").key("ada").header("tenant", "acme");

    private static JobResult resultOf(String text) {
        return JobHandlers.NONE
                .handle(job -> text)
                .run(TestJob.of(MAIL).build())
                .result();
    }

    @Test
    void shouldBuildTheJobThatAWorkerWouldPass() {
        List<String> progress = new ArrayList<>();
        RunningJob job = TestJob.of(MAIL)
                .queue("mails")
                .attempt(3)
                .onProgress(progress::add)
                .lost(() -> true)
                .build();
        job.progress("half");

        assertThat(List.<Object>of(
                        job.queue(),
                        job.id(),
                        job.key(),
                        job.type(),
                        job.payloadText(),
                        job.format(),
                        job.headers(),
                        job.attempt(),
                        job.lost()))
                .containsExactly(
                        "mails", "mail-1", "ada", "mail", "{}", JobFormat.JSON, Map.of("tenant", "acme"), 3, true);
        assertThat(progress).containsExactly("half");
    }

    @Test
    void shouldNestMiddlewareInTheOrderInWhichItWasAdded() {
        JobEvent end = JobHandlers.NONE
                .use((job, next) -> "outer(" + next.handle(job) + ")")
                .handle("mail", job -> "sent")
                .use((job, next) -> "inner(" + next.handle(job) + ")")
                .run(TestJob.of(MAIL).build());

        assertThat(end.result().text()).isEqualTo("outer(inner(sent))");
    }

    @Test
    void shouldNotChangeATextThatCannotBeStored() {
        String split = "😀".substring(0, 1);

        assertThat(resultOf("€".repeat(21_845)).kind()).isEqualTo(JobResult.Kind.TEXT);
        assertThat(resultOf("€".repeat(21_846)).droppedReason()).isEqualTo(JobResult.TOO_LARGE);
        assertThat(resultOf("😀").text()).isEqualTo("😀");
        assertThat(resultOf(split).droppedReason()).contains("unpaired surrogate");
        assertThatIllegalArgumentException().isThrownBy(() -> NewJob.ofText("split", split));
    }
}
