package io.gq.arch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The packages of the SDK and of the CLI, including their root packages, depend on each other in one direction. */
@Tag("slow")
class ClientCyclesTest {

    /** The released interceptor names the records of the packages that call it. */
    private static final ArchRule NO_CYCLE = slices().assignedFrom(new Folders())
            .should()
            .beFreeOfCycles()
            .ignoreDependency(
                    Code.oneOf(Set.of("io.gq.client.RecordInterceptor")),
                    Code.oneOf(Set.of(
                            "io.gq.client.consumer.ConsumedRecord",
                            "io.gq.client.producer.ProducerRecord",
                            "io.gq.client.producer.RecordMetadata")));

    /**
     * A module's root package, and each package below it with its subpackages. {@code GqClient} counts separately: it creates the
     * other parts of the SDK, but was released in one package with the exception and settings that they use.
     */
    private static final class Folders implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (Code.oneOf(Set.of("io.gq.client.GqClient")).test(type)) {
                return SliceIdentifier.of("GqClient");
            }
            return SliceIdentifier.of(type.getPackageName().replaceFirst("^(io\\.gq\\.\\w+\\.\\w+)\\..*", "$1"));
        }

        @Override
        public String getDescription() {
            return "the folders of a module";
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.gq.client..", "io.gq.cli.."})
    void shouldHaveNoCycleBetweenFolders(String module) {
        NO_CYCLE.check(Code.MAIN.that(resideInAPackage(module)));
    }

    @Test
    void shouldHaveNoCycleWithinAFolderOfTheCli() {
        slices().matching("io.gq.(**)")
                .should()
                .beFreeOfCycles()
                .check(Code.MAIN.that(resideInAPackage("io.gq.cli..")));
    }

    /** @param chain classes, each of which has a field of the next one's type */
    @ParameterizedTest
    @CsvSource({
        "cli.backup.A cli.restore.B cli.backup.format.C, true",
        "cli.Gq cli.topic.A cli.Main, true",
        "cli.backup.A cli.restore.B cli.store.format.C, false",
        "client.admin.A client.internal.B client.admin.C, true",
        "client.GqException client.internal.A client.ClientConfig, true",
        "client.queue.A client.GqClient client.queue.B, true",
        "client.GqClient client.queue.A client.GqException, false",
        "client.producer.A client.RecordInterceptor client.producer.Producer, true",
        "client.producer.A client.RecordInterceptor client.producer.ProducerRecord, false"
    })
    void shouldDetectDeliberateViolation(String chain, boolean cycle, @TempDir Path folder) throws IOException {
        assertThat(NO_CYCLE.evaluate(compile(List.of(chain.split(" ")), folder)).hasViolation())
                .isEqualTo(cycle);
    }

    private static JavaClasses compile(List<String> chain, Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-cp", folder.toString()));
        for (int i = 0; i < chain.size(); i++) {
            int dot = chain.get(i).lastIndexOf('.');
            String name = chain.get(i).substring(dot + 1);
            String field = i + 1 < chain.size() ? "io.gq." + chain.get(i + 1) + " next;" : "";
            String source = "package io.gq.%s; public class %s { %s }"
                    .formatted(chain.get(i).substring(0, dot), name, field);
            arguments.add(
                    Files.writeString(folder.resolve(name + ".java"), source).toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return new ClassFileImporter().importPath(folder);
    }
}
