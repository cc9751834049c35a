package io.gq.amqp.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Frame;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.DeathHistory;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.Tables;
import io.gq.core.service.ByteBudget;
import io.gq.fuzz.Bounded;
import io.gq.testing.Seeds;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What AMQP clients send, as far as a broker decodes it before it acts. */
public final class AmqpFrameFuzzTest {

    private static final int BODY_BYTES_MAX = 1 << 20;

    public static Map<String, byte[]> seeds() {
        Map<String, Object> table = new TreeMap<>(Map.of(
                "CC",
                List.of("k"),
                "x-death",
                List.of(Map.of("count", 1L)),
                "nested",
                Map.of("a", 1.5),
                "bytes",
                new byte[] {1}));
        try {
            return new TreeMap<>(Map.of(
                    "stream/publisher",
                            stream(
                                    3,
                                    new AMQImpl.Basic.Publish(0, "amq.topic", "k", true, false).toFrame(1),
                                    new AMQP.BasicProperties.Builder()
                                            .headers(table)
                                            .expiration("100")
                                            .priority(1)
                                            .replyTo("r")
                                            .userId("u")
                                            .build()
                                            .toFrame(1, 4),
                                    Frame.fromBodyFragment(1, ByteBuffer.allocate(2), 0, 2),
                                    Frame.fromBodyFragment(1, ByteBuffer.allocate(2), 0, 2)),
                    "stream/consumer",
                            stream(
                                    40,
                                    new AMQImpl.Queue.Bind(0, "q", "amq.headers", "", false, table).toFrame(1),
                                    new AMQImpl.Basic.Consume(0, "q", "c", false, false, false, false, table)
                                            .toFrame(1))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] stream(int pieceBytes, Frame... frames) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(pieceBytes);
        bytes.write(new byte[] {'A', 'M', 'Q', 'P', 0, 0, 9, 1});
        for (Frame frame : frames) {
            frame.writeTo(new DataOutputStream(bytes));
        }
        return bytes.toByteArray();
    }

    /** The first byte is the size of the pieces in which the rest arrives. The commands do not depend on it, and a failure has a reply code. */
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
        assertThat(seeds().values())
                .map(data -> feed(data, 1))
                .containsExactly(List.of("queue.bind", "basic.consume"), List.of("basic.publish"));
        List<byte[]> valid = List.copyOf(seeds().values());
        Seeds.check(2_000, seeds -> {
            byte[] data = seeds.pick(valid).clone();
            for (int i = seeds.between(1, 4); i > 0; i--) {
                data[seeds.random().nextInt(data.length)] =
                        seeds.pick(0, -1, 127, seeds.between(0, 255)).byteValue();
            }
            stream(data);
        });
    }

    /** Returns the names of the commands, and the reply code that ended them. */
    private static List<String> feed(byte[] data, int pieceBytes) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
        for (int at = 1; at < data.length; at += pieceBytes) {
            channel.writeInbound(Unpooled.copiedBuffer(data, at, Math.min(pieceBytes, data.length - at)));
        }
        ByteBudget budget = new ByteBudget(4 * BODY_BYTES_MAX);
        AmqpEnvironment env = new AmqpEnvironment(
                null, null, null, null, null, null, null, null, budget, budget, BODY_BYTES_MAX, null, null);
        CommandAssembler assembler = new CommandAssembler(new Intake(env, channel), BODY_BYTES_MAX);
        List<String> commands = new ArrayList<>();
        try {
            for (Object decoded : channel.inboundMessages().stream().skip(1).toList()) {
                if (decoded instanceof AmqpException e) {
                    throw e;
                }
                Command command = assembler.add((io.gq.amqp.net.Frame) decoded);
                if (command != null) {
                    commands.add(command.method().protocolMethodName());
                    use(command);
                }
            }
        } catch (AmqpException e) {
            commands.add(e.code().name());
        }
        channel.finishAndReleaseAll();
        return commands;
    }

    /** Reads what routing and dead-lettering read later, when a failure would hold up a queue. */
    private static void use(Command command) {
        if (command.method() instanceof AMQImpl.Queue.Bind bind && bind.getArguments() != null) {
            bind.getArguments().values().forEach(Tables::argument);
        } else if (command.content() != null) {
            Message message = Message.published(
                    "", "k", command.content().properties(), command.content().body());
            Stream.of("nested", "bytes", "CC").map(message.properties()::header).forEach(Tables::argument);
            assertThat(DeathHistory.deadLetter(message, "q", DeathHistory.Reason.REJECTED, Instant.EPOCH, "", null)
                            .properties()
                            .hasHeader("x-death"))
                    .isTrue();
        }
    }
}
