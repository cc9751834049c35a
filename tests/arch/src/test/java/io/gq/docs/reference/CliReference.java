package io.gq.docs.reference;

import io.gq.bench.load.GqBench;
import io.gq.broker.Main;
import io.gq.cli.cluster.BenchCommand;
import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.HelpPage;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Values;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ScopeType;

/** Renders {@code cli.md} from the same command trees as {@code --help}. */
final class CliReference {

    private static final List<String> OPTIONS_HEADER = List.of("Argument or option", "Description");

    private CliReference() {}

    static String render() {
        List<HelpPage> programs = Programs.roots().stream()
                .map(root -> new HelpPage(root.getCommandSpec()))
                .toList();
        Markdown out = new Markdown("Command-line reference").block("""
                [`gq`](#gq) produces and consumes records and runs jobs, [`gq-admin`](#gq-admin) manages the cluster,
                [`gq bench`](#gq-bench) measures it, and [`gq-broker`](#gq-broker) runs a broker.
                """);
        HelpPage gq = programs.get(0);
        out.heading(2, "Common options")
                .block("""
                        Every command that connects to a cluster accepts these options. Data goes to standard output and
                        messages go to standard error.
                        """)
                .table(
                        OPTIONS_HEADER,
                        Stream.concat(gq.connectionOptions().stream(), gq.options().stream())
                                .map(CliReference::row)
                                .toList())
                .block(ExitCodes.HELP);
        programs.stream()
                .flatMap(Programs::pages)
                .filter(page -> !(page.spec().userObject() instanceof BenchCommand)) // documented as its own program
                .forEach(page -> command(out, page, page.examples()));
        CommandSpec broker = new CommandLine(Main.class).getCommandSpec();
        broker.removeSubcommand("dev"); // documented as gq dev
        command(
                out,
                new HelpPage(broker),
                Stream.of(broker.usageMessage().footer()).map(String::strip).toList());
        return out.toString();
    }

    private static void command(Markdown out, HelpPage page, List<String> examples) {
        CommandSpec spec = page.spec();
        out.heading(spec.parent() == null ? 2 : 3, spec.qualifiedName())
                .block(text(spec.usageMessage().description()).formatted())
                .fenced("text", List.of(page.synopsis()));
        Map<Subject, List<HelpPage>> subcommands = page.subcommands();
        subcommands.forEach((subject, commands) -> out.table(
                List.of(subcommands.size() == 1 ? "Command" : subject.heading(), "Description"),
                commands.stream().map(CliReference::link).toList()));
        Stream<OptionSpec> own = page.options().stream().filter(CliReference::isOwn);
        if (spec.userObject() instanceof GqBench) {
            out.block("Every benchmark accepts these options.");
            own = sharedBenchOptions(spec).stream();
        } else if (spec.root().userObject() instanceof GqBench) {
            List<String> shared = sharedBenchOptions(spec.root()).stream()
                    .map(OptionSpec::longestName)
                    .toList();
            own = own.filter(option -> !shared.contains(option.longestName()));
        }
        out.table(
                OPTIONS_HEADER,
                Stream.concat(spec.positionalParameters().stream(), own)
                        .map(CliReference::row)
                        .toList());
        if (spec.userObject() instanceof ClusterCommand command) {
            out.block("The default `--timeout` is " + Values.text(command.timeoutDefault()) + ".");
        }
        out.fenced("sh", examples);
    }

    private static List<OptionSpec> sharedBenchOptions(CommandSpec bench) {
        return bench.subcommands().get("produce").getCommandSpec().options().stream()
                .filter(CliReference::isOwn)
                .filter(option -> bench.subcommands().values().stream()
                        .map(CommandLine::getCommandSpec)
                        .allMatch(command -> command.helpCommand() || command.findOption(option.longestName()) != null))
                .toList();
    }

    private static boolean isOwn(OptionSpec option) {
        return option.scopeType() == ScopeType.LOCAL && !option.usageHelp() && !option.versionHelp();
    }

    private static List<String> link(HelpPage page) {
        String name = page.spec().qualifiedName();
        return List.of("[" + Markdown.code(name) + "](#" + name.replace(' ', '-') + ")", text(page.summary()));
    }

    private static List<String> row(ArgSpec argument) {
        String name = argument.paramLabel();
        if (argument instanceof OptionSpec option) {
            name = Stream.of(option.names())
                    .map(alias -> alias.equals(option.longestName()) ? HelpPage.usage(option) : alias)
                    .collect(Collectors.joining(", "));
        }
        return List.of(Markdown.code(name), text(argument.description()));
    }

    private static String text(String... description) {
        return Markdown.escape(String.join("\n", description));
    }
}
