package io.gq.kafka.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.core.activity.ClientConnections;
import io.gq.core.quota.Quotas;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.PartitionBudgets;
import io.gq.core.service.ProcessBudgets;
import io.gq.fuzz.Bounded;
import io.gq.fuzz.Input;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaMetrics;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

/** What Kafka clients send. */
public final class KafkaFrameFuzzTest {
    private static final ApiRegistry APIS = everyApi();

    public static Map<String, byte[]> seeds() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 128);
        batch.append(1, null, UTF_8.encode("value"), List.of());
        ProduceRequestData produce = new ProduceRequestData().setAcks((short) 1);
        produce.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setPartitionData(List.of(
                                new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.build())))));
        FetchRequestData fetch = new FetchRequestData()
                .setTopics(List.of(new FetchTopic().setTopic("orders").setPartitions(List.of(new FetchPartition()))));
        return new TreeMap<>(Map.of(
                "stream/producer",
                        Input.concat(
                                new byte[] {3},
                                frame(new ApiVersionsRequestData(), 3),
                                frame(produce, 7),
                                frame(produce, 13)),
                "stream/consumer",
                        Input.concat(
                                new byte[] {40},
                                frame(new JoinGroupRequestData(), 5),
                                frame(fetch, 4),
                                frame(fetch, 18))));
    }

    /** The first byte is the size of the pieces in which the rest arrives. The responses do not depend on it, and no budget leaks. */
    @FuzzTest
    void stream(byte[] data) throws Exception {
        if (data.length > 1) {
            Bounded.check(
                    (8 << 20) + 4096L * data.length,
                    () -> assertThat(feed(data, 1 + (data[0] & 0xff))).isEqualTo(feed(data, data.length)));
        }
    }

    @Test
    void shouldSurviveMutationsOfValidStreams() {
        List<byte[]> valid = List.copyOf(seeds().values());
        valid.forEach(data -> assertThat(feed(data, 1)).hasSize(3));
        Seeds.check(200, seeds -> {
            byte[] data = seeds.pick(valid).clone();
            for (int i = seeds.between(1, 4); i > 0; i--) {
                data[seeds.random().nextInt(data.length)] =
                        seeds.pick(0, -1, 127, seeds.between(0, 255)).byteValue();
            }
            stream(data);
        });
    }

    /** Returns the correlation ids of the responses. */
    private static List<Integer> feed(byte[] data, int pieceBytes) {
        ByteBudget budget = new ByteBudget(1 << 20);
        ProcessBudgets budgets = new ProcessBudgets(budget, new PartitionBudgets(1), budget);
        Address address = new Address("localhost", 0);
        ConnectionLimits limits = new ConnectionLimits(1, 32 << 20, Duration.ofMinutes(1), Duration.ofMinutes(1));
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(new KafkaConnection(
                        new ConnectionEnvironment(
                                () -> 0,
                                new ManualClock(),
                                Runnable::run,
                                Runnable::run,
                                budgets,
                                budget,
                                () -> 1 << 20,
                                new FakeLogins(),
                                new PendingLogins(),
                                new ClientConnections(InstantSource.system()),
                                Quotas.unmetered(() -> 0),
                                new FileSender(() -> 0, KafkaMetrics.NONE),
                                KafkaMetrics.NONE),
                        APIS,
                        new KafkaListener("kafka", address, address, Optional.empty(), limits),
                        channel));
        for (int at = 1; at < data.length && channel.isOpen(); at += pieceBytes) {
            channel.writeInbound(Unpooled.copiedBuffer(data, at, Math.min(pieceBytes, data.length - at)));
        }
        List<Integer> responses = channel.outboundMessages().stream()
                .map(response -> ((ByteBuf) response).getInt(Integer.BYTES))
                .toList();
        channel.finishAndReleaseAll();
        assertThat(budget.used()).isZero();
        return responses;
    }

    private static ApiRegistry everyApi() {
        ApiRegistry apis = new ApiRegistry();
        for (ApiKeys key : ApiKeys.clientApis()) {
            if (key.latestVersion(false) >= key.oldestVersion()) {
                apis.add(
                        key.messageType.newRequest().getClass(),
                        key.oldestVersion(),
                        key.latestVersion(false),
                        (context, request) -> completedFuture(new HeartbeatResponseData()));
            }
        }
        return apis;
    }

    private static byte[] frame(ApiMessage request, int version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setCorrelationId(version);
        ByteBuffer body = RequestUtils.serialize(
                header, ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version), request, (short)
                        version);
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }
}
