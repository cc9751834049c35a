package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.failureOf;
import static io.gq.it.amqp.AmqpClients.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Frame;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.gq.it.cluster.ClusterFixture;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that send invalid frames, stop reading or take too much. */
@Tag("cluster")
class AmqpBadClientsTest {

    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

    private static ClusterFixture cluster;

    private final AmqpClients clients = new AmqpClients(cluster);
    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-bad-clients").amqp().start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    private static byte[] frames(int channel, Object... parts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Object part : parts) {
            (part instanceof Method method ? method.toFrame(channel) : (Frame) part).writeTo(out);
        }
        return bytes.toByteArray();
    }

    private static Method receive(Socket socket, Class<? extends Method> wanted) throws IOException {
        while (true) {
            Frame frame = Frame.readFrom(new DataInputStream(socket.getInputStream()), () -> 1 << 20);
            Method method = Objects.requireNonNull(frame, "no response").getType() == AMQP.FRAME_METHOD
                    ? AMQImpl.readMethodFrom(frame.getInputStream())
                    : null;
            if (wanted.isInstance(method)) {
                return method;
            }
        }
    }

    private static Socket socket() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), cluster.node(1).amqpPort()));
        return socket;
    }

    /** Returns a connection on which channel 1 is open. */
    private static Socket open(int heartbeatSeconds) throws IOException {
        Socket socket = socket();
        socket.getOutputStream().write(PROTOCOL_HEADER);
        socket.getOutputStream()
                .write(frames(
                        0,
                        new AMQImpl.Connection.StartOk(
                                Map.of(), "PLAIN", LongStringHelper.asLongString("\0guest\0guest"), "en_US")));
        receive(socket, AMQImpl.Connection.Tune.class);
        socket.getOutputStream()
                .write(frames(
                        0,
                        new AMQImpl.Connection.TuneOk(0, 0, heartbeatSeconds),
                        new AMQImpl.Connection.Open("/", "", false)));
        receive(socket, AMQImpl.Connection.OpenOk.class);
        socket.getOutputStream().write(frames(1, new AMQImpl.Channel.Open("")));
        receive(socket, AMQImpl.Channel.OpenOk.class);
        return socket;
    }

    private static double metric(String name) {
        return cluster.node(1).metric(name + "{node=\"1\"}").orElseThrow();
    }

    @Test
    void shouldTellAnotherProtocolItsOwnAndRejectALargeFrameUnread() throws Exception {
        try (Socket http = socket();
                Socket large = open(0)) {
            http.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
            large.getOutputStream().write(new byte[] {1, 0, 1, -1, -1, -1, -1, 0});

            assertThat(http.getInputStream().readNBytes(PROTOCOL_HEADER.length)).isEqualTo(PROTOCOL_HEADER);
            assertThat(receive(large, AMQImpl.Connection.Close.class).toString())
                    .contains("501", "frame_too_large");
        }
    }

    @Test
    void shouldReportAnUnknownFrameTypeAsAFrameError() throws Exception {
        try (Socket socket = open(0)) {
            socket.getOutputStream().write(new byte[] {9, 0, 1, 0, 0, 0, 0, (byte) AMQP.FRAME_END});

            assertThat(receive(socket, AMQImpl.Connection.Close.class).toString())
                    .contains("501", "unknown frame type 9");
        }
    }

    /** amqplib sends its close ahead of the messages that it has buffered. */
    @Test
    void shouldDiscardFramesAfterACloseWithoutResettingTheConnection() throws Exception {
        try (Socket socket = open(0)) {
            socket.getOutputStream().write(frames(0, new AMQImpl.Connection.Close(200, "", 0, 0)));
            receive(socket, AMQImpl.Connection.CloseOk.class);

            byte[] late = frames(1, new AMQImpl.Basic.Qos(0, 1, false));
            for (int i = 0; i < 1_000; i++) {
                socket.getOutputStream().write(late);
            }
            socket.shutdownOutput();

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void shouldSurviveCorruptedSessionsAndReleaseWhatTheyHeld() throws Exception {
        Map<String, Object> table = Map.of("x-message-ttl", 1_000, "CC", List.of("k"), "nested", Map.of("a", 1.5));
        byte[] session = frames(
                1,
                new AMQImpl.Queue.Declare(0, "", false, false, true, false, false, table),
                new AMQImpl.Queue.Bind(0, "", "amq.topic", "#", false, table),
                new AMQImpl.Basic.Consume(0, "", "c", false, false, false, false, table),
                new AMQImpl.Tx.Select(),
                new AMQImpl.Basic.Publish(0, "amq.topic", "k", true, false),
                new AMQP.BasicProperties.Builder()
                        .headers(table)
                        .expiration("100")
                        .replyTo("r")
                        .build()
                        .toFrame(1, 4),
                Frame.fromBodyFragment(1, ByteBuffer.allocate(2), 0, 2),
                Frame.fromBodyFragment(1, ByteBuffer.allocate(2), 0, 2),
                new AMQImpl.Tx.Commit(),
                new AMQImpl.Basic.Get(0, "", false),
                new AMQImpl.Basic.Nack(0, true, true),
                new AMQImpl.Channel.Close(200, "", 0, 0));
        int flagsAt = 7 + 4 + 2 + 1; // they decide whether the queue is exclusive, and so deleted
        Random random = new Random(1);
        for (int i = 0; i < 400; i++) {
            byte[] corrupted = Arrays.copyOf(
                    session,
                    random.nextInt(8) == 0
                            ? flagsAt + 2 + random.nextInt(session.length - flagsAt - 1)
                            : session.length);
            corrupted[flagsAt + 1 + random.nextInt(corrupted.length - flagsAt - 1)] ^=
                    (byte) (1 << random.nextInt(Byte.SIZE));
            try (Socket socket = open(0)) {
                socket.getOutputStream().write(corrupted);
            }
        }

        await().atMost(PATIENCE)
                .until(() -> metric("gq_amqp_connections") == 0
                        && metric("gq_amqp_memory_queues") == 0
                        && metric("gq_amqp_memory_queue_bytes") == 0);
        assertThat(cluster.node(1).metrics()).doesNotContain("INTERNAL_ERROR").contains("FRAME_ERROR");
    }

    @Test
    void shouldLeaveTheMessagesOfAConsumerThatStopsReadingToOthers() throws Exception {
        Channel channel = clients.channel(2);
        channel.queueDeclare(name, true, false, false, null);
        try (Socket stalled = open(0)) {
            stalled.getOutputStream()
                    .write(frames(1, new AMQImpl.Basic.Consume(0, name, "c", false, false, false, false, null)));
            receive(stalled, AMQImpl.Basic.ConsumeOk.class);

            publish(
                    channel,
                    "",
                    name,
                    Collections.nCopies(400, "x".repeat(100_000)).toArray(String[]::new));

            // The sockets' buffers take a few megabytes.
            await().during(Duration.ofSeconds(1)).atMost(PATIENCE).until(() -> channel.messageCount(name) > 300);
        }
        await().atMost(PATIENCE).until(() -> channel.messageCount(name) == 400);
    }

    @Test
    void shouldRequeueTheMessagesOfAClientThatMissesItsHeartbeats() throws Exception {
        Channel channel = clients.channel(2);
        channel.queueDeclare(name, false, false, true, null);
        publish(channel, "", name, "held");
        try (Socket silent = open(2)) {
            silent.getOutputStream().write(frames(1, new AMQImpl.Basic.Get(0, name, false)));
            receive(silent, AMQImpl.Basic.GetOk.class);

            assertThat(consume(channel, name, true).next().getEnvelope().isRedeliver())
                    .isTrue();
        }
    }

    @Test
    void shouldLimitAnInMemoryQueueAndATransaction() throws Exception {
        Channel channel = clients.channel(1);
        String full = channel.queueDeclare().getQueue();
        String other = channel.queueDeclare().getQueue();
        String[] megabytes = Collections.nCopies(40, "x".repeat(1_000_000)).toArray(String[]::new);

        assertThat(failureOf(channel, sibling -> publish(sibling, "", full, megabytes)))
                .startsWith("406")
                .contains("is full");
        publish(channel, "", other, "fits");

        assertThat(channel.messageCount(full)).isEqualTo(16);
        assertThat(drain(channel, other)).containsExactly("fits");
        assertThat(failureOf(channel, sibling -> {
                    sibling.txSelect();
                    publish(sibling, "", other, megabytes);
                }))
                .startsWith("connection RESOURCE_ERROR");
    }
}
