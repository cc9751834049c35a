package io.gq.cli.support;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The content of one command's help. Both {@code --help} and the generated CLI reference are rendered from it. */
public record HelpPage(CommandSpec spec) {

    private static final Set<String> CONNECTION = Set.of(
            "--profile",
            "--bootstrap",
            "--timeout",
            "--tls-ca",
            "--tls-cert",
            "--tls-key",
            "--login-user",
            "--login-password-file",
            "--login-token-file");

    /** The usage line: arguments and required options are spelled out, the other options are not. */
    public String synopsis() {
        if (spec.usageMessage().customSynopsis().length > 0) {
            return String.join("\n", spec.usageMessage().customSynopsis());
        }
        List<String> words = new ArrayList<>(List.of(spec.qualifiedName()));
        if (!spec.subcommands().isEmpty()) {
            words.add("COMMAND");
        }
        for (PositionalParamSpec argument : spec.positionalParameters()) {
            String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
            words.add(argument.arity().min() == 0 ? "[" + label + "]" : label);
        }
        visibleOptions()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> words.add(usage(option)));
        words.add("[OPTIONS]");
        return String.join(" ", words);
    }

    /** The option as it is typed, such as {@code --file=FILE}. */
    public static String usage(OptionSpec option) {
        String name = option.negatable() ? "--[no-]" + option.longestName().substring(2) : option.longestName();
        return name + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
    }

    public String summary() {
        return Stream.of(spec.usageMessage().description()).findFirst().orElse("");
    }

    /** The command's own options in declaration order, followed by the general ones. */
    public List<OptionSpec> options() {
        return visibleOptions()
                .filter(option -> !isConnection(option))
                .sorted(Comparator.comparing((OptionSpec option) -> option.usageHelp() || option.versionHelp())
                        .thenComparing(OptionSpec::inherited))
                .toList();
    }

    public List<OptionSpec> connectionOptions() {
        return visibleOptions().filter(HelpPage::isConnection).toList();
    }

    public Map<Subject, List<HelpPage>> subcommands() {
        Map<Subject, List<HelpPage>> bySubject = new EnumMap<>(Subject.class);
        spec.subcommands().values().stream()
                .distinct() // an alias maps to the same command
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .map(HelpPage::new)
                .forEach(page -> bySubject
                        .computeIfAbsent(
                                spec.parent() == null ? page.subject() : Subject.OTHER, subject -> new ArrayList<>())
                        .add(page));
        return bySubject;
    }

    public List<String> examples() {
        if (spec.userObject() instanceof GenerateCompletion) {
            return List.of("source <(" + spec.qualifiedName() + ")");
        }
        if (spec.userObject() instanceof HelpCommand) {
            return List.of(spec.qualifiedName() + " "
                    + spec.parent().subcommands().keySet().iterator().next());
        }
        return declared().stream()
                .flatMap(help -> Stream.of(help.examples()))
                .map(example ->
                        example.replace("${ROOT-COMMAND-NAME}", spec.root().name()))
                .toList();
    }

    private Subject subject() {
        return declared().map(CommandHelp::subject).orElse(Subject.OTHER);
    }

    private Optional<CommandHelp> declared() {
        Object command = spec.userObject();
        AnnotatedElement element = command instanceof Method method ? method : command.getClass();
        return Optional.ofNullable(element.getAnnotation(CommandHelp.class));
    }

    /** Every command inherits the common options, but they mean nothing to one that never connects. */
    private Stream<OptionSpec> visibleOptions() {
        boolean connects = spec.userObject() instanceof ClusterCommand
                || spec.userObject() instanceof Method
                || !spec.subcommands().isEmpty();
        return spec.options().stream().filter(option -> !option.hidden() && (connects || !option.inherited()));
    }

    private static boolean isConnection(OptionSpec option) {
        return CONNECTION.contains(option.longestName());
    }
}
