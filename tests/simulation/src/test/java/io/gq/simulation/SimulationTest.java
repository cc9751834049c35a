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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimulationTest {

    private static final int SEEDS = 10;
    private static final int RAFT_SEEDS = 30;

    /** With slow clients, which the check named simulation has, a seed takes several times as long. */
    private static final String FAST = "--clients=fast";

    private static final int FIRST = 3;

    @TempDir
    Path directory;

    /** The digest covers the time of every gRPC and Raft message, its bytes (except for settings), log lines and the clients' operations. */
    @Test
    @Tag("simulation")
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // it yields the processors to the tests beside it
    @Tag("slow")
    void shouldPassTheFixedSeedsAndRepeatTheLastInAnotherJvmWithATrace() throws Exception {
        int seeds = Seeds.scaled(SEEDS);
        int lastSeed = FIRST + seeds - 1;
        Simulator simulator = new Simulator(directory);

        List<String> all = histories(simulator.run("--seeds", FIRST + "-" + lastSeed, FAST));
        List<String> last = histories(simulator.run("--seed", String.valueOf(lastSeed), FAST, "--trace"));

        assertThat(all).hasSize(seeds).doesNotHaveDuplicates();
        assertThat(last).containsExactly(all.get(seeds - 1));
    }

    @Test
    @Tag("simulation")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @Tag("slow")
    void shouldPassTheRaftTestAndRepeatItsLastSeedInAnotherJvmWithATrace() throws Exception {
        int seeds = Seeds.scaled(RAFT_SEEDS);
        Simulator simulator = new Simulator(directory);

        List<String> all = histories(simulator.run("--raft", "--seeds", "1-" + seeds));
        List<String> last = histories(simulator.run("--raft", "--seed", String.valueOf(seeds), "--trace"));

        assertThat(all).hasSize(seeds).doesNotHaveDuplicates();
        assertThat(last).containsExactly(all.get(seeds - 1));
    }

    /** The long test that plants them runs rarely, and would notice late that a line has changed. */
    @Test
    void shouldFindTheLineOfEveryPlantedFault() throws Exception {
        for (PlantedFault fault : PlantedFault.values()) {
            assertThat(fault.mutation().mutatedSource()).isNotEmpty();
        }
        for (PlantedRaftFault fault : PlantedRaftFault.values()) {
            assertThat(fault.mutation().mutatedSource()).isNotEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--only | producer | --only: producer (expected: one of [produce,",
                "--only | , | needs at least one name",
                "--minutes | 0 | (expected: > 0)",
                "--raft | --faults=bit-rot | cannot be combined with the fault bit-rot"
            })
    @Tag("slow")
    void shouldRejectOptionsWithWhichNothingWouldBeTested(String option, String value, String message)
            throws Exception {
        Simulator.Result result = new Simulator(directory).run("--seed", "1", option, value);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains(message);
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
