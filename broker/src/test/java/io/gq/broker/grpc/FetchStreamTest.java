package io.gq.broker.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.broker.grpc.FakeServices.Poll;
import io.gq.core.service.FetchService.Fetched;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchResponse;
import io.gq.proto.v1.TopicRef;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FetchStreamTest {

    @Test
    void shouldServePipelinedFetchesInOrderAndEndAfterTheLast() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("fetch.connection_bytes_max=64KB")) {
            Stream stream = new Stream(f.channel());
            stream.call.request(10);
            for (int offset = 0; offset < 10; offset++) {
                stream.send(offset);
            }
            stream.call.halfClose();

            for (int offset = 0; offset < 10; offset++) {
                Poll poll = f.services.nextPoll();
                assertThat(poll.query().partitions().get(0).offset()).isEqualTo(offset);
                assertThat(f.services.polls).isEmpty();
                answer(poll, 40_000 + offset);
                assertThat(stream.responses.take().getPartitions(0).getBatches())
                        .hasSize(40_000 + offset);
            }
            assertThat(stream.closed.get().getCode()).isEqualTo(Status.Code.OK);
        }
    }

    @Test
    void shouldHoldOneResponseOfAConsumerThatDoesNotRead() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("fetch.connection_bytes_max=64KB")) {
            Channel channel = f.channel();
            Stream stalled = new Stream(channel);
            stalled.send(0);
            stalled.send(1);
            answer(f.services.nextPoll(), 16 << 20);

            FetchResponse other = BrokerGrpc.newBlockingStub(channel).fetch(request(7));
            assertThat(other.getPartitions(0).getError().getName()).isEqualTo("THROTTLED");
            await().during(Duration.ofMillis(200)).until(f.services.polls::isEmpty);

            stalled.call.request(1);
            assertThat(f.services.nextPoll().query().partitions().get(0).offset())
                    .isEqualTo(1);
        }
    }

    @Test
    void shouldCancelTheWaitOfAConsumerThatLeaves() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            Stream stream = new Stream(f.channel());
            stream.send(0);
            answer(f.services.nextPoll(), 10);
            stream.send(1);
            Poll poll = f.services.nextPoll();

            stream.call.cancel("leaving", null);

            await().until(poll.answer()::isCancelled);
        }
    }

    @Test
    void shouldEndWaitingIdleAndNewStreamsWhenTheBrokerStops() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            Stream idle = new Stream(f.channel());
            idle.call.request(1);
            idle.send(0);
            answer(f.services.nextPoll(), 10);
            assertThat(idle.responses.take().getPartitions(0).hasError()).isFalse();
            Stream waiting = new Stream(f.channel());
            waiting.send(0);
            Poll poll = f.services.nextPoll();

            f.endpoint.drain();

            for (Stream stream : List.of(idle, waiting, new Stream(f.channel()))) {
                assertThat(stream.closed.get().getDescription()).contains("shutting down");
            }
            await().until(poll.answer()::isCancelled);
        }
    }

    @Test
    void shouldGiveWayWhileMostCallsOfTheConnectionAreTaken() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("server.calls_per_connection_max=4")) {
            Channel channel = f.channel();
            Stream early = served(f, channel);
            Stream second = served(f, channel);
            var otherCall = BrokerGrpc.newFutureStub(channel).fetch(request(5));
            f.services.nextPoll();

            Stream late = new Stream(channel);
            for (Stream stream : List.of(late, early)) {
                stream.send(1);
                assertThat(stream.closed).succeedsWithin(Duration.ofSeconds(20)).returns(true, Status::isOk);
            }

            assertThat(f.services.polls).isEmpty();
            assertThat(otherCall).isNotDone();
            assertThat(second.closed).isNotDone();
            assertThat(served(f, f.channel()).closed).isNotDone();
        }
    }

    @Test
    void shouldNotCountCallsThatHaveEnded() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("server.calls_per_connection_max=8")) {
            Channel channel = f.channel();
            for (int i = 0; i < 20; i++) {
                Stream stream = served(f, channel);
                if (i % 2 == 0) {
                    stream.call.halfClose();
                } else {
                    stream.call.cancel("leaving", null);
                }
                assertThat(stream.closed).succeedsWithin(Duration.ofSeconds(20));
            }
        }
    }

    private static Stream served(FrontDoorFixture f, Channel channel) throws Exception {
        Stream stream = new Stream(channel);
        stream.call.request(2);
        stream.send(0);
        answer(f.services.nextPoll(), 10);
        assertThat(stream.responses.take().getPartitions(0).hasError()).isFalse();
        return stream;
    }

    @Test
    void shouldEndAtAnInvalidRequest() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            Stream stream = new Stream(f.channel());

            stream.call.sendMessage(FetchRequest.getDefaultInstance());

            assertThat(stream.closed.get().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        }
    }

    private static void answer(Poll poll, int bytes) {
        poll.answer().complete(List.of(new Fetched(ByteBuffer.allocate(bytes), 1, 0, 1, null)));
    }

    private static FetchRequest request(long offset) {
        return FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder()
                        .setTopic(TopicRef.newBuilder().setName("logs"))
                        .setOffset(offset))
                .setMaxWaitMs(10_000)
                .build();
    }

    private static final class Stream extends ClientCall.Listener<FetchResponse> {
        final ClientCall<FetchRequest, FetchResponse> call;
        final BlockingQueue<FetchResponse> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> closed = new CompletableFuture<>();

        Stream(Channel channel) {
            call = channel.newCall(BrokerGrpc.getFetchStreamMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
        }

        void send(long offset) {
            call.sendMessage(request(offset));
        }

        @Override
        public void onMessage(FetchResponse response) {
            responses.add(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
        }
    }
}
