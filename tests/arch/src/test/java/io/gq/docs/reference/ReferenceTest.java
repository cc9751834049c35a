package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if a page in {@code docs/reference} is stale. With {@code -Dgq.reference.write=true}, rewrites the pages. */
@Tag("slow")
class ReferenceTest {

    @Test
    void shouldDocumentEveryCommand() throws IOException {
        check("cli.md", CliReference.render());
    }

    @Test
    void shouldDocumentEverySetting() throws IOException {
        check("configuration.md", ConfigurationReference.render());
    }

    @Test
    void shouldDocumentEveryMetric(@TempDir Path home) throws Exception {
        check("metrics.md", MetricsReference.render(MetricsSample.shared(home)));
    }

    private static void check(String name, String generated) throws IOException {
        Path page = Words.ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.getBoolean("gq.reference.write")) {
            Files.createDirectories(page.getParent());
            Files.writeString(page, generated);
        }
        assertThat(page)
                .as("docs/reference/%s is stale; run tools/generate-reference.sh", name)
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(generated);
    }
}
