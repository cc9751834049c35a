package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AnyBrokerTest {

    @Test
    void shouldNotSendARequestWhoseTimeoutEndedWhileConnecting() {
        AtomicLong nanos = new AtomicLong();
        Duration timeout = Duration.ofSeconds(10);
        CompletableFuture<List<InetAddress>> lookUp = new CompletableFuture<>();
        try (FakeCluster cluster = FakeCluster.start(1)) {
            List<BrokerAddress> bootstrap =
                    List.of(new BrokerAddress("127.0.0.1", cluster.broker(1).port()));
            try (Connections connections = new Connections(
                    ClientConfig.of(bootstrap), nanos::get, Seeds.of(1).random(), host -> lookUp)) {
                AnyBroker.Retries retries = new AnyBroker.Retries(
                        new ManualScheduler(),
                        nanos::get,
                        () -> new Backoff(Seeds.of(1).random(), timeout, timeout));
                CompletableFuture<?> call = new AnyBroker(connections, () -> ClusterView.EMPTY, bootstrap, 0, retries)
                        .call(
                                BrokerGrpc.getMetadataMethod(),
                                AnyBroker.BROKERS_ONLY,
                                response -> null,
                                new AnyBroker.Limits(timeout, timeout));

                nanos.addAndGet(timeout.toNanos());
                lookUp.complete(List.of(InetAddress.getLoopbackAddress()));

                assertThat(catchThrowable(call::join).getCause())
                        .isInstanceOfSatisfying(AnyBroker.CallFailed.class, failed -> {
                            assertThat(failed.reason())
                                    .hasMessageContaining("the timeout of 10000 ms ended before the request was sent");
                            assertThat(failed.reason().code()).isEqualTo(ErrorCode.TIMEOUT);
                            assertThat(failed.reason().outcomeUnknown()).isFalse();
                        });
                assertThat(cluster.broker(1).calls()).containsExactly("Hello");
            }
        }
    }
}
