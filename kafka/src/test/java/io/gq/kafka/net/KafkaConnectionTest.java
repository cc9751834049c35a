package io.gq.kafka.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaMetrics;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.security.PendingLogins;
import io.gq.testing.FakeLogins;
import io.gq.testing.ManualClock;
import io.gq.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaConnectionTest {
    private static final int LARGE = 200_000;

    private final ProcessBudgets budgets =
            new ProcessBudgets(new ByteBudget(1 << 20), new PartitionBudgets(1 << 20), new ByteBudget(1 << 20));
    private final ByteBudget largeFrames = new ByteBudget(LARGE);
    private final Deque<Runnable> workerTasks = new ArrayDeque<>();
    private final List<Call> calls = new ArrayList<>();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final EmbeddedChannel channel = connect();
    private int correlationId;

    private record Call(RequestContext context, ApiMessage request, CompletableFuture<ApiMessage> response) {}

    @AfterEach
    void checkThatBudgetsAreReturned() {
        channels.forEach(open -> open.pipeline().fireUserEventTriggered(KafkaConnection.DRAIN));
        run();
        for (int i = 0; i < calls.size(); i++) {
            complete(i);
        }
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(List.of(budgets.produce().used(), budgets.fetch().used(), largeFrames.used()))
                .containsOnly(0L);
    }

    @Test
    void shouldOverlapOnlyProduceRequestsAndRespondInRequestOrder() {
        send(channel, produce(10), produce(10), frame(new MetadataRequestData()), produce(10));
        assertThat(calls).hasSize(2);
        complete(1);
        assertThat(responses()).isEmpty();
        complete(0);
        assertThat(responses()).containsExactly(0, 1);
        assertThat(calls).hasSize(3);
        complete(2);
        assertThat(calls).hasSize(4);
    }

    @Test
    void shouldNotLetAPlainBatchOvertakeACompressedOne() {
        ProduceRequestData compressed = request(Compression.GZIP, 1000);
        send(channel, frame(compressed), produce(10));
        assertThat(calls).extracting(Call::request).containsExactly(compressed, request(Compression.NONE, 10));
    }

    @Test
    void shouldStopReadingAtTheConnectionsBudget() {
        send(channel, produce(LARGE), produce(LARGE), produce(LARGE));
        assertThat(calls).hasSize(2);
        assertThat(channel.config().isAutoRead()).isFalse();
        complete(0);
        assertThat(calls).hasSize(3);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void shouldPauseForAFullPartitionAndNotPipelineToAHalfFullOne() {
        ByteBudget partition = new ByteBudget(10);
        partition.charge(10);
        send(channel, produce(10));
        calls.get(0).context().connection().wroteTo(partition);
        complete(0);
        send(channel, produce(10), produce(10), produce(10));
        assertThat(calls).hasSize(1);
        partition.release(5);
        run();
        assertThat(calls).hasSize(2);
        partition.release(1);
        complete(1);
        assertThat(calls).hasSize(4);
    }

    @Test
    void shouldRunPausedWritesOfAClientThatHasDisconnected() {
        budgets.produce().charge(1 << 20);
        send(channel, frame(request(Compression.NONE, 10).setAcks((short) 0)));
        channel.close().syncUninterruptibly();
        send(connect(), frame(new MetadataRequestData()));
        assertThat(calls).extracting(Call::request).containsExactly(new MetadataRequestData());
        budgets.produce().release(1 << 20);
        run();
        assertThat(calls).hasSize(2);
    }

    @Test
    void shouldLetAStalledSenderDelayOnlyLargeRequestsAndOnlyUntilItsTimeout() {
        ByteBuf stalled = produce(LARGE);
        send(channel, stalled.readBytes(100));
        assertThat(largeFrames.used()).as("charged for a mere announcement").isZero();
        send(channel, stalled.readBytes(LARGE / 2));
        send(connect(), produce(10), produce(LARGE));
        assertThat(calls).hasSize(1);

        channel.advanceTimeBy(KafkaConnection.TRANSFER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        run();
        assertThat(channel.isOpen()).isFalse();
        assertThat(calls).hasSize(2);
    }

    @Test
    void shouldStartNoRequestWhileTheClientDoesNotRead() {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        send(channel, frame(new MetadataRequestData()));
        assertThat(calls).isEmpty();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        run();
        assertThat(calls).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffff",
                "00000000",
                "7fffffff",
                "16030100",
                "000000087fff000000000001",
                "000000080000000200000001",
                "0000000e0003000100000001ffff7fffffff"
            })
    void shouldRespondToEarlierRequestsAndThenCloseOnAMalformedFrame(String hex) {
        send(channel, produce(10), Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)), produce(10));
        complete(0);
        assertThat(responses()).containsExactly(0);
        assertThat(calls).hasSize(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldCloseOnARequestWithTooManyFields() {
        send(
                channel,
                frame(new MetadataRequestData()
                        .setTopics(Collections.nCopies(BoundedReader.FIELDS_MAX, new MetadataRequestTopic()))));
        assertThat(calls).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shouldFinishWritesButAbandonOtherRequestsWhenDraining() {
        send(channel, produce(10));
        send(connect(), frame(new MetadataRequestData()));
        channels.forEach(open -> open.pipeline().fireUserEventTriggered(KafkaConnection.DRAIN));
        run();
        assertThat(calls.get(1).context().abandoned()).isDone();
        assertThat(calls.get(1).response()).isNotCancelled();
        complete(0);
        assertThat(responses()).containsExactly(0);
        assertThat(channels).noneMatch(EmbeddedChannel::isOpen);
    }

    @Test
    void shouldDecodeTheSameRequestsHoweverTheStreamIsCut() {
        Seeds.check(20, seeds -> {
            calls.clear();
            List<ApiMessage> requests = Stream.<ApiMessage>generate(
                            () -> request(Compression.NONE, seeds.pick(1, 65_400) + seeds.between(0, 100)))
                    .limit(4)
                    .toList();
            ByteBuf stream = Unpooled.buffer();
            requests.forEach(request -> stream.writeBytes(frame(request)));
            while (stream.isReadable()) {
                send(
                        channel,
                        stream.readBytes(
                                Math.min(stream.readableBytes(), seeds.between(1, seeds.pick(5, 200, 90_000)))));
            }
            assertThat(calls).extracting(Call::request).isEqualTo(requests);
            IntStream.range(0, requests.size()).forEach(this::complete);
        });
    }

    private EmbeddedChannel connect() {
        ApiRegistry apis = new ApiRegistry();
        apis.add(ProduceRequestData.class, 3, 12, this::handle);
        apis.add(MetadataRequestData.class, 0, 12, this::handle);
        Address address = new Address("localhost", 0);
        ConnectionLimits limits = new ConnectionLimits(10, 1 << 20, Duration.ofMinutes(1), Duration.ofMinutes(1));
        KafkaListener listener = new KafkaListener("kafka", address, address, Optional.empty(), limits);
        EmbeddedChannel connected = new EmbeddedChannel();
        connected.freezeTime();
        connected
                .pipeline()
                .addLast(new KafkaConnection(
                        new ConnectionEnvironment(
                                () -> 0,
                                new ManualClock(),
                                Runnable::run,
                                workerTasks::add,
                                budgets,
                                largeFrames,
                                () -> 2L * LARGE,
                                new FakeLogins(),
                                new PendingLogins(),
                                new ClientConnections(InstantSource.system()),
                                Quotas.unmetered(() -> 0),
                                new FileSender(() -> 0, KafkaMetrics.NONE),
                                KafkaMetrics.NONE),
                        apis,
                        listener,
                        connected));
        channels.add(connected);
        return connected;
    }

    private CompletableFuture<ApiMessage> handle(RequestContext context, ApiMessage request) {
        Call call = new Call(context, request, new CompletableFuture<>());
        calls.add(call);
        return call.response();
    }

    private void complete(int index) {
        Call call = calls.get(index);
        call.response()
                .complete(ApiKeys.forId(call.request().apiKey()).messageType.newResponse());
        run();
    }

    private void send(EmbeddedChannel to, ByteBuf... bytes) {
        to.writeInbound(Unpooled.copiedBuffer(bytes));
        Arrays.stream(bytes).forEach(ByteBuf::release);
        run();
    }

    private void run() {
        channels.forEach(EmbeddedChannel::runPendingTasks);
        while (!workerTasks.isEmpty()) {
            workerTasks.remove().run();
            channels.forEach(EmbeddedChannel::runPendingTasks);
        }
    }

    /** Returns their correlation ids. */
    private List<Integer> responses() {
        return channel.outboundMessages().stream()
                .map(response -> ((ByteBuf) response).getInt(Integer.BYTES))
                .toList();
    }

    private ByteBuf produce(int valueBytes) {
        return frame(request(Compression.NONE, valueBytes));
    }

    private static ProduceRequestData request(Compression codec, int valueBytes) {
        RecordBatchBuilder batch = new RecordBatchBuilder(codec, 128);
        batch.append(1, null, ByteBuffer.allocate(valueBytes), List.of());
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setPartitionData(List.of(
                                new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.build())))));
        return request;
    }

    private ByteBuf frame(ApiMessage request) {
        short version = 7;
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setCorrelationId(correlationId++);
        ByteBuffer body = RequestUtils.serialize(header, (short) 1, request, version);
        return Unpooled.buffer().writeInt(body.remaining()).writeBytes(body);
    }
}
