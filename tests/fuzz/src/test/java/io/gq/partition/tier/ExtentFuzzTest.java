package io.gq.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.fuzz.Bounded;
import io.gq.fuzz.Input;
import java.util.List;
import java.util.Map;

/** The footers of objects in the store. */
public final class ExtentFuzzTest {

    public static Map<String, byte[]> seeds() {
        ExtentFooter footer = new ExtentFooter(
                List.of(new ExtentFooter.Chunk(0, 61, 5, 15, 7, 8), new ExtentFooter.Chunk(61, 70, 15, 16, 9, 10)));
        return Map.of("footer/two-chunks", Input.array(footer.encode()));
    }

    @FuzzTest
    void footer(byte[] data) throws Exception {
        Bounded.check((1 << 20) + 16L * data.length, () -> {
            try {
                assertThat(Input.array(ExtentFooter.decode(data).encode())).isEqualTo(data);
            } catch (IllegalArgumentException expected) {
                assertThat(expected.getMessage()).containsAnyOf("footer", "format version");
            }
        });
    }
}
