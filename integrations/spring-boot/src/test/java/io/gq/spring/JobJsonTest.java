package io.gq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobJsonTest {

    private final JobJson json = new JobJson(new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT));

    record Mail(String to) {}

    @Test
    void shouldWriteCompactJsonExceptForNullAndBytes() {
        assertThat(json.writePayload("ada")).asString(UTF_8).isEqualTo("\"ada\"");
        assertThat(json.writePayload(new Mail("zoë"))).asString(UTF_8).isEqualTo("{\"to\":\"zoë\"}");
        assertThat(json.writePayload(null)).isEmpty();
        assertThat(json.writePayload(new byte[] {-1, 0})).containsExactly(-1, 0);
        assertThatIllegalArgumentException().isThrownBy(() -> json.writePayload(new Object()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "12 monkeys", "007", "true story", "{\"to\":", "[a] b", " ", "\"a\" b", "😀", "NaN"})
    void shouldReadTextThatIsNotJsonAsAString(String text) throws IOException {
        assertThat(json.read(text, String.class)).isEqualTo(text);
        assertThat(json.read(text, Object.class)).isEqualTo(text);
    }

    @Test
    void shouldReadJsonAndUnquotedValues() throws IOException {
        UUID id = new UUID(0x1234_5678_0000_0000L, 7);

        assertThat(json.read("", Mail.class)).isNull();
        assertThat(json.read("\"ada\"", String.class)).isEqualTo("ada");
        assertThat(json.read("1.50", String.class)).isEqualTo("1.50");
        assertThat(json.read(" {\"a\": [1]}\n", Object.class)).isEqualTo(Map.of("a", List.of(1)));
        assertThat(json.read(id.toString(), UUID.class)).isEqualTo(id);
    }

    @Test
    void shouldRejectWhatDoesNotFitTheType() {
        assertThatIOException().isThrownBy(() -> json.read("", int.class));
        assertThatIOException().isThrownBy(() -> json.read("{\"to\":\"ada\"} x", Mail.class));
        assertThatIOException().isThrownBy(() -> json.read("{\"to\":\"ada\"}", String.class));
        assertThatIOException().isThrownBy(() -> json.read("[".repeat(500_000), Object.class));
    }

    @Test
    void shouldReadOtherEncodingsOnlyAsBytes() throws IOException {
        ByteBuffer payload = ByteBuffer.wrap(new byte[] {-1, 0}).asReadOnlyBuffer();

        assertThat(json.readPayload(payload, byte[].class)).isEqualTo(new byte[] {-1, 0});
        assertThat(json.readPayload(payload, Object.class)).isEqualTo(new byte[] {-1, 0});
        assertThatIOException().isThrownBy(() -> json.readPayload(payload, String.class));
    }

    @Test
    void shouldStopWritingAResultAtTheLimit() throws IOException {
        assertThat(json.writeResult("é".repeat(32_767))).isPresent();
        assertThat(json.writeResult("é".repeat(32_767) + "x")).isEmpty();
        assertThat(json.writeResult(Stream.generate(() -> new Mail("ada")).iterator()))
                .isEmpty();
    }
}
