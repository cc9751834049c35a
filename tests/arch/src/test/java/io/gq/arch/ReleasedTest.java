package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.topic.TopicSetting;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs, scripts and files written against a released version keep working. What they may use stands in {@code released/*.txt}:
 * nothing on these lists may go. With {@code -Dgq.released.add=true} this test adds what is new, for the reviewer to see.
 */
@Tag("slow")
class ReleasedTest {

    private static final Path LISTS = Code.ROOT.resolve("tests/arch/src/test/resources/released");

    @Test
    void shouldKeepPublicMembersOfTheSdk() throws IOException {
        assertKept("sdk", SdkSurface.list());
    }

    @Test
    void shouldKeepMessagesAndCallsOfTheProtocol() throws IOException {
        assertKept("protocol", ProtocolSurface.list());
    }

    @Test
    void shouldKeepCommandsAndTheirOptions() throws IOException {
        assertKept("commands", CommandSurface.list());
    }

    @Test
    void shouldKeepRoutesAndFieldsOfTheRestApi() throws IOException {
        assertKept("rest", RestSurface.list());
    }

    @Test
    void shouldKeepMetrics() throws IOException {
        assertKept("metrics", MetricSurface.list());
    }

    @Test
    void shouldKeepValuesOfTheChart() throws IOException {
        assertKept("chart", ChartSurface.list());
    }

    static Stream<Arguments> removals() throws IOException {
        return Stream.of(
                Arguments.of("sdk", "io.gq.core.record.RecordBatches.validBytes(", SdkSurface.list()),
                Arguments.of("chart", "external.kafka.nodePortBase", ChartSurface.list()),
                Arguments.of("chart", "image.pullPolicy = \"Never\"", ChartSurface.list()),
                Arguments.of("protocol", "gq.v1.CreateQueueRequest.name ", ProtocolSurface.list()),
                Arguments.of("commands", "gq jobs dead", CommandSurface.list()), // "gq dead" has the same options
                Arguments.of("rest", "GET /topics/{topic} ", RestSurface.list()),
                Arguments.of("rest", "response Topic.name ", RestSurface.list()),
                Arguments.of("metrics", "gq_produce_bytes_total", MetricSurface.list()));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("removals")
    void shouldDetectDeliberateRemoval(String list, String removed, NavigableSet<String> present) {
        assertThat(present.removeIf(line -> line.startsWith(removed))).isTrue();

        assertThatThrownBy(() -> assertKept(list, present)).hasMessageContainingAll("released, but removed", removed);
    }

    @Test
    void shouldKeepSettings() throws IOException {
        NavigableSet<String> settings = new TreeSet<>();
        Deque<String> path = new ArrayDeque<>();
        for (String line : Files.readAllLines(Code.ROOT.resolve("configs/broker.yaml"))) {
            String key = line.replaceFirst("^ *(?:- )?", "").replaceFirst(":.*", "");
            if (line.isBlank() || line.stripLeading().startsWith("#")) {
                continue;
            }
            int depth = line.replaceFirst("- ", "  ").replaceFirst("\\S.*", "").length() / 2;
            while (path.size() > depth) {
                path.removeLast();
            }
            path.addLast(key);
            settings.add(String.join(".", path));
        }
        Arrays.stream(TopicSetting.values())
                .map(setting -> "topic setting " + setting.key())
                .forEach(settings::add);
        Arrays.stream(ErrorCode.values())
                .map(code -> "error " + code.label() + " " + code.name() + " " + code.kind())
                .forEach(settings::add);
        assertKept("settings", settings);
    }

    private static void assertKept(String list, NavigableSet<String> present) throws IOException {
        Path file = LISTS.resolve(list + ".txt");
        NavigableSet<String> released = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());

        assertThat(without(released, present))
                .as("released, but removed: this breaks users' programs, scripts or files")
                .isEmpty();
        if (Boolean.getBoolean("gq.released.add")) {
            Files.write(file, present);
            return;
        }
        assertThat(without(present, released))
                .as("new, and not in %s (run this test with -Dgq.released.add=true)", file.getFileName())
                .isEmpty();
    }

    private static NavigableSet<String> without(NavigableSet<String> all, NavigableSet<String> known) {
        NavigableSet<String> rest = new TreeSet<>(all);
        rest.removeAll(known);
        return rest;
    }
}
