package io.gq.simulation.workload.amqp;

import static io.gq.simulation.workload.client.Checks.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.gq.simulation.sockets.FramedSocket;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.admin.Superuser;
import io.gq.simulation.workload.client.Router;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** A connection with one channel. RabbitMQ's own classes encode and decode its frames. After an {@link IOException}, it must be closed. */
final class AmqpSocket implements AutoCloseable {

    /** Longer than a broker waits for a queue that is unavailable. */
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final int CHANNEL = 1;

    /** A broker may close a connection because it stops, or cannot serve. Any other code would blame a correct client. */
    private static final Set<Integer> EXCUSED = Set.of(AMQP.CONNECTION_FORCED, AMQP.INTERNAL_ERROR);

    private final FramedSocket socket;

    /** @param body empty unless the method has content */
    record Command(Method method, String body) {}

    private AmqpSocket(FramedSocket socket) {
        this.socket = socket;
    }

    static AmqpSocket open(Client client, int node) throws IOException {
        AmqpSocket amqp = new AmqpSocket(client.connectToAmqp(node, Router.ATTEMPT));
        try {
            amqp.socket.send(ByteBuffer.wrap(PROTOCOL_HEADER));
            var unusedStart = amqp.receive(Router.ATTEMPT);
            amqp.call(
                    0,
                    new AMQImpl.Connection.StartOk(
                            Map.of(),
                            "PLAIN",
                            LongStringHelper.asLongString("\0" + Superuser.NAME + "\0" + Superuser.PASSWORD),
                            "en_US"));
            amqp.write(new AMQImpl.Connection.TuneOk(0, 0, 0).toFrame(0));
            amqp.call(0, new AMQImpl.Connection.Open("/", "", false));
            amqp.call(new AMQImpl.Channel.Open(""));
            return amqp;
        } catch (IOException e) {
            amqp.close();
            throw e;
        }
    }

    /** Waits for the response, before which nothing else may be due. */
    void call(Method method) throws IOException {
        call(CHANNEL, method);
    }

    private void call(int channel, Method method) throws IOException {
        write(method.toFrame(channel));
        Method response = receive().method();
        require(response.protocolClassId() == method.protocolClassId(), "The response to %s is %s.", method, response);
    }

    void send(Method method) throws IOException {
        write(method.toFrame(CHANNEL));
    }

    void publish(String exchange, String key, String body) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(body.getBytes(UTF_8));
        send(new AMQImpl.Basic.Publish(0, exchange, key, true, false));
        write(new AMQP.BasicProperties().toFrame(CHANNEL, bytes.remaining()));
        write(Frame.fromBodyFragment(CHANNEL, bytes, 0, bytes.remaining()));
    }

    private void write(Frame frame) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frame.writeTo(new DataOutputStream(bytes));
        socket.send(ByteBuffer.wrap(bytes.toByteArray()));
    }

    Command receive() throws IOException {
        return receive(PATIENCE);
    }

    /** @throws SocketTimeoutException if nothing arrives, after which the connection remains usable */
    Command receive(Duration timeout) throws IOException {
        Method method = AMQImpl.readMethodFrom(read(timeout).getInputStream());
        if (method instanceof AMQImpl.Connection.Close close) {
            require(EXCUSED.contains(close.getReplyCode()), "The broker closed a connection with %s.", close);
            throw new EOFException(close.getReplyText());
        }
        require(!(method instanceof AMQImpl.Channel.Close), "The broker closed a channel with %s.", method);
        if (!method.hasContent()) {
            return new Command(method, "");
        }
        try {
            var unusedHeader = read(PATIENCE);
            return new Command(method, new String(read(PATIENCE).getPayload(), UTF_8));
        } catch (SocketTimeoutException e) {
            throw new IOException("a message is incomplete", e);
        }
    }

    private Frame read(Duration timeout) throws IOException {
        return Frame.readFrom(
                new DataInputStream(
                        new ByteArrayInputStream(socket.receive(timeout).array())),
                () -> Integer.MAX_VALUE);
    }

    /** Disconnects without a handshake, as a client that crashes does. */
    @Override
    public void close() {
        socket.close();
    }
}
