package io.gq.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class SimulationTest {

    private static final int SEEDS = 10;

    @TempDir
    Path directory;

    /** The digest covers the time of every gRPC message, its bytes (except for settings), log lines and the clients' operations. */
    @Test
    @Tag("simulation")
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // it yields the processors to the tests beside it
    void shouldPassTheFixedSeedsAndRepeatTheLastInAnotherJvmWithATrace() throws Exception {
        int seeds = Seeds.scaled(SEEDS);
        Simulator simulator = new Simulator(directory);

        List<String> all = histories(simulator.run("--seeds", "1-" + seeds));
        List<String> last = histories(simulator.run("--seed", String.valueOf(seeds), "--trace"));

        assertThat(all).hasSize(seeds).doesNotHaveDuplicates();
        assertThat(last).containsExactly(all.get(seeds - 1));
    }

    @Test
    void shouldNameAnUnknownWorkload() throws Exception {
        Simulator.Result result = new Simulator(directory).run("--seed", "1", "--only", "producer");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("--only: producer (expected: one of [produce, ");
    }

    private static List<String> histories(Simulator.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Pattern.compile("(?m)^seed \\d+ passed at .* history (\\w+):")
                .matcher(result.output())
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
