package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.BrokerAddress;
import io.gq.client.fake.FakeBroker;
import io.gq.client.fake.FakeCluster;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchResponse;
import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FetchStreamsTest {

    private final FakeCluster cluster = FakeCluster.start(1);
    private final FakeBroker broker = cluster.broker(1);
    private final ManualScheduler scheduler = new ManualScheduler();
    private final FetchStreams streams = new FetchStreams(
            scheduler,
            () -> Duration.between(ManualClock.START, scheduler.clock().instant())
                    .toNanos());
    private final BrokerConnection connection = new BrokerConnection(
            new BrokerAddress("127.0.0.1", broker.port()),
            Grpc.newChannelBuilderForAddress("127.0.0.1", broker.port(), InsecureChannelCredentials.create())
                    .directExecutor()
                    .build());

    @AfterEach
    void close() {
        streams.close();
        connection.close(true, null);
        cluster.close();
    }

    @Test
    void shouldGiveEachFetchItsOwnDeadline() {
        fetch(30).join();
        fetch(10).join();
        scheduler.advance(Duration.ofSeconds(9));
        broker.freeze();
        CompletableFuture<FetchResponse> unanswered = fetch(10);

        scheduler.advance(Duration.ofSeconds(9));
        assertThat(unanswered).isNotDone();
        scheduler.advance(Duration.ofSeconds(1));

        assertThatThrownBy(unanswered::join).hasMessageContaining("DEADLINE_EXCEEDED");
        broker.unfreeze();
        fetch(10).join();
        assertThat(broker.calls()).containsExactly("FetchStream", "FetchStream");
    }

    @Test
    void shouldNotReuseTheStreamOfACancelledFetch() {
        fetch(10).join();
        broker.freeze();
        fetch(10).cancel(false);
        assertThat(scheduler.pending()).isZero();
        broker.unfreeze();

        fetch(10).join();

        assertThat(broker.calls()).containsExactly("FetchStream", "FetchStream");
    }

    @Test
    void shouldEndAStreamThatIsNoLongerUsed() {
        fetch(10).join();

        scheduler.advance(Duration.ofSeconds(10));

        fetch(10).join();
        assertThat(broker.calls()).containsExactly("FetchStream", "FetchStream");
    }

    @Test
    void shouldMakeSeparateCallsForAWhileAfterARejection() {
        broker.rejectFetchStreams();
        fetch(10).join();
        fetch(10).join();

        scheduler.advance(FetchStreams.RETRY_AFTER);

        fetch(10).join();
        assertThat(broker.calls()).containsExactly("FetchStream", "Fetch", "Fetch", "FetchStream", "Fetch");
    }

    private CompletableFuture<FetchResponse> fetch(int timeoutSeconds) {
        return streams.fetch(connection, FetchRequest.getDefaultInstance(), Duration.ofSeconds(timeoutSeconds));
    }
}
