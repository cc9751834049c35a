package io.gq.spring;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static io.gq.core.queue.JobFormat.BYTES;
import static io.gq.core.queue.JobFormat.JSON;
import static io.gq.core.queue.JobFormat.TEXT;
import static io.gq.core.queue.JobFormat.UNMARKED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.gq.client.jobs.NewJob;
import io.gq.core.queue.JobFormat;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.text.SimpleDateFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

@ParameterizedClass
@ValueSource(ints = {2, 3})
class JobJsonTest {

    private final int version;
    private final JobJson json;

    record Mail(String to) {}

    record Parcel(String note, List<String> items, List<Integer> sizes, Map<String, @Nullable String> extras) {}

    JobJsonTest(int version) {
        this.version = version;
        this.json = json(new ObjectMapper().registerModule(new Jdk8Module()), JsonMapper.builder());
    }

    private JobJson json(ObjectMapper two, JsonMapper.Builder three) {
        return new JobJson(version == 2 ? new Jackson2(two) : new Jackson3(three.build()));
    }

    private static String written(JobJson with, Object payload) {
        return UTF_8.decode(with.newJob("id", payload).payload()).toString();
    }

    private @Nullable Object read(String payload, JobFormat format, Type type) throws IOException {
        return json.readPayload(UTF_8.encode(payload), format, type);
    }

    @Test
    void shouldWriteAndMarkJsonExceptForNullAndBytes() {
        assertThat(json.newJob("id", "ada")).isEqualTo(NewJob.ofJson("id", "\"ada\""));
        assertThat(json.newJob("id", new Mail("zoë"))).isEqualTo(NewJob.ofJson("id", "{\"to\":\"zoë\"}"));
        assertThat(json.newJob("id", null)).isEqualTo(NewJob.of("id", new byte[0]));
        assertThat(json.newJob("id", new byte[] {-1, 0})).isEqualTo(NewJob.ofBytes("id", new byte[] {-1, 0}));
    }

    @Test
    void shouldRejectAPayloadWhoseValueWouldBeLost() {
        record Ping() {}

        assertThat(written(json, new Ping())).isEqualTo("{}");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.newJob("id", Map.of("user", CompletableFuture.completedFuture("ada"))))
                .withMessageContaining("A future has no JSON form");
    }

    static class Account {
        final String iban = "DE02";
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonIgnoreProperties(ignoreUnknown = true)
    static final class Annotated extends Account {}

    static final class Marker {
        transient int cached;
    }

    static final class Ignoring {
        @JsonIgnore
        final String secret = "hidden";
    }

    static final class Open extends Account {
        @JsonAnyGetter
        Map<String, String> all() {
            return Map.of("iban", iban);
        }
    }

    @Test
    void shouldRejectAnObjectWithOnlyHiddenDataEvenIfTheMapperAcceptsEmptyBeans() {
        JobJson lenient =
                json(new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS), JsonMapper.builder());

        for (Object payload : List.of(new Account(), new Annotated(), Map.of("to", List.of(new Account())))) {
            for (JobJson mapper : List.of(json, lenient)) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> mapper.newJob("id", payload))
                        .withMessageContaining("has data but no visible properties");
                assertThatIOException().isThrownBy(() -> mapper.writeResult(payload));
            }
        }
        assertThat(written(lenient, List.of(new Marker(), new Ignoring(), new Open())))
                .isEqualTo("[{},{},{\"iban\":\"DE02\"}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "12 monkeys", "007", "true story", "{\"to\":", "[a] b", " ", "\"a\" b", "😀", "NaN"})
    void shouldReadUnmarkedTextThatIsNotJsonAsAStringButRejectItAsJson(String text) throws IOException {
        assertThat(read(text, UNMARKED, String.class)).isEqualTo(text);
        assertThat(read(text, UNMARKED, Object.class)).isEqualTo(text);
        assertThatIOException().isThrownBy(() -> read(text, JSON, Object.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10115", "1e3", "null", "", "\"ada\"", "[1]"})
    void shouldReadMarkedTextAsAStringWhateverItContains(String text) throws IOException {
        Type optional = new ParameterizedTypeReference<Optional<String>>() {}.getType();

        assertThat(read(text, TEXT, String.class)).isEqualTo(text);
        assertThat(read(text, TEXT, Object.class)).isEqualTo(text);
        assertThat(read(text, TEXT, optional)).isEqualTo(Optional.of(text));
        assertThat(read(text, TEXT, version == 2 ? JsonNode.class : tools.jackson.databind.JsonNode.class))
                .hasToString(json.library().quote(text));
        assertThat(read(text, BYTES, Object.class)).isEqualTo(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNMARKED", "TEXT", "BYTES"})
    void shouldConvertToADeclaredType(JobFormat format) throws IOException {
        UUID id = new UUID(0x1234_5678_0000_0000L, 7);

        assertThat(read("", format, Mail.class)).isNull();
        assertThat(read("12", format, int.class)).isEqualTo(12);
        assertThat(read("{\"to\":\"ada\"}", format, Mail.class)).isEqualTo(new Mail("ada"));
        assertThat(read(id.toString(), format, UUID.class)).isEqualTo(id);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNMARKED", "JSON"})
    void shouldReadJson(JobFormat format) throws IOException {
        assertThat(read("\"ada\"", format, String.class)).isEqualTo("ada");
        assertThat(read("1.50", format, String.class)).isEqualTo("1.50");
        assertThat(read(" {\"a\": [1]}\n", format, Object.class)).isEqualTo(Map.of("a", List.of(1)));
    }

    @Test
    void shouldRejectWhatDoesNotFitTheType() {
        assertThatIOException().isThrownBy(() -> read("", UNMARKED, int.class));
        assertThatIOException().isThrownBy(() -> read("{\"to\":\"ada\"} x", UNMARKED, Mail.class));
        assertThatIOException().isThrownBy(() -> read("{\"to\":\"ada\"}", UNMARKED, String.class));
        assertThatIOException().isThrownBy(() -> read("[".repeat(500_000), UNMARKED, Object.class));
    }

    @Test
    void shouldReadOtherEncodingsOnlyAsBytes() throws IOException {
        ByteBuffer payload = ByteBuffer.wrap(new byte[] {-1, 0}).asReadOnlyBuffer();

        assertThat(json.readPayload(payload, UNMARKED, byte[].class)).isEqualTo(new byte[] {-1, 0});
        assertThat(json.readPayload(payload, UNMARKED, Object.class)).isEqualTo(new byte[] {-1, 0});
        assertThatIOException().isThrownBy(() -> json.readPayload(payload, UNMARKED, String.class));
        assertThatIOException().isThrownBy(() -> json.readPayload(payload, JSON, Object.class));
    }

    @Test
    void shouldIgnoreSettingsThatWouldChangeAPayloadAndStillReadWhatTheyWrote() throws IOException {
        JobJson configured = json(
                com.fasterxml.jackson.databind.json.JsonMapper.builder()
                        .enable(
                                SerializationFeature.INDENT_OUTPUT,
                                SerializationFeature.WRAP_ROOT_VALUE,
                                SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
                        .enable(DeserializationFeature.UNWRAP_ROOT_VALUE)
                        .enable(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS)
                        .disable(JsonWriteFeature.QUOTE_FIELD_NAMES)
                        .defaultPropertyInclusion(JsonInclude.Value.construct(NON_EMPTY, NON_EMPTY))
                        .build(),
                JsonMapper.builder()
                        .enable(
                                tools.jackson.databind.SerializationFeature.INDENT_OUTPUT,
                                tools.jackson.databind.SerializationFeature.WRAP_ROOT_VALUE,
                                tools.jackson.databind.SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
                        .enable(tools.jackson.databind.DeserializationFeature.UNWRAP_ROOT_VALUE)
                        .enable(tools.jackson.core.json.JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS)
                        .disable(tools.jackson.core.json.JsonWriteFeature.QUOTE_PROPERTY_NAMES)
                        .changeDefaultPropertyInclusion(all -> JsonInclude.Value.construct(NON_EMPTY, NON_EMPTY)));
        Parcel parcel = new Parcel("", List.of(), List.of(1), Collections.singletonMap("gift", null));

        String sent = written(configured, parcel);

        assertThat(sent).isEqualTo("{\"note\":\"\",\"items\":[],\"sizes\":[1],\"extras\":{\"gift\":null}}");
        assertThat(configured.read(sent, JSON, Parcel.class)).isEqualTo(parcel);
        assertThat(configured.read("{\"Mail\":{\"to\":\"ada\"}}", UNMARKED, Mail.class))
                .isEqualTo(new Mail("ada"));
    }

    @Test
    void shouldKeepADateThatTheMappersFormatWouldRound() throws IOException {
        Date sent = Date.from(Instant.parse("2027-01-02T03:04:05.678Z"));
        JobJson rounding = withDateFormat("yyyy-MM-dd");
        JobJson exact = withDateFormat("dd.MM.yyyy HH:mm:ss.SSS Z");

        assertThat(rounding.read(written(rounding, sent), JSON, Date.class)).isEqualTo(sent);
        assertThat(written(exact, sent)).contains(".01.2027 ");
    }

    private JobJson withDateFormat(String pattern) {
        return json(
                new ObjectMapper().setDateFormat(new SimpleDateFormat(pattern, Locale.ROOT)),
                JsonMapper.builder().defaultDateFormat(new SimpleDateFormat(pattern, Locale.ROOT)));
    }

    @Test
    void shouldStopWritingAResultAtTheLimit() throws IOException {
        assertThat(json.writeResult("é".repeat(32_767))).isPresent();
        assertThat(json.writeResult("é".repeat(32_767) + "x")).isEmpty();
        assertThat(json.writeResult(Stream.generate(() -> new Mail("ada")).iterator()))
                .isEmpty();
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    interface Pet {}

    @JsonTypeName("cat")
    record Cat(String name) implements Pet {}

    static final class Counted<T> extends ArrayList<T> {
        private static final long serialVersionUID = 1L;

        @JsonValue
        int count() {
            return size();
        }
    }

    static Stream<Arguments> containers() {
        Pet tom = new Cat("tom");
        return Stream.of(
                arguments(tom, "CAT"),
                arguments(Arrays.asList(tom, null, 1), "[CAT,null,1]"),
                arguments(Set.of(tom), "[CAT]"),
                arguments(Optional.of(tom), "CAT"),
                arguments(Map.of(7, List.of(Optional.of(tom))), "{\"7\":[CAT]}"),
                arguments(Map.of(7, tom).values(), "[CAT]"),
                arguments(new Pet[] {tom}, "[CAT]"),
                arguments(new Object[] {List.of(tom)}, "[[CAT]]"),
                arguments(new List<?>[] {List.of(tom)}, "[[CAT]]"),
                arguments(List.of(new Counted<>()), "[0]"));
    }

    @ParameterizedTest
    @MethodSource("containers")
    void shouldKeepTypeIdsInContainers(Object value, String shape) throws IOException {
        String expected = shape.replace("CAT", "{\"kind\":\"cat\",\"name\":\"tom\"}");

        assertThat(written(json, value)).isEqualTo(expected);
        assertThat(json.writeResult(value)).contains(expected);
    }

    @Test
    void shouldKeepDefaultTypingAndAlsoReadJsonWithoutIt() throws IOException {
        ObjectMapper two = new ObjectMapper();
        two.activateDefaultTyping(two.getPolymorphicTypeValidator(), ObjectMapper.DefaultTyping.NON_FINAL);
        JobJson typing = json(
                two,
                JsonMapper.builder()
                        .activateDefaultTyping(
                                BasicPolymorphicTypeValidator.builder()
                                        .allowIfSubType("java.util.")
                                        .build(),
                                DefaultTyping.NON_FINAL));
        String sent = written(typing, new ArrayList<>(List.of(1)));

        assertThat(sent).isEqualTo("[\"java.util.ArrayList\",[1]]");
        assertThat(typing.read(sent, JSON, Object.class)).isEqualTo(List.of(1));
        assertThat(typing.read("{\"a\":[1]}", JSON, Map.class)).isEqualTo(Map.of("a", List.of(1)));
    }
}
