package io.gq.cli.definitions;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ProgressLine;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.definitions.Change;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.Plan;
import io.gq.core.definitions.Planner;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code gq-admin apply}. */
@Command(
        name = "apply",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Make the cluster match a file of definitions.",
            "Creates and changes the topics, queues, exchanges, bindings, routes, named schedules and ACLs in the file, which has the format of gq-admin export. An omitted setting returns to its default.",
            "Deletions, and changes that destroy data, need a confirmation on a terminal, and otherwise --yes. After a failure, run the command again to finish."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {
            "gq-admin apply --file definitions.yaml --dry-run",
            "gq-admin apply --file definitions.yaml",
            "gq-admin apply --file definitions.yaml --prune --yes"
        })
public final class ApplyCommand extends ClientCommand {

    /** Creating a topic waits for the leaders of its partitions. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The definitions as YAML or JSON, or - for standard input.")
    String file = "";

    @Option(names = "--dry-run", description = "Show the difference without changing anything.")
    boolean dryRun;

    @Option(
            names = "--prune",
            description =
                    "Also delete what the file does not list, including the records of such topics. A section that the"
                            + " file omits is left alone.")
    boolean prune;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Spec
    CommandSpec spec = CommandSpec.create();

    public ApplyCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Definitions definitions = read();
        if (prune && !dryRun && !canConfirm()) {
            throw new UsageException(
                    "Without a terminal, --prune requires --yes. Use --dry-run to see what it deletes.");
        }
        try (SdkAccess cluster = new SdkAccess(client, limit)) {
            Plan plan = Planner.plan(cluster, definitions, prune).join();
            PlanReport report = new PlanReport(plan);
            plan.warnings().forEach(warning -> common.remark(terminal, "warning: " + warning));
            if (dryRun) {
                validate(dry -> rehearse(plan, dry, limit));
                reply(report.json(), report.text());
                return ExitCodes.OK;
            }
            confirm(
                    destructive(plan),
                    () -> Planner.plan(cluster, definitions, prune).join());
            Plan.Outcome outcome = apply(plan, cluster, new ProgressLine(terminal, !common.json()));
            reply(report.json(outcome), report.text(outcome));
            BrokerException error = outcome.error();
            if (error != null) {
                throw plan.explain(outcome, error);
            }
            return ExitCodes.OK;
        }
    }

    static void rehearse(Plan plan, GqClient dry, Duration limit) {
        try (SdkAccess cluster = new SdkAccess(dry, limit, true)) {
            Plan.Outcome outcome = plan.apply(cluster, change -> {}).join();
            BrokerException error = outcome.error();
            if (error != null) {
                String step = outcome.failed().stream()
                        .findFirst()
                        .map(Change::toString)
                        .orElse("apply the plan");
                throw new BrokerException(error.code(), "Cannot " + step + ": " + error.getMessage(), error);
            }
        }
    }

    private Definitions read() {
        try {
            if (file.equals("-")) {
                return YamlInput.read(terminal.in(), "standard input");
            }
            if (Files.isDirectory(Path.of(file))) {
                throw new UsageException("--file: " + file + " is a directory.");
            }
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                return YamlInput.read(in, file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean canConfirm() {
        return terminal.answering() || spec.commandLine().getParseResult().matchedOptionValue("--yes", false);
    }

    private static List<Change> destructive(Plan plan) {
        return plan.changes().stream().filter(Change::destructive).toList();
    }

    private void confirm(List<Change> destructive, Supplier<Plan> planAgain) {
        if (destructive.isEmpty()) {
            return;
        }
        String list = "These changes delete definitions or data:\n" + PlanReport.lines(destructive);
        if (!canConfirm()) {
            throw new UsageException(list + "Nothing was changed. Add --yes to apply them without a terminal.");
        }
        if (confirmation.asks(terminal)) {
            destructive.forEach(this::pin);
            // The first plan may describe a predecessor of a pinned object.
            if (!Set.copyOf(destructive(planAgain.get())).equals(Set.copyOf(destructive))) {
                throw new BrokerException(
                        ErrorCode.CONFLICT,
                        "The cluster changed while the plan was being made. Nothing was applied. Run the command again.");
            }
        }
        confirmation.require(terminal, list + "They cannot be undone.");
    }

    private void pin(Change change) {
        switch (change.kind()) {
            case TOPIC -> pins().topic(change.name());
            case QUEUE -> pins().queue(change.name());
            case ROUTE -> pins().route(change.name());
            case SCHEDULE -> {
                String[] names = change.name().split("/", 2);
                pins().schedule(names[0], names[1]);
            }
            case ACL, EXCHANGE, BINDING -> {} // they have no ids
        }
    }

    /** Closes the progress line. */
    static Plan.Outcome apply(Plan plan, SdkAccess cluster, ProgressLine progress) {
        AtomicInteger applied = new AtomicInteger();
        try (progress) {
            return plan.apply(cluster, change -> {
                        int count = applied.incrementAndGet();
                        progress.show(() ->
                                "applied " + count + " of " + plan.changes().size() + " changes");
                    })
                    .join();
        }
    }
}
