package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientRuntimeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AtomicLong nanos = new AtomicLong();
    private final FakeCluster cluster = FakeCluster.start(1);
    private final ClientRuntime runtime = new ClientRuntime(
            ClientConfig.of(BrokerAddress.parseList(cluster.bootstrap())),
            new ClientRuntime.Outside(
                    InstantSource.system(),
                    nanos::get,
                    new Random(1),
                    name -> task -> new Thread(task, name),
                    this::advance));
    private int attempts;

    @AfterEach
    void close() {
        runtime.close();
        cluster.close();
    }

    @Test
    void shouldRetryUntilAnAttemptSucceeds() {
        assertThat(runtime.retry(TIMEOUT, failing(3, ErrorCode.LEADER_NOT_AVAILABLE)))
                .isEqualTo(4);
        assertThat(nanos).hasPositiveValue();
    }

    @Test
    void shouldThrowTheLastFailureAtTheDeadline() {
        assertThatThrownBy(() -> runtime.retry(TIMEOUT, failing(1000, ErrorCode.LEADER_NOT_AVAILABLE)))
                .hasMessage("attempt " + attempts);
        assertThat(nanos).hasValue(TIMEOUT.toNanos());
    }

    @Test
    void shouldRetryAFatalFailureOnlyOnRequest() {
        Supplier<Integer> attempt = failing(2, ErrorCode.UNKNOWN_QUEUE);

        assertThatThrownBy(() -> runtime.retry(TIMEOUT, attempt)).hasMessage("attempt 1");
        assertThat(runtime.retry(TIMEOUT, e -> e.code() == ErrorCode.UNKNOWN_QUEUE, attempt))
                .isEqualTo(3);
    }

    @Test
    void shouldStopAndKeepTheFlagWhenInterrupted() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> runtime.retry(TIMEOUT, failing(3, ErrorCode.LEADER_NOT_AVAILABLE)))
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(attempts).isOne();
    }

    private Supplier<Integer> failing(int times, ErrorCode code) {
        return () -> {
            if (++attempts <= times) {
                throw new GqException(code, "attempt " + attempts);
            }
            return attempts;
        };
    }

    private void advance(long wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        nanos.addAndGet(wait);
    }
}
