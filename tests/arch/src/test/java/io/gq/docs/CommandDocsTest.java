package io.gq.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.gq.bench.load.GqBench;
import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.support.Terminal;
import io.gq.controller.topic.TopicSetting;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The manual's command lines are accepted by the real parsers, and name scripts, modules and tests that exist. */
class CommandDocsTest {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```\\w*$(.*?)^ *```");
    private static final Pattern SHELL_WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");
    private static final Set<String> SEPARATORS = Set.of("|", "||", "&", "&&", ">", ">>", "<");
    private static final Pattern MODULES = Pattern.compile("-pl ([^ ]+)");
    private static final Pattern TESTS = Pattern.compile("-Dtest=([^ ]+)");

    private static final CommandLine GQ = Gq.commandLine(terminal());
    private static final CommandLine ADMIN = GqAdmin.commandLine(terminal());
    private static final CommandLine BENCH = GqBench.commandLine(terminal());

    static Stream<List<String>> toolCommands() {
        return commands().filter(words -> words.get(0).matches("(bin/)?gq(-admin)?"));
    }

    static Stream<List<String>> scriptCommands() {
        return commands().filter(words -> words.get(0).matches("scripts/.*|(tools|tests|integrations)/.*\\.sh"));
    }

    @ParameterizedTest
    @MethodSource("toolCommands")
    void shouldParseDocumentedCommand(List<String> words) {
        boolean bench = words.get(1).equals("bench");
        CommandLine parser = bench ? BENCH : words.get(0).endsWith("gq-admin") ? ADMIN : GQ;
        String[] arguments = words.stream().skip(bench ? 2 : 1).toArray(String[]::new);

        assertThatNoException().isThrownBy(() -> parser.parseArgs(arguments));
    }

    @ParameterizedTest
    @MethodSource("scriptCommands")
    void shouldUseFlagsThatTheScriptDocuments(List<String> words) {
        String script = Words.read(words.get(0));

        assertThat(words)
                .filteredOn(word -> word.startsWith("-"))
                .allSatisfy(flag -> assertThat(script).containsPattern("(^|[\\s\\[,])" + flag + "\\b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"create-topic", "alter-topic"})
    void shouldListTopicSettingsInHelp(String command) {
        String help = ADMIN.getSubcommands()
                .get(command)
                .getUsageMessage(CommandLine.Help.Ansi.OFF)
                .replaceAll("\\s+", " ");

        assertThat(TopicSetting.all())
                .allSatisfy(setting -> assertThat(help)
                        .containsPattern(
                                setting.key() + ": [^:]+(: [^:]+)?Default: " + setting.defaultValue() + "\\b"));
    }

    @Test
    void shouldNameModulesThatExist() {
        List<String> modules = namedInMaven(MODULES);

        assertThat(modules)
                .isNotEmpty()
                .allSatisfy(module ->
                        assertThat(Words.ROOT.resolve(module + "/pom.xml")).exists());
    }

    @Test
    void shouldNameTestsThatExist() {
        List<String> tests = namedInMaven(TESTS);
        Set<String> sources = ProjectFiles.all().stream()
                .filter(file -> file.toString().contains("src/test/java"))
                .map(file -> file.getFileName().toString())
                .collect(Collectors.toSet());

        assertThat(tests).isNotEmpty().allSatisfy(test -> assertThat(sources).contains(test + ".java"));
    }

    /** What follows the flag in the Maven lines, apart where there are commas. */
    private static List<String> namedInMaven(Pattern flag) {
        return codeLines()
                .filter(line -> line.startsWith("mvn "))
                .flatMap(line -> flag.matcher(line).results())
                .flatMap(match -> Arrays.stream(match.group(1).split(",", -1)))
                .distinct()
                .toList();
    }

    /** Leaves out the generated reference, whose code blocks are usage synopses. */
    private static Stream<String> codeLines() {
        return NamesTest.pages()
                .filter(page -> !page.equals("docs/reference/cli.md"))
                .flatMap(page -> BLOCK.matcher(Words.read(page)).results())
                .flatMap(block -> block.group(1).replace("\\\n", " ").lines());
    }

    private static Stream<List<String>> commands() {
        return codeLines().flatMap(CommandDocsTest::commandsOf).distinct();
    }

    /** Splits a shell line into its commands, without quotes and comments. */
    private static Stream<List<String>> commandsOf(String line) {
        List<List<String>> commands = new ArrayList<>();
        commands.add(new ArrayList<>());
        Matcher word = SHELL_WORD.matcher(line);
        while (word.find() && !word.group().startsWith("#")) {
            if (SEPARATORS.contains(word.group())) {
                commands.add(new ArrayList<>());
            } else {
                commands.get(commands.size() - 1).add(word.group().replaceAll("^(['\"])(.*)\\1$", "$2"));
            }
        }
        return commands.stream().filter(words -> !words.isEmpty());
    }

    private static Terminal terminal() {
        return new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);
    }
}
