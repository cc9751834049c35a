package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.support.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TrainingTest {

    /** Otherwise no class archive is created, and nothing reports it. */
    @Test
    void shouldCompleteEveryCommandWithoutACluster() throws IOException {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();

        int exitCode = Training.run(new PrintStream(messages, true, StandardCharsets.UTF_8));

        assertThat(exitCode).as(messages.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCodes.OK);
    }
}
