package io.gq.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.simulation.workload.Workloads;
import io.gq.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SimulationTest {

    private static final int SEEDS = 20;

    @TempDir
    Path directory;

    @Test
    @Tag("simulation")
    void shouldPassTheFixedSeeds() throws Exception {
        int seeds = Seeds.scaled(SEEDS);

        Simulator.Result result = new Simulator(directory).run("--seeds", "1-" + seeds);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).contains(seeds + " seeds, 0 failed");
    }

    /** The digest covers the time and bytes of every message, the brokers' log lines and the clients' operations. */
    @Test
    @Tag("node")
    void shouldRepeatAHistoryInAnotherJvmAfterOtherSeedsAndWithATrace() throws Exception {
        String every = String.join(",", Workloads.all().keySet());
        Simulator simulator = new Simulator(directory);

        List<String> second = histories(simulator.run("--seeds", "2,1", "--only", every));
        List<String> alone = histories(simulator.run("--seed", "1", "--only", every, "--trace"));

        assertThat(second).hasSize(2).doesNotHaveDuplicates();
        assertThat(alone).containsExactly(second.get(1));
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
