package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AnyBrokerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<List<InetAddress>> lookUp = new CompletableFuture<>();

    @Test
    void shouldNotSendARequestWhoseTimeoutEndedWhileConnecting() {
        try (FakeCluster cluster = FakeCluster.start(1)) {
            GqException reason = failure(
                    List.of(new BrokerAddress("127.0.0.1", cluster.broker(1).port())),
                    () -> lookUp.complete(List.of(InetAddress.getLoopbackAddress())));

            assertThat(reason).hasMessageContaining("the timeout of 10000 ms ended before the request was sent");
            assertThat(reason.code()).isEqualTo(ErrorCode.TIMEOUT);
            assertThat(reason.outcomeUnknown()).isFalse();
            assertThat(cluster.broker(1).calls()).containsExactly("Hello");
        }
    }

    @Test
    void shouldSayWhenTheTimeoutLeftAddressesUntried() {
        GqException reason = failure(
                List.of(new BrokerAddress("first.invalid", 1), new BrokerAddress("second.invalid", 1)),
                () -> lookUp.completeExceptionally(new UnknownHostException()));

        assertThat(reason)
                .hasMessageContainingAll("first.invalid", "10000 ms ended before the other addresses were tried");
        assertThat(reason.code()).isEqualTo(ErrorCode.BROKER_UNAVAILABLE);
        assertThat(reason.hint()).startsWith("raise the timeout");
    }

    @Test
    void shouldBlameTheOnlyAddress() {
        GqException reason = failure(
                List.of(new BrokerAddress("first.invalid", 1)),
                () -> lookUp.completeExceptionally(new UnknownHostException()));

        assertThat(reason).hasMessageContaining("first.invalid").hasMessageNotContaining("other addresses");
    }

    /** Makes a call whose first lookup ends only after the timeout. */
    private GqException failure(List<BrokerAddress> bootstrap, Runnable endLookUp) {
        try (Connections connections = new Connections(
                ClientConfig.of(bootstrap), nanos::get, Seeds.of(1).random(), host -> lookUp)) {
            AnyBroker.Retries retries = new AnyBroker.Retries(
                    new ManualScheduler(),
                    nanos::get,
                    () -> new Backoff(Seeds.of(1).random(), TIMEOUT, TIMEOUT));
            CompletableFuture<?> call = new AnyBroker(connections, () -> ClusterView.EMPTY, bootstrap, 0, retries)
                    .call(
                            BrokerGrpc.getMetadataMethod(),
                            AnyBroker.BROKERS_ONLY,
                            response -> null,
                            new AnyBroker.Limits(TIMEOUT, TIMEOUT));

            nanos.addAndGet(TIMEOUT.toNanos());
            endLookUp.run();

            return ((AnyBroker.CallFailed) catchThrowable(call::join).getCause()).reason();
        }
    }
}
