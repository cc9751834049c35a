package io.gq.simulation.workload.kafka;

import io.gq.core.ErrorCode;
import io.gq.simulation.sockets.FramedSocket;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.admin.Superuser;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A connection to a Kafka listener. Kafka's own classes encode its requests and decode the responses. */
final class BrokerConnection implements AutoCloseable {

    private final FramedSocket socket;
    private final int node;
    private int correlationId;
    private boolean closed;

    private BrokerConnection(FramedSocket socket, int node) {
        this.socket = socket;
        this.node = node;
    }

    /** Connects and logs in. A failure never has an unknown outcome. */
    static BrokerConnection open(Client client, int node) {
        try {
            BrokerConnection connection = new BrokerConnection(client.connectToKafka(node, Router.ATTEMPT), node);
            if (client.secured()) {
                connection.logIn();
            }
            return connection;
        } catch (IOException e) {
            throw CallFailure.of(ErrorCode.BROKER_UNAVAILABLE, "broker " + node + ": " + e.getMessage());
        }
    }

    private void logIn() throws IOException {
        byte[] token = ("\0" + Superuser.NAME + "\0" + Superuser.PASSWORD).getBytes(StandardCharsets.UTF_8);
        KafkaFailures.check(read(send(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1), Router.ATTEMPT));
        KafkaFailures.check(read(send(new SaslAuthenticateRequestData().setAuthBytes(token), 2), Router.ATTEMPT));
    }

    boolean isOpen() {
        return !closed && socket.isOpen();
    }

    RequestHeader send(ApiMessage request, int version) {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "simulated", ++correlationId);
        socket.send(RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version));
        return header;
    }

    /**
     * Blocks for the next response. One that belongs to another request fails the run.
     *
     * @throws CallFailure if none arrives, which closes the connection
     */
    AbstractResponse receive(RequestHeader request, Duration timeout) {
        try {
            return read(request, timeout);
        } catch (IOException e) {
            throw CallFailure.of(ErrorCode.OUTCOME_UNKNOWN, "broker " + node + ": " + e.getMessage());
        }
    }

    private AbstractResponse read(RequestHeader request, Duration timeout) throws IOException {
        try {
            return AbstractResponse.parseResponse(socket.receive(timeout), request);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        closed = true;
        socket.close();
    }
}
