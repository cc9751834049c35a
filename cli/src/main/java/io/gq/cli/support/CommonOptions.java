package io.gq.cli.support;

import io.gq.client.BrokerAddress;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.BrokerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** What every command understands, before its name or after it. */
public final class CommonOptions {

    /** Where a description says how long a command waits. */
    static final String TIMEOUT_KEY = "timeout.default";

    private static final Duration SILENCE = Duration.ofSeconds(1);

    enum Output {
        TABLE,
        JSON
    }

    private final Map<String, String> environment;
    private volatile @Nullable Connection connection;
    private Optional<Credentials> credentials = Optional.empty();

    @Mixin
    ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format for results and errors. Default: ${DEFAULT-VALUE}.")
    Output output = Output.TABLE;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            description = "Maximum time to wait for the cluster, such as 500ms, 10s or 2m. Default: ${bundle:"
                    + TIMEOUT_KEY + "}.")
    Duration timeout = Duration.ZERO;

    public CommonOptions() {
        this(Map.of());
    }

    CommonOptions(Map<String, String> environment) {
        this.environment = environment;
    }

    public boolean json() {
        return output == Output.JSON;
    }

    public Duration timeout(Duration otherwise) {
        return timeout.isZero() ? otherwise : timeout;
    }

    public ConnectionOptions connectionOptions() {
        return connectionOptions;
    }

    public List<BrokerAddress> bootstrapAddresses() {
        return connection().addresses();
    }

    public GqClient connect() {
        Connection target = connection();
        return target.client(credentials).clientName("gq-cli").build();
    }

    /** Is resolved once, so that a command stays with its cluster if the current profile changes, and a secret can come from a pipe. */
    private synchronized Connection connection() {
        if (connection == null) {
            Connection resolved = connectionOptions.resolve(environment);
            credentials = resolved.credentials();
            connection = resolved;
        }
        return connection;
    }

    /** Asks a question that names the cluster, if the command has connected to one. */
    public boolean confirms(Terminal terminal, String question) {
        try {
            return terminal.confirms(connection == null ? question : "Cluster: " + connection + "\n" + question);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reports a dry run that found no obstacle, and returns its exit code. */
    public int planned(Terminal terminal, Change change) {
        if (json()) {
            Reply.json(terminal, change.dryRunJson());
        } else {
            Reply.text(terminal, change.dryRunText() + "\n");
        }
        return ExitCodes.OK;
    }

    /** Returns a hint that names an option, if the failure concerns the connection. */
    synchronized Optional<String> hint(BrokerException failure) {
        return connection == null ? Optional.empty() : ConnectionHints.of(failure, connection, credentials);
    }

    /** A message beside the answer; none with JSON, so that all that is written stays JSON. */
    public void remark(Terminal terminal, String message) {
        if (!json()) {
            terminal.say(message);
        }
    }

    /**
     * Says after a second why no broker answers, unless closed before.
     *
     * @param unreachable the reason, while there is one
     * @param limit how long the command goes on trying
     */
    public LateNotice explainSilence(Supplier<Optional<GqException>> unreachable, Duration limit, Terminal terminal) {
        return LateNotice.after(
                SILENCE,
                () -> unreachable
                        .get()
                        .map(reason -> String.valueOf(reason.getMessage()).replaceFirst("\\.$", "")
                                + "; retrying for up to " + Values.text(limit)
                                + hint(reason).map(hint -> "\nhint: " + hint).orElse("")),
                message -> remark(terminal, message));
    }
}
