package io.gq.arch;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.gq.docs.ProjectFiles;
import io.gq.docs.Words;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Arrows between modules, and between the packages of a module, point down and never sideways. */
@Tag("slow")
class ModuleArrowsTest {

    private static final Map<String, List<String>> MAY_KNOW = Map.ofEntries(
            Map.entry("core", List.of()),
            Map.entry("gateway", List.of("core")),
            Map.entry("console", List.of("core", "gateway")),
            Map.entry("store", List.of("core")),
            Map.entry("objects", List.of("core")),
            Map.entry("partition", List.of("core")),
            Map.entry("kafka", List.of("core")),
            Map.entry("amqp", List.of("core")),
            Map.entry("raft", List.of("core")),
            Map.entry("controller", List.of("core", "proto")),
            Map.entry("coordinator", List.of("core", "proto")),
            Map.entry(
                    "broker",
                    List.of(
                            "core",
                            "proto",
                            "gateway",
                            "console",
                            "store",
                            "objects",
                            "partition",
                            "raft",
                            "controller",
                            "coordinator",
                            "kafka",
                            "amqp")),
            Map.entry("client", List.of("core", "proto")),
            Map.entry("cli", List.of("core", "client", "objects")),
            Map.entry("bench", List.of("core", "client", "cli", "testing")));

    /** The packages of the broker, from the ground up. The composition of the node, which stands on all of them, has none. */
    private static final List<List<String>> BROKER_FLOORS = List.of(
            List.of("config", "security", "wire"),
            List.of("data", "metadata", "scrub", "tls", "audit"),
            List.of("peer"),
            List.of("host"),
            List.of("repair"),
            List.of("service", "verify"),
            List.of("grpc", "letters", "limits"),
            List.of("metrics"),
            List.of("node"),
            List.of("half", "loads", "moves", "queues", "routes", "schedules", "tiering"),
            List.of("amqp", "groups"),
            List.of("admin", "backup", "scaling", "transactions"));

    private static final Pattern BEYOND_THE_SDK =
            Pattern.compile("import (static )?io\\.gq\\.((?!(core|client|opentelemetry|spring)\\.)|.*\\.internal\\.)");

    static Stream<String> modules() {
        return MAY_KNOW.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("modules")
    void shouldKnowOnlyModulesBelow(String module) {
        String[] allowed = Stream.concat(Stream.of(module), MAY_KNOW.get(module).stream())
                .map(name -> "io.gq." + name + "..")
                .toArray(String[]::new);

        noClasses()
                .that()
                .resideInAnyPackage(packagesOf(module))
                .should()
                .dependOnClassesThat(resideInAPackage("io.gq..").and(not(resideInAnyPackage(allowed))))
                .because("arrows point down: " + module + " may know " + MAY_KNOW.get(module))
                .check(Code.MAIN);
    }

    private static String[] packagesOf(String module) {
        String own = "io.gq." + module + "..";
        return module.equals("raft") ? new String[] {own, Code.RATIS_PACKAGE + ".."} : new String[] {own};
    }

    @Test
    void shouldHaveArrowsForEveryModule() {
        List<String> found = Code.MAIN.stream()
                .filter(type -> !type.getPackageName().startsWith(Code.RATIS_PACKAGE))
                .map(type -> type.getPackageName().split("\\."))
                .filter(parts -> parts.length > 2)
                .map(parts -> parts[2])
                .distinct()
                .sorted()
                .toList();

        assertThat(found)
                .as("modules with classes")
                .containsExactlyElementsOf(modules().toList());
    }

    /** By their sources: these modules need the packaged SDK and broker, which {@code mvn test} does not build. */
    @ParameterizedTest
    @ValueSource(strings = {"opentelemetry", "spring-boot"})
    void shouldKnowOnlyThePublicSdkInIntegrations(String module) {
        Path sources = Words.ROOT.resolve("integrations/" + module + "/src/main/java");

        assertThat(ProjectFiles.all())
                .filteredOn(file -> file.startsWith(sources))
                .isNotEmpty()
                .allSatisfy(file ->
                        assertThat(Files.readString(file)).as("%s", file).doesNotContainPattern(BEYOND_THE_SDK));
    }

    @Test
    void shouldHaveNoLoopInTheBroker() {
        slices().matching("io.gq.broker.(*)..").should().beFreeOfCycles().check(Code.MAIN);
    }

    @Test
    void shouldKnowOnlyLayersBelowInPartition() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("storage")
                .definedBy("io.gq.partition.log..", "io.gq.partition.table..", "io.gq.partition.tier..")
                .layer("state")
                .definedBy("io.gq.partition.state..")
                .layer("machine")
                .definedBy("io.gq.partition.machine..")
                .layer("leader")
                .definedBy("io.gq.partition.leader..")
                .whereLayer("storage")
                .mayNotAccessAnyLayer()
                .whereLayer("state")
                .mayOnlyAccessLayers("storage")
                .whereLayer("machine")
                .mayOnlyAccessLayers("storage", "state")
                .ensureAllClassesAreContainedInArchitecture()
                .check(Code.MAIN.that(resideInAPackage("io.gq.partition..")));
    }

    @Test
    void shouldHaveNoCycleInPartition() {
        slices().matching("io.gq.(**)")
                .should()
                .beFreeOfCycles()
                .check(Code.MAIN.that(resideInAPackage("io.gq.partition..")));
    }

    /** A nested class counts as part of the class that contains it. */
    @Test
    void shouldHaveNoCycleBetweenTheClassesOfPartitionCommands() {
        SliceAssignment topLevelClasses = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().equals("io.gq.partition.machine.command")
                        ? SliceIdentifier.of(Code.outermost(type))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the classes of a partition's commands";
            }
        };
        slices().assignedFrom(topLevelClasses).should().beFreeOfCycles().check(Code.MAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"console", "gateway"})
    void shouldHaveNoCycleInAModule(String module) {
        slices().matching("io.gq.(**)")
                .should()
                .beFreeOfCycles()
                .check(Code.MAIN.that(resideInAPackage("io.gq." + module + "..")));
    }

    @Test
    void shouldHaveNoLoopInRaft() {
        slices().matching("io.gq.raft.(*)..").should().beFreeOfCycles().check(Code.MAIN);
        noClasses()
                .that()
                .resideInAPackage("io.gq.raft.*..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.gq.raft"))
                .because("its packages are what the groups stand on")
                .check(Code.MAIN);
    }

    static Stream<Integer> floors() {
        return Stream.iterate(0, floor -> floor + 1).limit(BROKER_FLOORS.size());
    }

    @ParameterizedTest
    @MethodSource("floors")
    void shouldKnowOnlyFloorsBelowInTheBroker(int floor) {
        for (String name : BROKER_FLOORS.get(floor)) {
            String[] allowed = Stream.concat(
                            Stream.of(name),
                            BROKER_FLOORS.subList(0, floor).stream().flatMap(List::stream))
                    .map(below -> "io.gq.broker." + below + "..")
                    .toArray(String[]::new);

            noClasses()
                    .that()
                    .resideInAPackage("io.gq.broker." + name + "..")
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.gq.broker..").and(not(resideInAnyPackage(allowed))))
                    .because("floors of the broker, from the ground up: " + BROKER_FLOORS)
                    .check(Code.MAIN);
        }
    }

    @Test
    void shouldHaveAFloorForEveryPackageOfTheBroker() {
        List<String> found = Code.MAIN.stream()
                .map(type -> type.getPackageName().split("\\."))
                .filter(parts -> parts.length > 3 && parts[2].equals("broker"))
                .map(parts -> parts[3])
                .distinct()
                .sorted()
                .toList();

        assertThat(found)
                .as("packages of the broker")
                .containsExactlyElementsOf(
                        BROKER_FLOORS.stream().flatMap(List::stream).sorted().toList());
    }
}
