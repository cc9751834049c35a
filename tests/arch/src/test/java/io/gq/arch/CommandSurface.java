package io.gq.arch;

import com.tngtech.archunit.core.domain.JavaClass;
import io.gq.bench.load.GqBench;
import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.support.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Every command of every program by its full path, and each spelling of its options, one per line. */
final class CommandSurface {

    /** Programs that add subcommands and options at run time. Annotations describe the others completely. */
    private static final Map<Class<?>, Function<Terminal, CommandLine>> ASSEMBLED =
            Map.of(Gq.class, Gq::commandLine, GqAdmin.class, GqAdmin::commandLine, GqBench.class, GqBench::commandLine);

    private CommandSurface() {}

    static NavigableSet<String> list() {
        Terminal terminal =
                new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);
        NavigableSet<String> lines = new TreeSet<>();
        for (JavaClass type : Code.MAIN) {
            if (type.isAnnotatedWith(Command.class)
                    && type.tryGetMethod("main", String[].class).isPresent()) {
                Class<?> program = type.reflect();
                CommandLine root = ASSEMBLED.containsKey(program)
                        ? ASSEMBLED.get(program).apply(terminal)
                        : new CommandLine(program);
                add(root.getCommandName(), root, lines);
            }
        }
        return lines;
    }

    private static void add(String path, CommandLine command, Set<String> lines) {
        lines.add(path);
        command.getCommandSpec().optionsMap().keySet().forEach(option -> lines.add(path + " " + option));
        command.getCommandSpec().negatedOptionsMap().keySet().forEach(option -> lines.add(path + " " + option));
        command.getSubcommands().forEach((nameOrAlias, sub) -> add(path + " " + nameOrAlias, sub, lines));
    }
}
