package io.gq.cli;

import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.core.io.NativeDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;

/** What {@code java -jar} runs: the program that the first argument names, {@code gq} or {@code gq-admin}. */
public final class Main {

    private Main() {}

    public static void main(String[] args) throws IOException {
        String program = args.length == 0 ? "" : args[0];
        String[] rest = Arrays.copyOfRange(args, Math.min(1, args.length), args.length);
        if (rest.length == 1 && (rest[0].equals("--help") || rest[0].equals("-h")) && printBuiltHelp(program)) {
            return;
        }
        // No option uses picocli's converters for these types, or Groovy. Loading them takes longer than parsing.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        System.setProperty("picocli.disable.closures", "true");
        DeferredLogback.install();
        NativeDirectory.select(List.of());
        if (Boolean.getBoolean("gq.training")) {
            System.exit(Training.run(Terminal.ofProcess().err()));
        }
        switch (program) {
            case "gq" -> Gq.main(rest);
            case "gq-admin" -> GqAdmin.main(rest);
            default -> {
                System.err.println("program: '" + program + "' (expected: gq or gq-admin)");
                System.exit(ExitCodes.USAGE);
            }
        }
    }

    /** The build renders each program's list of commands, because reading the annotations of all commands is slow. */
    private static boolean printBuiltHelp(String program) throws IOException {
        try (InputStream page = Main.class.getResourceAsStream(program + "-help.txt")) {
            if (page == null) {
                return false;
            }
            page.transferTo(System.out);
            System.out.flush();
            return true;
        }
    }
}
