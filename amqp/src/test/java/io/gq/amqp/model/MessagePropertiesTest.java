package io.gq.amqp.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MessagePropertiesTest {

    /** A header "u" with the unsigned type 'B', the priority 7, and the expiration "50". */
    private static final byte[] SAMPLE = HexFormat.of().parseHex("2900" + "00000004" + "017542ff" + "07" + "023530");

    @Test
    void shouldReadTheFieldsThatTheBrokerActsOn() {
        MessageProperties properties = MessageProperties.parse(SAMPLE);

        assertThat(properties.header("u")).isEqualTo(255);
        assertThat(properties.priority()).isEqualTo(7);
        assertThat(properties.expiration()).isEqualTo("50");
        assertThat(properties.replyTo()).isNull();
    }

    @Test
    void shouldKeepTheTypesOfOtherHeadersWhenItChangesSome() {
        MessageProperties changed = MessageProperties.parse(SAMPLE)
                .withHeaders(Map.of("t", true), Set.of())
                .withoutExpiration()
                .withReplyTo("r");

        assertThat(changed.bytes())
                .isEqualTo(ByteBuffer.wrap(
                        HexFormat.of().parseHex("2a00" + "00000008" + "017542ff" + "01747401" + "07" + "0172")));
    }

    @Test
    void shouldRejectATableThatIsNestedTooDeeply() {
        Map<String, Object> table = Map.of();
        for (int i = 0; i < 40; i++) {
            table = Map.of("t", table);
        }
        Map<String, Object> deep = table;

        assertThatThrownBy(() -> MessageProperties.PERSISTENT.withHeaders(deep, Set.of()))
                .hasMessageContaining("FRAME_ERROR", "nested");
    }

    /** What the broker accepts, RabbitMQ's own decoder must read, or one publisher could disconnect every consumer. */
    @Test
    void shouldAcceptOnlyWhatTheClientLibraryCanRead() throws IOException {
        Random random = new Random(1);
        ByteBuffer valid = MessageProperties.parse(SAMPLE)
                .withHeaders(
                        Map.of("a", List.of(1L, "text", Map.of("f", 1.5f)), "d", BigDecimal.TEN, "x", new byte[3]),
                        Set.of())
                .withReplyTo("reply")
                .bytes();
        int accepted = 0;
        for (int i = 0; i < 50_000; i++) {
            byte[] bytes = new byte[valid.remaining()];
            valid.get(0, bytes);
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(8) : random.nextInt());
            try {
                var unused = MessageProperties.parse(bytes);
            } catch (AmqpException e) {
                assertThat(e.code()).isEqualTo(ReplyCode.FRAME_ERROR);
                continue;
            }
            byte[] header =
                    ByteBuffer.allocate(10 + bytes.length).put(10, bytes).array();
            var unused = new AMQP.BasicProperties(new DataInputStream(new ByteArrayInputStream(header)));
            accepted++;
        }
        assertThat(accepted).isBetween(10_000, 40_000);
    }

    @Test
    void shouldShortenAReplyTextBetweenCharacters() {
        String text = ReplyCode.NOT_FOUND.because("x" + "\u20ac".repeat(200)).replyText();

        assertThat(text).endsWith("\u20ac...");
        assertThat(text.getBytes(UTF_8).length).isBetween(250, 255);
    }
}
