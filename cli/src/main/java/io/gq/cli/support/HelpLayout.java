package io.gq.cli.support;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Renders a {@link HelpPage} for the terminal. */
public final class HelpLayout {

    private static final String SECTION = "page";

    private HelpLayout() {}

    /** Replaces picocli's layout for the command and all of its subcommands. */
    public static void install(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        if (command.getCommand() instanceof HelpCommand) {
            usage.description("Show the help for a command.");
        } else if (command.getCommand() instanceof GenerateCompletion) {
            usage.description("Print a completion script for bash or zsh.");
        }
        usage.sectionKeys(List.of(SECTION)).sectionMap(Map.of(SECTION, HelpLayout::render));
        command.getSubcommands().values().forEach(HelpLayout::install);
    }

    private static String render(Help help) {
        HelpPage page = new HelpPage(help.commandSpec());
        return "Usage: " + page.synopsis() + "\n\n"
                + help.description()
                + commands(page)
                + section("Arguments", help.parameterList())
                + section("Options", options(help, page.options()))
                + section("Connection options", options(help, page.connectionOptions()))
                + section("Examples", String.join("\n", page.examples()).indent(2))
                + "\n"
                + help.footer();
    }

    private static String commands(HelpPage page) {
        Map<Subject, List<HelpPage>> bySubject = page.subcommands();
        int width = page.spec().subcommands().keySet().stream()
                .mapToInt(String::length)
                .max()
                .orElse(0);
        StringBuilder text = new StringBuilder();
        bySubject.forEach((subject, commands) -> text.append(section(
                bySubject.size() == 1 ? "Commands" : subject.heading(),
                commands.stream().map(command -> line(command, width)).collect(Collectors.joining()))));
        return text.toString();
    }

    private static String line(HelpPage command, int nameWidth) {
        String name = command.spec().name();
        return "  " + name + " ".repeat(nameWidth - name.length() + 2) + command.summary() + "\n";
    }

    private static String options(Help help, List<OptionSpec> options) {
        Help.Layout layout = help.createDefaultLayout();
        layout.addOptions(options, help.parameterLabelRenderer());
        return layout.toString();
    }

    private static String section(String heading, String body) {
        return body.isEmpty() ? "" : "\n" + heading + ":\n" + body;
    }
}
