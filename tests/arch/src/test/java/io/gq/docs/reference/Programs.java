package io.gq.docs.reference;

import io.gq.bench.load.GqBench;
import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.support.HelpPage;
import io.gq.cli.support.Terminal;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The command trees of the client programs. */
final class Programs {

    private Programs() {}

    static List<CommandLine> roots() {
        Terminal terminal = Terminal.ofProcess();
        return List.of(Gq.commandLine(terminal), GqAdmin.commandLine(terminal), GqBench.commandLine(terminal));
    }

    /** The command and all commands below it, in the order of its help. */
    static Stream<HelpPage> pages(HelpPage page) {
        return Stream.concat(
                Stream.of(page),
                page.subcommands().values().stream().flatMap(List::stream).flatMap(Programs::pages));
    }
}
