package io.gq.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's Java snippets compile against the SDK. */
@Tag("slow")
class JavaSnippetsTest {

    private static final Pattern SNIPPET = Pattern.compile("(?ms)^```java$(.*?)^```");

    /** What a snippet may use without declaring it. */
    private static final String CONTEXT = """
            import io.gq.client.*;
            import io.gq.client.admin.*;
            import io.gq.client.consumer.*;
            import io.gq.client.half.*;
            import io.gq.client.jobs.*;
            import io.gq.client.producer.*;
            import io.gq.client.queue.*;
            import io.gq.client.schedule.*;
            import io.gq.client.transaction.*;
            import io.gq.core.QueueRange;
            import io.gq.core.Rate;
            import io.gq.core.record.Compression;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.*;

            abstract class Snippets {
                GqClient client;
                Producer producer;
                JobQueue jobs;
                boolean running;

                abstract void process(ConsumedRecord record);
                abstract void bill(String order);
                abstract Decision lookUpOutcome(String id);
                abstract void bookAndCommit(String id);
                abstract String send(String mail);
                abstract String charge(String order);
                abstract String refund(String payment);

                void run() throws Exception {
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/develop/java-sdk.md",
                "docs/develop/groups.md",
                "docs/develop/transactions.md",
                "docs/develop/queues.md",
                "docs/develop/jobs.md",
                "docs/develop/delays.md",
                "docs/develop/half-messages.md",
                "docs/develop/job-batches.md",
                "docs/develop/workflows.md",
                "docs/develop/routing.md",
                "docs/operate/deployment.md",
                "docs/security/access.md",
                "docs/security/tls.md"
            })
    void shouldCompile(String page, @TempDir Path directory) throws IOException {
        List<String> blocks = SNIPPET.matcher(Words.read(page))
                .results()
                .map(match -> "{" + match.group(1) + "}")
                .toList();
        Path source = Files.writeString(directory.resolve("Snippets.java"), CONTEXT + String.join("\n", blocks) + "}}");
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();

        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-encoding", "UTF-8", "-cp", classPath, source.toString());

        assertThat(blocks).isNotEmpty();
        assertThat(status).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();
    }
}
