package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.support.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** What must hold for every command. */
class CommandTreeTest {

    /** Each of these only reads, works on local files, or is a client whose purpose is to receive records or to put load on a cluster. */
    private static final Pattern WITHOUT_DRY_RUN = Pattern.compile("(gq|gq-admin) (help|generate-completion|profile .*)"
            + "|gq-admin (list-.*|describe-.*|doctor|why-no-leader|verify|verify-backup|backup|export|audit|check-token)"
            + "|gq (consume|search|dev|bench|jobs (run|status|list|wait|workers|batch status|batch wait))");

    private static final Pattern DESTRUCTIVE =
            Pattern.compile("gq-admin (delete|purge|remove|revoke|prune|abort|recover)(-.*)?");

    private static final Terminal SILENT =
            new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);

    private static Stream<CommandSpec> commands() {
        return Stream.of(Gq.commandLine(SILENT), GqAdmin.commandLine(SILENT)).flatMap(CommandTreeTest::leaves);
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().flatMap(CommandTreeTest::leaves);
    }

    @Test
    void shouldOfferADryRunForEveryChange() {
        assertThat(commands()
                        .filter(command -> command.findOption("--dry-run") == null)
                        .map(CommandSpec::qualifiedName)
                        .filter(name -> !WITHOUT_DRY_RUN.matcher(name).matches()))
                .as("commands that need a DryRunOption")
                .isEmpty();
    }

    @Test
    void shouldAcceptValidateOnlyAsAHiddenAlias() {
        assertThat(commands().filter(command -> command.findOption("--dry-run") != null))
                .hasSizeGreaterThan(50)
                .allMatch(command -> command.findOption("--validate-only").hidden());
    }

    @Test
    void shouldAskBeforeEveryDeletion() {
        assertThat(commands()
                        .filter(command -> command.findOption("--yes") == null)
                        .map(CommandSpec::qualifiedName)
                        .filter(name -> DESTRUCTIVE.matcher(name).matches()))
                .as("commands that need a Confirmation")
                .isEmpty();
    }

    @Test
    void shouldListAndSuggestCommandsThatWereNotBuilt() {
        AdminRuns admin = new AdminRuns();
        CommandLine all = GqAdmin.commandLine(SILENT);

        assertThat(admin.run("--help")).isEqualTo("exit 0\n" + all.getUsageMessage(CommandLine.Help.Ansi.OFF));
        assertThat(admin.run("help drain"))
                .isEqualTo(admin.run("--timeout 1s drain --help"))
                .contains("Usage: gq-admin drain");
        assertThat(admin.run("list-topcs")).startsWith("exit 2").contains("list-topics");
        assertThat(admin.run("generate-completion"))
                .contains(all.getSubcommands().keySet().stream()
                        .filter(name -> name.startsWith("list-"))
                        .toList());
    }
}
