package io.gq.it.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A broker with the two traits that gq's own listener lacks: it accepts any SASL mechanism, and it enforces a fetch quota as Kafka 2.1
 * does. It has one partition of the topic {@code t}, with a record at every offset.
 */
final class FakeKafka implements AutoCloseable {

    /** A fetch that asks for more gets a throttle time and no partitions. */
    private static final int QUOTA_BYTES = 50_000;

    private static final Map<ApiKeys, Integer> VERSIONS = Map.of(
            ApiKeys.API_VERSIONS, 2,
            ApiKeys.METADATA, 7,
            ApiKeys.FETCH, 10,
            ApiKeys.SASL_HANDSHAKE, 1,
            ApiKeys.SASL_AUTHENTICATE, 0);

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private volatile String clusterId = "first";
    private volatile boolean refusing;

    FakeKafka() throws IOException {
        daemon(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** The SASL messages that clients have sent. */
    List<String> logins() {
        return logins;
    }

    /** Closes each new connection, but keeps the port so that no other process takes it. */
    void refuseConnections() {
        refusing = true;
    }

    void becomeAnotherCluster() {
        clusterId = "second";
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                daemon(() -> serve(socket));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            while (!refusing) {
                ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(request);
                ApiMessage body = AbstractRequest.parseRequest(
                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(request))
                        .request
                        .data();
                ResponseHeader reply = header.toResponseHeader();
                ByteBuffer response = RequestUtils.serialize(
                        reply.data(), reply.headerVersion(), respond(header.apiKey(), body), header.apiVersion());
                byte[] bytes = new byte[response.remaining()];
                response.get(bytes);
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        } catch (IOException disconnected) {
            // The client has closed the connection.
        }
    }

    private ApiMessage respond(ApiKeys api, ApiMessage request) {
        return switch (api) {
            case API_VERSIONS -> versions();
            case METADATA -> metadata();
            case FETCH -> fetch((FetchRequestData) request);
            case SASL_HANDSHAKE -> new SaslHandshakeResponseData();
            case SASL_AUTHENTICATE -> {
                logins.add(new String(((SaslAuthenticateRequestData) request).authBytes(), UTF_8));
                yield new SaslAuthenticateResponseData();
            }
            default -> throw new IllegalArgumentException(api.name);
        };
    }

    private static ApiMessage versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        VERSIONS.forEach((api, version) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(version.shortValue())));
        return response;
    }

    private ApiMessage metadata() {
        MetadataResponseData response =
                new MetadataResponseData().setClusterId(clusterId).setControllerId(1);
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(1)
                        .setHost("127.0.0.1")
                        .setPort(server.getLocalPort()));
        var partition = new MetadataResponseData.MetadataResponsePartition()
                .setLeaderId(1)
                .setReplicaNodes(List.of(1))
                .setIsrNodes(List.of(1));
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("t")
                        .setPartitions(List.of(partition)));
        return response;
    }

    private static ApiMessage fetch(FetchRequestData request) {
        FetchRequestData.FetchPartition wanted =
                request.topics().get(0).partitions().get(0);
        if (wanted.partitionMaxBytes() > QUOTA_BYTES) {
            return new FetchResponseData().setThrottleTimeMs(5);
        }
        var partition = new FetchResponseData.PartitionData()
                .setHighWatermark(Long.MAX_VALUE)
                .setRecords(MemoryRecords.withRecords(
                        wanted.fetchOffset(), Compression.NONE, new SimpleRecord(new byte[100])));
        return new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic("t")
                        .setPartitions(List.of(partition))));
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "fake-kafka");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
