package io.gq.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any change of the code changes every seed's history, so each fault must be found within a range of seeds, and not by a particular one. */
@Tag("node")
@Tag("long")
final class PlantedFaultsTest {

    @ParameterizedTest
    @EnumSource(PlantedFault.class)
    void shouldFindThePlantedFault(PlantedFault fault, @TempDir Path directory) throws Exception {
        fault.plant(directory);

        Simulator.Result result = new Simulator(directory)
                .run(
                        "--seeds",
                        "1-40",
                        "--fail-fast",
                        "--clients",
                        "fast",
                        "--only",
                        fault.workloads,
                        "--faults",
                        fault.faults);

        System.out.println(fault + ": "
                + result.output().lines().reduce((first, second) -> second).orElseThrow());
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).containsPattern(fault.symptom);
    }
}
