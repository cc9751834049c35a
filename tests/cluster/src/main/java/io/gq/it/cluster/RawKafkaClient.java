package io.gq.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;

/** One blocking connection that sends any Kafka request at any version, without validation or retries. Not thread-safe. */
public final class RawKafkaClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;

    /** Fixed, because the kernel otherwise enlarges it until it holds a whole response that a test leaves unread. */
    private static final int RECEIVE_BUFFER_BYTES = 256 << 10;

    private final Socket socket = new Socket();
    private final Deque<RequestHeaderData> inFlight = new ArrayDeque<>();
    private final Set<RoundTrip> roundTrips = new HashSet<>();
    private int correlationId;

    private record RoundTrip(ApiKeys key, int version) {}

    /** @param address {@code host:port} */
    public RawKafkaClient(String address) {
        int colon = address.lastIndexOf(':');
        try {
            socket.setTcpNoDelay(true);
            socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    TIMEOUT_MS);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + address, e);
        }
    }

    /** Sends a request and waits for its response. */
    public <R extends ApiMessage> R call(ApiMessage request, int version, Class<R> responseType) {
        send(request, version);
        return receive(responseType);
    }

    /** Sends a request without waiting, so that several can be pipelined. */
    public void send(ApiMessage request, int version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setCorrelationId(++correlationId)
                .setClientId("raw");
        short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version);
        ByteBuffer body = RequestUtils.serialize(header, headerVersion, request, (short) version);
        sendBytes(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array());
        if (!(request instanceof ProduceRequestData produce && produce.acks() == 0)) {
            inFlight.add(header);
        }
    }

    /** Writes bytes as they are, without a size prefix. */
    public void sendBytes(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits for the response to the oldest request in flight.
     *
     * @throws UncheckedIOException if the broker closes the connection instead
     */
    public <R extends ApiMessage> R receive(Class<R> responseType) {
        RequestHeaderData request = inFlight.remove();
        ApiKeys key = ApiKeys.forId(request.requestApiKey());
        short version = request.requestApiVersion();
        ByteBufferAccessor frame = new ByteBufferAccessor(receiveFrame());
        assertThat(new ResponseHeaderData(frame, key.responseHeaderVersion(version)).correlationId())
                .as("correlation id")
                .isEqualTo(request.correlationId());
        ApiMessage response = key.messageType.newResponse();
        response.read(frame, version);
        assertThat(frame.remaining()).as("bytes after the response").isZero();
        roundTrips.add(new RoundTrip(key, version));
        return responseType.cast(response);
    }

    /** Waits for the next frame and returns it without its size prefix. */
    public ByteBuffer receiveFrame() {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return ByteBuffer.wrap(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the broker's next action: true if it closes the connection, false if it sends data. */
    public boolean awaitClosed() {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether this connection has decoded a response of that API and version. */
    public boolean hasReceived(ApiKeys key, int version) {
        return roundTrips.contains(new RoundTrip(key, version));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
