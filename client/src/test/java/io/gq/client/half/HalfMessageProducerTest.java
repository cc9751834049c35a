package io.gq.client.half;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.gq.client.GqClient;
import io.gq.client.fake.FakeCluster;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import org.junit.jupiter.api.Test;

class HalfMessageProducerTest {

    /** HALF_MESSAGE_DECIDED would tell the caller that its transaction has run. */
    @Test
    void shouldReportATimeoutIfACheckRollsBackAMessageThatIsStillBeingPrepared() {
        try (FakeCluster cluster = FakeCluster.start(1);
                GqClient client = GqClient.connect(cluster.bootstrap())) {
            cluster.createTopic("orders", 1);
            try (HalfMessageProducer producer = client.halfMessages()
                    .producer("orders", "shop", message -> Decision.ROLLBACK)
                    .build()) {
                assertThatThrownBy(() -> producer.send(ProducerRecord.ofText("orders", "tea"), message -> fail("ran")))
                        .hasFieldOrPropertyWithValue("code", ErrorCode.TIMEOUT)
                        .hasMessageContaining("rolled back");
            }
        }
    }
}
