package io.gq.client.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.GqClient;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.FakeScheduleService;
import io.gq.client.producer.ProducerRecord;
import io.gq.proto.v1.PutScheduleResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SchedulesTest {

    @Test
    void shouldSaveAScheduleAgainAfterATimeout() throws InterruptedException {
        try (FakeCluster cluster = FakeCluster.start(1);
                GqClient client = GqClient.builder()
                        .bootstrap(cluster.bootstrap())
                        .requestTimeout(Duration.ofMinutes(1))
                        .build()) {
            cluster.createTopic("ticks", 1);
            FakeScheduleService leader = cluster.broker(1).schedules();
            ProducerRecord tick = ProducerRecord.ofText("ticks", "tick").every(Duration.ofHours(1));
            CompletableFuture<Schedules.Saved> saved =
                    CompletableFuture.supplyAsync(() -> client.schedules().put("tick", tick));

            leader.puts.next().out().onError(Status.DEADLINE_EXCEEDED.asRuntimeException());
            leader.puts
                    .next()
                    .respond(PutScheduleResponse.newBuilder().setOffset(7).build());

            assertThat(saved.join().offset()).isEqualTo(7);
        }
    }
}
