package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.ProjectFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SourceFilesTest {

    /** Maven considers a source without a class file stale, so every build would recompile its module and all that depend on it. */
    @Test
    void shouldDeclareTheTypeThatEachFileIsNamedAfter() {
        List<Path> sources = ProjectFiles.all().stream()
                .filter(file -> file.toString().matches(".*/src/(main|test)/java/.*/\\w+\\.java"))
                .toList();

        assertThat(sources).hasSizeGreaterThan(50).allSatisfy(source -> {
            String name = source.getFileName().toString().replace(".java", "");
            assertThat(Files.readString(source))
                    .as("%s", source)
                    .containsPattern("(class|interface|enum|record) " + name + "\\b");
        });
    }
}
