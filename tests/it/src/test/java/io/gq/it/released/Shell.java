package io.gq.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cli.QuickLogin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs command lines of {@code gq} and {@code gq-admin}. Single quotes group words, and the text after {@code <<<} is the command's
 * input file, with {@code \n} between its lines.
 *
 * @param programs runs a program, whose name is the first word
 * @param options returns what is added to a command line, unless it names its own {@code --bootstrap}
 */
record Shell(Function<List<String>, Tool.Run> programs, Path folder, Function<String, List<String>> options) {

    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    static Shell ofThisVersion(Path folder, String bootstrap) {
        return new Shell(Shell::runInProcess, folder, line -> List.of("--bootstrap", bootstrap));
    }

    static Shell ofRelease(Path release, Path folder, String bootstrap) {
        return new Shell(
                words -> execute(release.resolve("bin"), folder, words),
                folder,
                line -> List.of("--bootstrap", bootstrap));
    }

    /** Logs in as the superuser of the {@link SampleState}. */
    Shell asAdmin() {
        List<String> login = List.of("--login-user", "admin", "--login-password-file", file(SampleState.PASSWORD));
        return new Shell(
                programs,
                folder,
                line -> Stream.concat(options.apply(line).stream(), login.stream())
                        .toList());
    }

    /** Like {@link #asAdmin}, but faster, and it stores a token in the cluster. */
    Shell asAdminWithToken() {
        QuickLogin login = new QuickLogin(
                options.apply(""), "admin", Path.of(file(SampleState.PASSWORD)), folder.resolve("admin.token"));
        Shell shell = new Shell(programs, folder, login::optionsFor);
        shell.ok(login.createToken());
        return shell;
    }

    /** Runs commands that must succeed, and returns the output of the last. */
    String ok(String... lines) {
        String out = "";
        for (String line : lines) {
            Tool.Run run = run(line);
            assertThat(run.exit()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
            out = run.out();
        }
        return out;
    }

    Tool.Run run(String line) {
        String[] parts = line.split(" <<< ", 2);
        List<String> words = new ArrayList<>();
        WORD.matcher(parts[0]).results().forEach(word -> words.add(word.group(word.group(1) == null ? 2 : 1)));
        if (parts.length == 2) {
            words.addAll(List.of("--file", file(parts[1].replace("\\n", "\n") + "\n")));
        }
        if (!words.contains("--bootstrap")) {
            words.addAll(options.apply(line));
        }
        return programs.apply(words);
    }

    /** Writes a new file and returns its path. */
    String file(String text) {
        try {
            return Files.writeString(Files.createTempFile(folder, "input", ""), text)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Tool.Run runInProcess(List<String> words) {
        Tool tool = words.get(0).equals("gq") ? Tool.GQ : Tool.GQ_ADMIN;
        return tool.run(words.subList(1, words.size()).toArray(String[]::new));
    }

    private static Tool.Run execute(Path bin, Path folder, List<String> words) {
        List<String> command = new ArrayList<>(words);
        command.set(0, bin.resolve(words.get(0)).toString());
        try {
            Path errors = Files.createTempFile(folder, "errors", "");
            Process process =
                    new ProcessBuilder(command).redirectError(errors.toFile()).start();
            process.getOutputStream().close();
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Tool.Run(process.onExit().join().exitValue(), out, Files.readString(errors));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
