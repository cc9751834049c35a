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

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(PlantedFault.class)
    void shouldFindTheFaultInTheBroker(PlantedFault fault) throws Exception {
        fault.mutation().plant(directory);

        Simulator.Result result = new Simulator(directory)
                .run(
                        "--seeds=1-40",
                        "--fail-fast",
                        "--clients=fast",
                        "--only=" + fault.workloads,
                        "--faults=" + fault.faults);

        assertFound(fault, result, fault.symptom);
    }

    @ParameterizedTest
    @EnumSource(PlantedRaftFault.class)
    void shouldFindTheFaultInRaft(PlantedRaftFault fault) throws Exception {
        fault.mutation().plant(directory);

        Simulator.Result result = new Simulator(directory).run("--raft", "--seeds=1-300", "--fail-fast");

        assertFound(fault, result, fault.symptom);
    }

    private static void assertFound(Enum<?> fault, Simulator.Result result, String symptom) {
        System.out.println(fault + ": "
                + result.output().lines().reduce((first, second) -> second).orElseThrow());
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        // The trace before it may mention the symptom by chance.
        assertThat(result.output().substring(result.output().indexOf("FAILED: ")))
                .containsPattern(symptom);
    }
}
