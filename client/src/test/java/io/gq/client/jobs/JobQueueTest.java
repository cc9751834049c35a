package io.gq.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class JobQueueTest {

    private static final int NOT_SENT = 1_000;

    /** Each would wait for its own limit: more than four minutes. */
    @Test
    @Timeout(60)
    void shouldGiveUpAllJobsAfterOneLimitWhenNoBrokerAnswers() throws IOException {
        List<NewJob> all = IntStream.range(0, NOT_SENT)
                .mapToObj(i -> NewJob.ofText("job-" + i, "x"))
                .toList();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                GqClient client = GqClient.connect("127.0.0.1:" + silent.getLocalPort());
                JobQueue jobs = client.jobs("orders").within(Duration.ofMillis(250))) {
            assertThat(catchThrowableOfType(GqException.class, () -> jobs.enqueueAll(all))
                            .code())
                    .isEqualTo(ErrorCode.BROKER_UNAVAILABLE);
        }
    }

    @Test
    @Timeout(60)
    void shouldEndAWaitAtItsOwnLimitWhenNoBrokerResponds() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                GqClient client = GqClient.connect("127.0.0.1:" + silent.getLocalPort());
                JobQueue jobs = client.jobs("orders").within(Duration.ofHours(1))) {
            assertThat(catchThrowableOfType(GqException.class, () -> jobs.await("any", Duration.ofMillis(100)))
                            .code())
                    .isEqualTo(ErrorCode.BROKER_UNAVAILABLE);
        }
    }
}
