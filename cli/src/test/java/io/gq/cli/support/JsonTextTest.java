package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    @Test
    void shouldWriteFieldsInTheSameOrderInEveryRun() {
        Map<String, Object> ordered = new LinkedHashMap<>();
        ordered.put("z", Map.of("one", 1, "two", 2, "three", 3, "four", 4, "five", 5));
        ordered.put("a", true);

        assertThat(JsonText.of(ordered))
                .isEqualTo("{\"z\":{\"five\":5,\"four\":4,\"one\":1,\"three\":3,\"two\":2},\"a\":true}");
    }

    @Test
    void shouldKeepTheOrderAndTheNullsOfAnObject() {
        assertThat(JsonText.of(JsonObject.of("z", null).with("a", JsonObject.of("b", 1))))
                .isEqualTo("{\"z\":null,\"a\":{\"b\":1}}");
    }
}
