package io.gq.cli.support;

import io.gq.client.GqException;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.io.NativeDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ListResourceBundle;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Runs a command line: parses, executes, and says what went wrong in one sentence. */
public final class Commands {

    /** Among arguments that LF keeps apart. */
    private static final Pattern JSON =
            Pattern.compile("(^|\n)(-o[\n=]?|--output[\n=])json(\n|$)", Pattern.CASE_INSENSITIVE);

    private final CommandLine root;
    private final Terminal terminal;

    public Commands(CommandLine root, Terminal terminal) {
        this.root = root;
        this.terminal = terminal;
        CommonOptions common = new CommonOptions();
        root.addMixin("common", common);
        root.addSubcommand(new HelpCommand());
        root.getCommandSpec().usageMessage().footer(ExitCodes.HELP);
        explainTimeout(root, "depends on the command");
        prepare(root, common);
        Values.register(root);
        root.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
        root.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
        root.setUsageHelpAutoWidth(true);
        HelpLayout.install(root);
    }

    public CommandLine commandLine() {
        return root;
    }

    private void prepare(CommandLine parent, CommonOptions common) {
        for (CommandLine sub : parent.getSubcommands().values()) {
            sub.getCommandSpec().usageMessage().footer(ExitCodes.HELP);
            Object command = sub.getCommand() instanceof ClusterCommand ? sub.getCommand() : root.getCommand();
            if (command instanceof ClusterCommand cluster) {
                cluster.use(common);
                explainTimeout(sub, Values.text(cluster.timeoutDefault()));
            }
            prepare(sub, common);
        }
    }

    /** The option is the same for all, its default is not. */
    private static void explainTimeout(CommandLine command, String timeout) {
        command.setResourceBundle(new ListResourceBundle() {
            @Override
            protected Object[][] getContents() {
                return new Object[][] {{CommonOptions.TIMEOUT_KEY, timeout}};
            }
        });
    }

    public int run(String... args) {
        boolean json = JSON.matcher(String.join("\n", args)).find();
        root.setParameterExceptionHandler((e, all) -> usage(e, json));
        root.setExecutionExceptionHandler((e, command, result) ->
                failed(e instanceof CompletionException && e.getCause() instanceof Exception cause ? cause : e, json));
        try {
            return root.execute(args);
        } catch (Error e) {
            if (reportNativeLibrary(e, json)) {
                return ExitCodes.ERROR;
            }
            throw e;
        }
    }

    /** Only zstd and snappy need native code, so a command without a directory for it runs until it meets one of them. */
    private boolean reportNativeLibrary(Throwable failure, boolean json) {
        Optional<String> problem = NativeDirectory.problem()
                .filter(unused -> Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> cause instanceof Error && !(cause instanceof VirtualMachineError)));
        problem.ifPresent(message -> tell(json, error("IO", "", message, "")));
        return problem.isPresent();
    }

    private int usage(ParameterException e, boolean json) {
        String command = e.getCommandLine().getCommandSpec().qualifiedName();
        String message = String.valueOf(e.getMessage());
        if (json) {
            tell(true, error("USAGE", "", message, "see " + command + " --help"));
            return ExitCodes.USAGE;
        }
        terminal.say(root.getCommandName() + ": " + message);
        if (e instanceof UnmatchedArgumentException unmatched) {
            UnmatchedArgumentException.printSuggestions(unmatched, root.getErr());
            root.getErr().flush();
            if (command.equals("gq") && !unmatched.isUnknownOption()) {
                terminal.say("hint: the commands that manage topics, groups, queues and the cluster are in gq-admin");
            }
        }
        terminal.say("hint: see " + command + " --help");
        return ExitCodes.USAGE;
    }

    private int failed(Exception failure, boolean json) {
        if (reportNativeLibrary(failure, json)) {
            return ExitCodes.ERROR;
        }
        if (failure instanceof BrokerException e) {
            tell(json, error(e));
            return ExitCodes.of(e);
        }
        if (failure instanceof UnhealthyException unhealthy) {
            tell(json, error(unhealthy.reason()));
            return ExitCodes.UNHEALTHY;
        }
        if (failure instanceof UsageException || failure instanceof IllegalArgumentException) {
            tell(json, error("USAGE", "", String.valueOf(failure.getMessage()), ""));
            return ExitCodes.USAGE;
        }
        IOException io = failure instanceof IOException direct
                ? direct
                : failure instanceof UncheckedIOException wrapped ? wrapped.getCause() : null;
        if (io instanceof ClosedPipeException) {
            return ExitCodes.OK; // whoever read has seen enough
        }
        if (io != null) {
            tell(json, error("IO", "", describe(io), ""));
            return ExitCodes.ERROR;
        }
        LoggerFactory.getLogger(Commands.class).debug("unexpected failure", failure); // made here: it takes its time
        tell(
                json,
                error(
                        ErrorCode.INTERNAL.name(),
                        ErrorCode.INTERNAL.label(),
                        failure.toString(),
                        "this is a bug in " + root.getCommandName()
                                + "; set GQ_JAVA_OPTS=-Dgq.log=debug for a stack trace"));
        return ExitCodes.ERROR;
    }

    /** Returns a message that makes sense without the exception's class. */
    public static String describe(IOException e) {
        if (e instanceof FileSystemException file && file.getFile() != null) {
            String reason = e instanceof NoSuchFileException
                    ? "no such file or directory"
                    : e instanceof AccessDeniedException ? "permission denied" : file.getReason();
            return file.getFile() + ": " + reason;
        }
        // The messages of the JDK's subclasses often make sense only with the class name.
        return e.getClass() == IOException.class || e.getClass().getName().startsWith("io.gq.")
                ? String.valueOf(e.getMessage())
                : e.getClass().getSimpleName() + ": " + e.getMessage();
    }

    public static JsonObject error(BrokerException e) {
        String hint = e instanceof GqException known ? known.hint() : e.code().hint();
        return error(e.code().name(), e.code().label(), String.valueOf(e.getMessage()), hint)
                .with(
                        "retriable",
                        e instanceof GqException known
                                ? known.retriable()
                                : e.code().retriable())
                .with(
                        "outcome_unknown",
                        e instanceof GqException known
                                ? known.outcomeUnknown()
                                : e.code().kind() == ErrorCode.Kind.UNKNOWN_OUTCOME);
    }

    private static JsonObject error(String name, String label, String message, String hint) {
        return JsonObject.of("error", name)
                .with("code", label)
                .with("message", message)
                .with("hint", hint);
    }

    private void tell(boolean json, Map<String, Object> error) {
        terminal.say(json ? JsonText.of(error) : root.getCommandName() + ": " + sentence(error));
    }

    /** The error in words: label, name, what is wrong, and on a second line what to do. */
    static String sentence(Map<String, Object> error) {
        String label = String.valueOf(error.get("code"));
        String hint = String.valueOf(error.get("hint"));
        String head = label.isEmpty() ? "" : label + " " + error.get("error") + ": ";
        return head + error.get("message") + (hint.isEmpty() ? "" : "\nhint: " + hint);
    }
}
