package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LoggingSetup;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(60)
class EmbeddedBrokerTest {

    @AfterEach
    void restoreLogging() {
        LoggingSetup.apply(BrokerConfig.defaults());
    }

    @Test
    void shouldTimeOutIfTheOtherControllersNeverStart(@TempDir Path home) {
        String address = "127.0.0.1:" + Ports.free();
        List<String> settings = List.of(
                "listeners.grpc.bind=" + address,
                "controllers=1@" + address + ",2@127.0.0.1:" + Ports.free() + ",3@127.0.0.1:" + Ports.free());

        // The second start needs the port and the data directory that the first one must have released.
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> EmbeddedBroker.start(home, settings, Duration.ofSeconds(3)))
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY))
                    .hasMessageContaining("did not join its cluster within 3 s")
                    .hasCauseInstanceOf(Exception.class);
            assertThat(Thread.interrupted()).isFalse();
        }
    }
}
