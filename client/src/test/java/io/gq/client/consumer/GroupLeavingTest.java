package io.gq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gq.client.GqClient;
import io.gq.client.fake.FakeCluster;
import io.gq.core.CoordinatorTopic;
import io.gq.proto.v1.GroupsGrpc;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class GroupLeavingTest {

    @Test
    void shouldNotWarnAboutLeavingAGroupThatItNeverJoined() {
        Logger logger = (Logger) LoggerFactory.getLogger(GroupReading.class);
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        logger.addAppender(written);
        try (FakeCluster cluster = FakeCluster.start(1);
                GqClient client = GqClient.connect(cluster.bootstrap())) {
            cluster.createTopic(CoordinatorTopic.NAME, 1);
            cluster.createTopic("logs", 1);
            cluster.broker(1).deny(GroupsGrpc.getHeartbeatMethod().getFullMethodName());
            cluster.broker(1).deny(GroupsGrpc.getLeaveMethod().getFullMethodName());

            try (Consumer consumer = client.consumer().build()) {
                assertThatThrownBy(() -> {
                            consumer.subscribe("billing", List.of("logs"));
                            var unused = consumer.poll(Duration.ofMinutes(1));
                        })
                        .hasMessageContaining("denied");
            }

            assertThat(written.list).isEmpty();
        } finally {
            logger.detachAppender(written);
        }
    }
}
