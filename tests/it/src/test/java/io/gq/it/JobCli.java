package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the command-line tools against one job queue. */
record JobCli(ClusterFixture cluster, Path folder, String queue) {

    /** Runs {@code gq jobs} with the space-separated words of a command, followed by further arguments. */
    Tool.Run jobs(String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(("jobs " + command).split(" ")));
        arguments.addAll(List.of(more));
        arguments.addAll(List.of("--queue", queue));
        return new AdminTool(cluster).gq(arguments.toArray(String[]::new));
    }

    /** Returns the output and messages of a {@code gq jobs} command that must succeed. */
    String ok(String command, String... more) {
        return succeeded(jobs(command, more));
    }

    /** Returns the output and messages of a {@code gq-admin} command that must succeed. */
    String admin(String command) {
        return succeeded(new AdminTool(cluster).run(command.split(" ")));
    }

    /** Writes a file in which single quotes stand for double quotes, and returns its path. */
    String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "input", ""), text.replace('\'', '"'))
                .toString();
    }

    Tool.Run enqueue(String jobs, String options) throws IOException {
        return jobs(("enqueue " + options).strip(), "--file", file(jobs));
    }

    String enqueued(String jobs, String options) throws IOException {
        return succeeded(enqueue(jobs, options));
    }

    /** Returns the JSON job counts without quotes. */
    String counts() {
        return ok("status -o json").replace("\"", "");
    }

    private static String succeeded(Tool.Run run) {
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }
}
