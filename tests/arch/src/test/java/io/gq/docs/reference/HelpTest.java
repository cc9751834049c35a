package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.gq.bench.load.GqBench;
import io.gq.broker.Main;
import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.cluster.BenchCommand;
import io.gq.cli.drill.FailoverDrill;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.HelpPage;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Every command has a one-line summary, described options and an example that its parser accepts. */
@Tag("slow")
class HelpTest {

    /** What remains of 80 columns beside the longest command name. */
    private static final int SUMMARY_LENGTH_MAX = 57;

    private static final Pattern SHELL_WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|[^\\s'\"()])+");
    private static final Set<String> SHELL_OPERATORS = Set.of("|", "<", ">", "&&", "&", "#");

    static Stream<Named<HelpPage>> pages() {
        return Stream.concat(Programs.roots().stream(), Stream.of(FailoverDrill.commandLine()))
                .flatMap(root -> Programs.pages(new HelpPage(root.getCommandSpec())))
                .map(page -> Named.of(page.spec().qualifiedName(), page));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldSummarizeCommandInOneLine(HelpPage page) {
        assertThat(page.summary()).matches("[A-Z].*\\.").hasSizeLessThanOrEqualTo(SUMMARY_LENGTH_MAX);
        if (page.spec().parent() != null) {
            assertThat(help(page.spec().parent().commandLine()))
                    .containsPattern("(?m)^  " + page.spec().name() + " +" + Pattern.quote(page.summary()) + "$");
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldDescribeEveryOption(HelpPage page) {
        assertThat(page.spec().args())
                .filteredOn(argument -> !argument.hidden())
                .allSatisfy(argument -> assertThat(String.join(" ", argument.description()))
                        .isNotBlank()
                        .doesNotStartWith("Default")
                        .doesNotContain("${", "Default: null"));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldShowExamplesThatParse(HelpPage page) {
        assertThat(page.examples())
                .anyMatch(example -> example.contains(page.spec().qualifiedName()));
        assertThat(help(page.spec().commandLine())).contains(page.examples());
        CommandLine root = page.spec().userObject() instanceof BenchCommand
                ? GqBench.commandLine(Terminal.ofProcess())
                : page.spec().root().commandLine();
        for (String example : page.examples()) {
            assertThatCode(() -> root.parseArgs(arguments(root.getCommandName(), example)))
                    .as(example)
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void shouldGroupCommandsBySubject() {
        Terminal terminal = Terminal.ofProcess();
        for (CommandLine root : List.of(Gq.commandLine(terminal), GqAdmin.commandLine(terminal))) {
            assertThat(new HelpPage(root.getCommandSpec()).subcommands().get(Subject.OTHER))
                    .extracting(page -> page.spec().name())
                    .containsExactly("generate-completion", "help");
        }
        assertThat(help(GqAdmin.commandLine(terminal)))
                .containsSubsequence("Topics:", "create-topic", "Consumer groups:", "list-groups", "Cluster:");
    }

    @Test
    void shouldListConnectionOptionsInTheirOwnSection() {
        CommandLine produce =
                Gq.commandLine(Terminal.ofProcess()).getSubcommands().get("produce");

        assertThat(help(produce))
                .containsSubsequence(
                        "\nOptions:", "--file", "--help", "\nConnection options:", "--bootstrap", "\nExamples:")
                .containsOnlyOnce("--bootstrap");
    }

    @Test
    void shouldDescribeDevAsTheBrokerDoes() {
        CommandLine listed =
                Gq.commandLine(Terminal.ofProcess()).getSubcommands().get("dev");
        CommandLine real = new CommandLine(Main.class).getSubcommands().get("dev");

        assertThat(help(listed)).isEqualToIgnoringWhitespace(help(real) + ExitCodes.HELP);
    }

    private static String help(CommandLine command) {
        return command.getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    /** The arguments that a shell would pass to the program. */
    private static String[] arguments(String program, String example) {
        assertThat(example).contains(program + " ");
        return SHELL_WORD
                .matcher(example.substring(example.indexOf(program + " ") + program.length()))
                .results()
                .map(MatchResult::group)
                .takeWhile(word -> !SHELL_OPERATORS.contains(word))
                .map(word -> word.replaceAll("'([^']*)'|\"([^\"]*)\"", "$1$2"))
                .toArray(String[]::new);
    }
}
