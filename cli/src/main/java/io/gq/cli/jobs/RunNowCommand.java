package io.gq.cli.jobs;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Terminal;
import picocli.CommandLine.Command;

/** {@code gq jobs run-now}. */
@Command(
        name = "run-now",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "End the delay, retry backoff or sleep of jobs.",
            "It also ends the wait of a debounced job. A job that waits for a signal, its children or a batch is skipped.",
            "With a filter or --all, it counts the matching jobs first, and asks for confirmation on a terminal."
        })
@CommandHelp(
        examples = {
            "gq jobs run-now mail-1",
            "gq jobs run-now invoice-7 --key customer-42",
            "gq jobs run-now --type invoice --dry-run"
        })
final class RunNowCommand extends ChangeJobsCommand {

    RunNowCommand(Terminal terminal) {
        super(terminal, JobAction.RUN_NOW, new Words("release", "released", "not_scheduled", "not scheduled"));
    }
}
